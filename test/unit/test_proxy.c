/* SPDX-License-Identifier: GPL-2.0-only */
/* test_proxy.c - proxy witnesses with many logs, which the simulator lacks. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/hash.h"
#include "lib/core/cml_int.h"
#include "test/lib/tap.h"

#define NODES	2u
#define LOGS	1000u
#define QUEUE	16u

static struct cmn *node[NODES];
static struct cmn_proxies proxies[NODES];
static struct cml mirror;
static struct {
	uint32_t sender;
	size_t len_bytes;
	uint8_t buf[WIRE_MSG_MAX];
} queue[QUEUE];
static uint32_t sent, delivered;

static void emit(void *host, const struct cmn_effect *fx)
{
	const struct cmn *cmn = host;

	if (fx->type != CMN_FX_SEND)
		return;
	CM_ASSERT(sent - delivered < QUEUE);
	queue[sent % QUEUE].sender = cmn->cfg.nodeid;
	queue[sent % QUEUE].len_bytes = fx->len_bytes;
	memcpy(queue[sent++ % QUEUE].buf, fx->buf, fx->len_bytes);
}

static void step(struct cmn *cmn, struct cmn_event ev)
{
	cmn_step(cmn, &ev, emit, cmn);
}

static bool deliver_one(void)
{
	uint32_t at = delivered % QUEUE;

	if (delivered == sent)
		return false;
	for (uint32_t i = 0; i < NODES; i++)
		step(node[i], (struct cmn_event){ .type = CMN_EV_MSG, .nodeid = queue[at].sender,
			.buf = queue[at].buf, .len_bytes = queue[at].len_bytes });
	delivered++;
	return true;
}

static void deliver_all(void)
{
	while (deliver_one())
		;
}

/* Of the nodes from 1 to @count. */
static void view_begin(uint32_t count)
{
	static const uint32_t member[NODES] = { 1, 2 };
	static uint64_t nr;

	nr++;
	for (uint32_t i = 0; i < count; i++)
		step(node[i], (struct cmn_event){ .type = CMN_EV_VIEW, .view = {
			.nr = nr, .member = member, .member_count = count, .usable = true,
			.quorate = true, .has_node_lock = true } });
}

/* Without @room, proxy_witness is off. */
static void daemon_start(uint32_t i, uint32_t room)
{
	struct cmn_config config;

	cmn_config_defaults(&config);
	config.nodeid = i + 1;
	config.proxies = &proxies[i];
	if (node[i])
		cmn_destroy(node[i]);
	if (cmn_create(&config, &node[i]))
		abort();
	if (room)
		cmn_proxy_start(node[i]);
	if (cmn_proxy_reserve(node[i], room))
		abort();
}

/* Node 1 witnesses a record of each of @count logs. Returns whether the last one has to wait. */
static bool witness(uint32_t count, uint64_t gen, uint32_t current)
{
	struct leg_record record = { 2, { 11, 12 }, { .gen = gen, .current = current } };

	mirror.cmn = node[0];
	for (uint32_t i = 0; i < count; i++) {
		(void)snprintf(mirror.cfg.uuid, sizeof(mirror.cfg.uuid), "log%u", i);
		if (cmn_proxy_reserve(node[0], 0))
			abort();
		proxy_share(&mirror, &record);
		step(node[0], (struct cmn_event){ .type = CMN_EV_TIMER });
	}
	return proxy_blocker(&mirror);
}

static void test_exchange(void)
{
	uint32_t before;

	daemon_start(0, 1);
	daemon_start(1, LOGS);
	OK(!witness(LOGS, 1, 3), "a node without proxies does not wait");
	view_begin(NODES);
	while (!cmn_is_proxy_of(node[1], 1) && deliver_one())
		;
	OK(cmn_is_proxy_of(node[1], 1), "a member becomes a proxy");
	IS_U64(node[1]->proxy.table.count, LOGS, "but only with all earlier records");
	deliver_all();
	OK(!witness(1, 2, 3), "an ordinary activation does not wait");
	deliver_all();

	before = sent;
	OK(witness(200, 3, 1), "a failure waits");
	while (proxy_blocker(&mirror) && deliver_one())
		;
	OK(!proxy_blocker(&mirror) && cmn_proxy_summary(node[1], mirror.cfg.uuid)->gen == 3,
	   "until the proxy has it");
	IS_U64(sent - before, 5, "200 failures at once take five messages");
}

/* A third node has node 1 store its records. */
static void test_foreign(void)
{
	for (uint64_t gen = 7; gen < 9; gen++) {
		struct witness_summary foreign = { disk_uuid_hash("log999"), gen, { 12 }, { 0 } };

		OK(!proxy_share_foreign(node[0], &foreign), "another node's record waits too");
		step(node[0], (struct cmn_event){ .type = CMN_EV_TIMER });
		deliver_all();
		OK(proxy_share_foreign(node[0], &foreign) &&
		   cmn_proxy_summary(node[1], "log999")->gen == gen, "until the proxy has it");
	}
}

static void test_restart(void)
{
	daemon_start(0, 0);
	view_begin(1);
	deliver_all();
	OK(witness(1, 4, 1), "restarted without proxy_witness, it waits for its former proxy");
	deliver_all();

	view_begin(NODES);
	deliver_all();
	OK(!proxy_blocker(&mirror) && !cmn_is_proxy_of(node[1], 1) && !proxies[1].nodeid[0],
	   "until they meet, and neither is a proxy");

	daemon_start(0, LOGS);
	daemon_start(1, LOGS / 2);
	(void)witness(LOGS, 5, 3);
	view_begin(NODES);
	deliver_all();
	OK(cmn_is_proxy_of(node[0], 2) && !cmn_is_proxy_of(node[1], 1) &&
	   cmn_proxy_has_gap(node[1]), "a node without room for all does not testify");
}

