/* SPDX-License-Identifier: GPL-2.0-only */
/* daemon.c - what cmirrord does around its core: log I/O, locks, starting and exiting. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/core/cml_int.h"
#include "test/sites/world.h"

static void answer_run(struct event *event)
{
	if (event->core.type != CMN_EV_OWNED || event->table->mirror->lock_owner == event->table)
		core_step(event->node, event->core);
}

static struct event *answer(struct table *table, uint64_t delay_ms, enum cmn_ev_type type,
			    uint64_t id)
{
	struct event *event = event_add(table->node, delay_ms, answer_run);

	event->table = table;
	event->core = (struct cmn_event){ .type = type, .log = table->log, .id = id };
	return event;
}

uint64_t io_delay_ms(const struct table *table, uint32_t leg)
{
	uint64_t until_ms = table->fault[leg] == -EIO ? table->node->hangs_until_ms :
							table->node->slow_until_ms;

	return 1 + draw(5) + (until_ms > world.now_ms ? until_ms - world.now_ms : 0);
}

/* A reservation lets reads through. */
static void disk_run(struct event *event)
{
	const struct cmn_effect *fx = &event->effect;
	uint8_t **page = &event->table->mirror->page[fx->leg][fx->off / DISK_PAGE_BYTES];
	int fault = event->table->fault[fx->leg];

	if (!*page)
		*page = calloc(1, DISK_PAGE_BYTES);
	CM_ASSERT(*page);
	if (fx->type == CMN_FX_DISK_READ && fault != -EIO)
		memcpy(fx->buf, *page, DISK_PAGE_BYTES);
	else if (!fault)
		memcpy(*page, fx->buf, DISK_PAGE_BYTES);
	else
		event->core.result = fault;
	core_step(event->node, event->core);
}

static void disk_submit(struct table *table, const struct cmn_effect *fx)
{
	struct event *event = answer(table, io_delay_ms(table, fx->leg), CMN_EV_DISK_DONE, fx->id);

	expect(fx->off != leg_scratch_off(&fx->log->geom) ||
	       (legs_states(fx->log)->live & leg_bit(fx->leg)), "I31",
	       "a failed leg gets no test write");
	event->effect = *fx;
	event->run = disk_run;
}

static void lock_want(struct table *table, bool wants)
{
	struct mirror *mirror = table->mirror;

	table->wants_lock = wants;
	if (!wants && mirror->lock_owner == table)
		mirror->lock_owner = NULL;
	for_each_bit(nr, mirror->nodes) {
		struct table *next = &world.node[nr].table[mirror - world.mirror];

		if (mirror->lock_owner || !next->wants_lock)
			continue;
		mirror->lock_owner = next;
		answer(next, 1, CMN_EV_OWNED, 0);
	}
}

static void table_emit(struct table *table, const struct cmn_effect *fx)
{
	switch (fx->type) {
	case CMN_FX_REPLY:
		CM_ASSERT(!fx->reply->error);
		table->is_running = true;
		module_tell(table);
		break;
	case CMN_FX_KMOD:
		if (fx->push->type == KMOD_PUSH_LEGS)
			module_legs_set(table, &fx->push->legs);
		break;
	case CMN_FX_DISK_READ:
	case CMN_FX_DISK_WRITE:
		disk_submit(table, fx);
		break;
	case CMN_FX_OWN:
	case CMN_FX_DISOWN:
		lock_want(table, fx->type == CMN_FX_OWN);
		break;
	case CMN_FX_WITNESS:
		table->witness = *fx->record;
		answer(table, draw(10), CMN_EV_WITNESS_DONE, 0);
		break;
	case CMN_FX_FETCH_MARKS:
		answer(table, 0, CMN_EV_MARKS_FETCHED, 0);
		break;
	case CMN_FX_JOURNAL:
		trace("node %u %s: %s", table->node->nr + 1, cml_uuid(fx->log), fx->text);
		break;
	default:
		break;
	}
}

