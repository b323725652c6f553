/* SPDX-License-Identifier: GPL-2.0-only */
/* query.c - gets the nodes' reports from clvmd. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/pacemaker.h"
#include "lib/report/facts/node_facts.h"
#include "lib/report/overview/merge.h"
#include "lib/report/overview/overview.h"
#include "lib/report/overview/packing.h"
#include "lib/report/reply.h"

#define SLOW_NODES_MS	6000U	/* within the 10 s of the doctor, and of most monitoring plugins */
#define ASK_AGAIN_MS	300U

/* The rest of the 3 s is for merging and printing. */
#define NODES_MS	2300U	/* from the start of the command, clvmd waits for the nodes */
#define REPLY_MS	250U	/* after that, we wait for clvmd */
#define COROSYNC_MS	2000U	/* without clvmd, we ask corosync instead */
#define UNPACK_MS	400U
#define UNPACK_CPU_MS	150U	/* at least, however late this process gets to run */
#define SPENT_MAX_MS	500U	/* the nodes need the rest to report a daemon that hangs */

/* Returns -EINPROGRESS if clvmd is late, but has answered a request that needs no work. */
static int survey_ask(const char *socket, uint64_t end_ms, uint64_t slack_ms, struct reply *reply,
		      struct cm_errmsg *err)
{
	struct pollfd ping = { .fd = ctl_client_send(socket, "peers", 1, err), .events = POLLIN };
	char request[48];
	int r;

	if (ping.fd < 0)
		return ping.fd;
	(void)snprintf(request, sizeof(request), "survey end_ms=%" PRIu64, end_ms);
	r = reply_ask_by(reply, socket, request, end_ms + slack_ms + REPLY_MS, err);
	if (r == -ETIMEDOUT && poll(&ping, 1, 0) > 0)
		r = -EINPROGRESS;
	(void)close(ping.fd);
	return r;
}

static json_t *report_unpack(const struct object *node)
{
	json_t *report = NULL;
	char *text = NULL;
	size_t bytes;
	FILE *file = open_memstream(&text, &bytes);

	for (size_t i = 0; file && i < node->count; i++)
		if (!strcmp(node->pair[i].key, "data"))
			(void)fputs(node->pair[i].value, file);
	if (file && !fclose(file))
		report = doc_unpack(text);
	free(text);
	return report;
}