/* Node 3 has named node 1 as its proxy, and is outside the membership. */
static void test_relay(void)
{
	const struct witness_summary noted = { .log = disk_uuid_hash("noted"), .gen = 1 };

	daemon_start(0, LOGS);
	daemon_start(1, LOGS);
	OK(!cmn_proxy_load_noted(node[0], &noted), "a cmirrord finds notes");
	cmn_proxy_resume(node[0], &(struct cmn_proxy_notes){ .principal = { 3 } });
	node[0]->proxy.principal[0] = proxies[0].nodeid[CMN_NODES_MAX - 1] = 3;
	view_begin(NODES);
	deliver_all();
	OK(!cmn_is_proxy_of(node[1], 3), "a node that may still run gets no further proxy");
	step(node[0], (struct cmn_event){ .type = CMN_EV_DEAD, .nodeid = 3 });
	node[1]->usable = false;
	deliver_all();
	OK(!cmn_is_proxy_of(node[1], 3), "a member without its node lock does not become one");
	view_begin(NODES);
	deliver_all();
	OK(cmn_is_proxy_of(node[1], 3), "all other members answer for a fenced node");
	daemon_start(0, LOGS);
	view_begin(NODES);
	deliver_all();
	OK(cmn_proxy_summary(node[0], "noted") && cmn_proxy_summary(node[1], "noted"),
	   "and keep its logs when the first proxy has forgotten them");
}

static void forget(uint32_t from, uint32_t to)
{
	char uuid[16];

	for (uint32_t i = from; i < to; i++) {
		(void)snprintf(uuid, sizeof(uuid), "log%u", i);
		cmn_proxy_forget(node[0], disk_uuid_hash(uuid));
	}
	step(node[0], (struct cmn_event){ .type = CMN_EV_TIMER });
}

/* Of the logs from @from on, those that node 2 has. */
static uint32_t found_from(uint32_t from)
{
	uint32_t count = 0;
	char uuid[16];

	for (uint32_t i = from; i < LOGS; i++) {
		(void)snprintf(uuid, sizeof(uuid), "log%u", i);
		count += cmn_proxy_summary(node[1], uuid) != NULL;
	}
	return count;
}

static void test_removal(void)
{
	const struct witness_summary shared = { .log = disk_uuid_hash("log0"), .gen = 1 };
	uint32_t least = LOGS, size;

	memset(proxies, 0, sizeof(proxies));
	daemon_start(0, 1);
	daemon_start(1, 1);
	(void)witness(LOGS, 1, 3);
	view_begin(NODES);
	do
		if (cmn_proxy_is_short(node[1]) && cmn_proxy_reserve(node[1], LOGS / 4))
			abort();
	while (deliver_one());
	OK(cmn_is_proxy_of(node[1], 1), "a table that grows in time has room for all");

	forget(0, LOGS / 2);
	while (deliver_one())
		least = MIN(least, found_from(LOGS / 2) * cmn_is_proxy_of(node[1], 1));
	IS_U64(least, LOGS / 2, "a proxy has all remaining logs throughout a round");
	OK(cmn_proxy_count(node[0]) == LOGS / 2 && cmn_proxy_count(node[1]) == LOGS / 2,
	   "and then both have dropped the others");

	(void)witness(1, 2, 3);
	OK(!cmn_proxy_load(node[1], &shared), "both have a file for one log");
	view_begin(NODES);
	deliver_all();
	forget(0, LOGS - 10);
	view_begin(NODES);
	deliver_all();
	IS_U64(found_from(1), 10, "a new membership completes an interrupted round");
	OK(cmn_proxy_summary(node[0], "log0") && cmn_proxy_summary(node[1], "log0"),
	   "a log stays while any node has a file");

	size = node[1]->proxy.table.size;
	OK(!cmn_proxy_reserve(node[1], 1) && node[1]->proxy.table.size < size / 10 &&
	   found_from(0) == 11, "the table shrinks");
}

/* Any records, with any legs, in any order. */
static void test_summaries(void)
{
	const struct leg_set set = { 4, 15, 15, { 1, 2, 3, 4 } };
	uint32_t wrong = 0;

	for (uint64_t seed = 0; seed < 2000; seed++) {
		struct leg_witnesses direct = { 0 }, merged = { 0 };
		struct witness_summary half[2] = { 0 };

		for (uint32_t i = 0; i < 4; i++) {
			uint32_t x = (uint32_t)(cm_hash64(seed, &i, sizeof(i)) >> 20);
			struct leg_record record = {
				3, { 1 + x % 4, 1 + (x + 1) % 4, 1 + (x + 2) % 4 },
				{ .gen = 1 + x % 5, .current = 1 + x % 7 } };
			struct witness_summary one = witness_summary_of(1, &record);

			leg_witnesses_add(&direct, &set, &record);
			witness_summary_merge(&half[i % 2], &one);
		}
		witness_summary_merge(&half[0], &half[1]);
		witness_summary_testify(&half[0], &set, &merged);
		wrong += memcmp(direct.stale_gen, merged.stale_gen, sizeof(direct.stale_gen)) != 0;
	}
	IS_U64(wrong, 0, "a summary says the same as its records");
}

int main(void)
{
	test_summaries();
	test_exchange();
	test_foreign();
	test_restart();
	test_relay();
	test_removal();
	return tap_done();
}