/* Each leg has a PV of its own, which also the nodes without that mirror can read. */
static void pv_read(struct node *node, uint64_t pv)
{
	struct table *table = &node->table[(pv - 1) / SITES_MAX];
	uint32_t leg = (uint32_t)(pv - 1) % SITES_MAX;

	answer(table, io_delay_ms(table, leg), CMN_EV_PV_READ, pv)->core.result =
		table->fault[leg] == -EIO ? -EIO : 0;
}

void daemon_emit(void *host, const struct cmn_effect *fx)
{
	struct node *node = host;
	struct table *table = NULL;

	CM_ASSERT(fx->type != CMN_FX_SELF_FENCE && fx->type != CMN_FX_KILL_NODE);
	for_each_bit(mirror, world.mirrors)
		if (fx->log && node->table[mirror].log == fx->log)
			table = &node->table[mirror];
	if (fx->type == CMN_FX_SEND)
		network_send(node, table, fx);
	else if (fx->type == CMN_FX_READ_PV)
		pv_read(node, fx->id);
	else if (table)
		table_emit(table, fx);
}

static void log_open(struct table *table)
{
	struct cml_config config = {
		.dev_bytes = (uint64_t)LOG_PAGES * DISK_PAGE_BYTES, .witness = table->witness,
		.persist_is_old = table->is_running, .domains.preferred = table->node->preferred,
	};
	struct leg_set *set = &config.ctr.legs.set;
	struct cm_errmsg err;

	CM_ASSERT(!kabi_ctr_parse("8192 clustered-disk 253:2 1024 nosync", &config.ctr, &err));
	(void)snprintf(config.uuid, sizeof(config.uuid), "mirror %d",
		       (int)(table->mirror - world.mirror));
	config.ctr.gen = LEG_TABLE_GEN;
	set->images = set->logs = world.sites;
	for_each_leg(leg, world.sites) {
		set->id[leg] = ++set->count;
		config.domains.of[leg] = table->mirror->site[leg] + 1;
		config.domains.pv[leg] = table->mirror->lacks_pvs ? 0 :
			(uint32_t)(table->mirror - world.mirror) * SITES_MAX + leg + 1;
	}
	if (table->is_running) {
		config.ctr.sync = KABI_SYNC_DEFAULT;
	} else {
		table->persist = aligned_alloc(DISK_PAGE_BYTES, DISK_PAGE_BYTES);
		CM_ASSERT(table->persist);
		memset(table->persist, 0, DISK_PAGE_BYTES);
	}
	config.persist = table->persist;
	CM_ASSERT(!cml_create(&config, &table->log, &err));
	CM_ASSERT(!cmn_attach(table->node->cmn, table->log));
	CM_ASSERT(!cml_instance_add_kmod(table->log, LUID, &config.ctr, &err));
	lock_want(table, false);
	module_tell(table);
}

void daemon_start(struct node *node)
{
	struct cmn_config config;

	cmn_config_defaults(&config);
	config.nodeid = node->nr + 1;
	config.boot_id[0] = config.machine_id[0] = (uint8_t)config.nodeid;
	config.pool_pages = 16;
	config.lost_domains = &node->lost_domains;
	node->timer_ms = UINT64_MAX;
	CM_ASSERT(!cmn_create(&config, &node->cmn));
	for_each_bit(mirror, world.mirrors)
		if (world.mirror[mirror].nodes & leg_bit(node->nr))
			log_open(&node->table[mirror]);
}

/* As by SIGKILL: no log is left in order, and its locks stay until the next start. */
void daemon_stop(struct node *node)
{
	for (struct table *table = node->table; table < node->table + MIRRORS_MAX; table++) {
		if (!table->log)
			continue;
		table->log->cmn = NULL;
		cml_destroy(table->log);
		table->log = NULL;
		table->wants_lock = false;
	}
	node->cmn->log_count = 0;
	cmn_destroy(node->cmn);
	node->cmn = NULL;
	node->life++;
}