static uint64_t cpu_ms(void)
{
	struct timespec used;

	(void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
	return (uint64_t)used.tv_sec * 1000 + (uint64_t)used.tv_nsec / 1000000;
}

static json_t *answer_of(const struct object *node, uint64_t replied_ms, bool has_time)
{
	uint64_t age_ms = object_number(node, "age_ms");
	json_t *answer = json_object();

	doc_set_number(answer, "id", object_number(node, "node"));
	doc_set_text(answer, "name", object_get(node, "name"));
	doc_set_text(answer, "error", object_get(node, "error"));
	doc_set_number(answer, "age_ms", age_ms);
	doc_set_number(answer, "begun_ms", replied_ms - MIN(age_ms, replied_ms));
	if (has_time)
		doc_set(answer, "report", report_unpack(node));
	else if (!*object_get(node, "error"))
		doc_set_text(answer, "error", "late");
	return answer;
}

/* At boot, clvmd starts only with quorum. Returns false if that is not why it is absent. */
static bool absent_nodes_add(json_t *answers)
{
	NODE_FACTS_AUTO *facts = node_facts_ask(SECTION_BIT(COROSYNC), COROSYNC_MS);
	const struct membership *cluster = &facts->corosync.cluster;

	if (!cluster->own_id || cluster->is_quorate)
		return false;
	EACH_OF(node, cluster, node) {
		json_t *answer;

		if (node->is_member)
			continue;
		answer = doc_append(answers, json_object());
		doc_set_number(answer, "id", node->id);
		doc_set_text(answer, "name", node->name);
		doc_set_text(answer, "error", "apart");
	}
	return true;
}

/* Tells why clvmd does not run. */
static const char *stop_word(json_t *answers)
{
	if (pacemaker_is_standby())
		return "own-standby";
	if (absent_nodes_add(answers))
		return "no-quorum";
	return access(COROSYNC_CONF, F_OK) ? "no-cluster" : "stopped";
}

/* Without clvmd, this node does not know its id. */
static void failure_add(json_t *answers, int result)
{
	json_t *answer = doc_append(answers, json_object());
	const char *word = result == -EINPROGRESS ? "slow" : "busy";
	char name[256] = "";

	if (result == -ECONNREFUSED)
		word = stop_word(answers);
	(void)gethostname(name, sizeof(name) - 1);
	doc_set_text(answer, "name", name);
	doc_set_text(answer, "error", word);
}

static int answers_get(const char *socket, uint64_t end_ms, uint64_t slack_ms, json_t **out,
		       struct cm_errmsg *err)
{
	json_auto_t *answers = json_array();
	struct reply reply = { .count = 0 };
	int r = survey_ask(socket, end_ms, slack_ms, &reply, err);
	uint64_t replied_ms = cm_clock_ms(), cpu_end_ms = cpu_ms() + UNPACK_CPU_MS;

	end_ms += slack_ms + UNPACK_MS;
	if (r || !reply.count)
		failure_add(answers, r);
	for (size_t i = 0; !r && i < reply.count; i++)
		doc_append(answers, answer_of(&reply.object[i], replied_ms,
					      cm_clock_ms() < end_ms || cpu_ms() < cpu_end_ms));
	reply_free(&reply);
	if (r == -EACCES)
		return r;
	*out = json_incref(answers);
	return 0;
}

int overview_ask(const char *socket, uint64_t spent_ms, json_t **out, struct cm_errmsg *err)
{
	return answers_get(socket, cm_clock_ms() + NODES_MS - MIN(spent_ms, SPENT_MAX_MS), 0, out,
			   err);
}

int overview_await(const char *socket, uint64_t wait_ms, json_t **out, struct cm_errmsg *err)
{
	return answers_get(socket, cm_clock_ms() + wait_ms, wait_ms / 8, out, err);
}

bool overview_has_slow_node(const json_t *answers)
{
	DOC_EACH(answer, answers)
		if (doc_is(answer, "error", "slow") || doc_is(answer, "error", "late"))
			return true;
	return false;
}

static int ask_again(const char *socket, json_t **answers, struct cm_errmsg *err)
{
	json_auto_t *again = NULL;
	int r;

	(void)poll(NULL, 0, ASK_AGAIN_MS);
	r = overview_ask(socket, 0, &again, err);
	/* A node that is slow once must not cost its earlier answer. */
	if (!r && (!overview_has_slow_node(again) || overview_has_slow_node(*answers))) {
		json_decref(*answers);
		*answers = json_incref(again);
	}
	return r;
}

int overview_settle(const char *socket, uint64_t start_ms, json_t **answers, struct cm_errmsg *err)
{
	int r = 0;

	if (overview_has_slow_node(*answers)) {
		json_decrefp(answers);
		r = overview_await(socket, SLOW_NODES_MS, answers, err);
	}
	while (!r && cm_clock_ms() < start_ms + SLOW_NODES_MS && overview_is_provisional(*answers))
		r = ask_again(socket, answers, err);
	return r;
}

/* A node shares the report that it is making for another client, which can miss a recent change. */
static bool has_earlier_report(const json_t *answers, uint64_t asked_ms)
{
	DOC_EACH(answer, answers)
		if (!*doc_text(answer, "error") && doc_number(answer, "begun_ms") < asked_ms)
			return true;
	return false;
}

int overview_ask_changed_vgs(const char *socket, uint64_t asked_ms, uint64_t start_ms,
			     json_t **answers, json_t *doubts, struct cm_errmsg *err)
{
	uint64_t end_ms = start_ms + SLOW_NODES_MS;
	json_auto_t *first = NULL;
	json_auto_t *last = NULL;
	int r = 0;

	while (!r && has_earlier_report(*answers, asked_ms) && cm_clock_ms() < end_ms)
		r = ask_again(socket, answers, err);
	first = overview_outdated_vgs(*answers);
	last = json_incref(first);
	while (!r && json_object_size(last) && cm_clock_ms() < end_ms) {
		r = ask_again(socket, answers, err);
		json_decref(last);
		last = overview_outdated_vgs(*answers);
	}
	if (r)
		return r;
	/* A VG that keeps changing is always outdated, but has been read since the question. */
	DOC_EACH_MEMBER(vg, last)
		if (doc_number(vg, "seqno") == doc_number(doc_get(first, DOC_KEY(vg)), "seqno"))
			doc_append(doubts, json_sprintf(OUTDATED_VG_FORMAT, doc_text(vg, "name")));
	return 0;
}

int overview_get(const char *socket, uint64_t spent_ms, json_t **view, struct cm_errmsg *err)
{
	json_auto_t *answers = NULL;
	int r = overview_ask(socket, spent_ms, &answers, err);

	if (!r)
		*view = overview_merge(answers, (uint64_t)time(NULL));
	return r;
}
