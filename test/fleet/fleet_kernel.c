/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fleet_kernel.c - what dm-mirror asks through the stock client with integrated_flush, and in which
 * order (drivers/md/dm-raid1.c, dm-log-userspace-base.c).
 */
#include "test/fleet/fleet_int.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LUID		1u
#define LEG_ARGS	"gen=2 images=2 ids=a,b,c logs=-,-,253:2"
#define PATIENCE_MS	60000u	/* for an answer, and for the next region to copy */

/* Returns the first number of the answer; the second is in node->reply. */
static uint64_t ask(struct fleet_node *node, uint32_t mirror, struct kabi_req *req)
{
	struct cmn_event ev = { .type = CMN_EV_KERNEL, .log = node->table[mirror].log, .req = req };
	uint64_t answer = 0;

	req->luid = LUID;
	req->seq = ++node->seq;
	node->has_reply = false;
	node->fleet->counts.requests++;
	fleet_step(node, &ev);
	fleet_settle(node->fleet);
	for (uint32_t waited_ms = 0; !node->has_reply; waited_ms++) {
		CM_ASSERT(waited_ms < PATIENCE_MS);
		fleet_wait(node->fleet, 1);
	}
	CM_ASSERT(!node->reply.error);
	if (node->reply.data_bytes)
		memcpy(&answer, node->reply.data, sizeof(answer));
	return answer;
}

static uint64_t ask_plain(struct fleet_node *node, uint32_t mirror, enum kabi_type type)
{
	struct kabi_req req = { .type = type };

	return ask(node, mirror, &req);
}

static void ask_region(struct fleet_node *node, uint32_t mirror, enum kabi_type type,
		       uint64_t region_nr)
{
	struct kabi_req req = { .type = type, .region_count = 1, .region_nr = { region_nr },
				.in_sync = true };

	(void)ask(node, mirror, &req);
}

static void suspend(struct fleet_node *node, uint32_t mirror)
{
	(void)ask_plain(node, mirror, KABI_PRESUSPEND);
	(void)ask_plain(node, mirror, KABI_POSTSUSPEND);
}

static void table_load(struct fleet_node *node, uint32_t mirror)
{
	const struct fleet_shape *shape = &node->fleet->shape;
	struct fleet_table *table = &node->table[mirror];
	struct cml_config config = { .dev_bytes = node->fleet->dev_bytes };
	size_t pages = (cml_persist_bytes(shape->region_count) - 1) / DISK_PAGE_BYTES + 1;
	struct cm_errmsg err;
	char line[128];

	(void)snprintf(line, sizeof(line), "%" PRIu64 " clustered-disk 253:2 %u%s " LEG_ARGS,
		       shape->region_count * shape->region_size_sect, shape->region_size_sect,
		       shape->is_in_sync ? " nosync" : "");
	(void)snprintf(config.uuid, sizeof(config.uuid), FLEET_UUID_PREFIX "%u", mirror);
	config.persist_is_old = table->persist;
	if (!table->persist) {
		table->persist = aligned_alloc(DISK_PAGE_BYTES, pages * DISK_PAGE_BYTES);
		CM_ASSERT(table->persist);
		memset(table->persist, 0, pages * DISK_PAGE_BYTES);
	}
	config.persist = table->persist;
	config.witness = table->witness;
	CM_ASSERT(!kabi_ctr_parse(line, &config.ctr, &err));
	CM_ASSERT(!cml_create(&config, &table->log, &err) && !cmn_attach(node->cmn, table->log));
	CM_ASSERT(!cml_instance_add(table->log, LUID, &config.ctr, &err));
	node->fleet->counts.requests += 2;	/* CTR, GET_REGION_SIZE */
}

void fleet_activate(struct fleet *fleet, uint32_t nodeid, uint32_t mirror)
{
	struct fleet_node *node = &fleet->node[nodeid];
	struct cmn_event ev = { .type = CMN_EV_LEGS_KNOWN };

	table_load(node, mirror);
	(void)ask_plain(node, mirror, KABI_RESUME);
	ev.log = node->table[mirror].log;
	fleet_step(node, &ev);
	fleet_settle(fleet);
	/* A RESUME that is refused says 0, too. */
	CM_ASSERT(fleet_status(fleet, nodeid, mirror).state == CML_ST_ACTIVE);
}

void fleet_replay(struct fleet *fleet, uint32_t nodeid)
{
	for (uint32_t mirror = 0; mirror < fleet->shape.mirror_count; mirror++)
		if (fleet->node[nodeid].table[mirror].persist)
			fleet_activate(fleet, nodeid, mirror);
	fleet_step(&fleet->node[nodeid], &(struct cmn_event){ .type = CMN_EV_ORPHANS });
	fleet_settle(fleet);
}

void fleet_activate_begin(struct fleet *fleet, uint32_t nodeid, uint32_t mirror)
{
	struct fleet_node *node = &fleet->node[nodeid];
	struct kabi_req req = { .type = KABI_RESUME, .luid = LUID, .seq = ++node->seq };

	table_load(node, mirror);
	fleet_step(node, &(struct cmn_event){ .type = CMN_EV_KERNEL, .req = &req,
					      .log = node->table[mirror].log });
}

void fleet_deactivate(struct fleet *fleet, uint32_t nodeid, uint32_t mirror)
{
	struct fleet_node *node = &fleet->node[nodeid];
	struct fleet_table *table = &node->table[mirror];

	suspend(node, mirror);
	fleet->counts.requests++;
	cmn_instance_del(node->cmn, table->log, LUID, fleet->now_ms, fleet_emit, node);
	fleet_settle(fleet);
	cmn_detach(node->cmn, table->log);
	cml_destroy(table->log);
	free(table->persist);
	*table = (struct fleet_table){ 0 };
}

void fleet_mark(struct fleet *fleet, uint32_t nodeid, uint32_t mirror, uint64_t region_nr)
{
	ask_region(&fleet->node[nodeid], mirror, KABI_FLUSH, region_nr);
}

void fleet_clear(struct fleet *fleet, uint32_t nodeid, uint32_t mirror, uint64_t region_nr)
{
	ask_region(&fleet->node[nodeid], mirror, KABI_CLEAR_REGION, region_nr);
}

/* ---- resync ---- */

static bool has_table(const struct fleet_node *node, uint32_t mirror)
{
	return node->cmn && node->table[mirror].log;
}

/* Hazard L1: after a merge a stock table has to forget that all was in sync. clvmd sees to that. */
static void resume_if_needed(struct fleet_node *node, uint32_t mirror)
{
	struct cml_status status = fleet_status(node->fleet, node->nodeid, mirror);

	for (uint32_t i = 0; i < status.member_count; i++) {
		if (status.member[i].nodeid != node->nodeid || !status.member[i].needs_resume)
			continue;
		suspend(node, mirror);
		(void)ask_plain(node, mirror, KABI_RESUME);
	}
}

/* do_recovery(): returns whether all is in sync. */
static bool recover(struct fleet_node *node, uint32_t mirror)
{
	uint64_t region_nr;

	if (ask_plain(node, mirror, KABI_GET_RESYNC_WORK)) {
		memcpy(&region_nr, node->reply.data + sizeof(uint64_t), sizeof(region_nr));
		ask_region(node, mirror, KABI_SET_REGION_SYNC, region_nr);
		node->fleet->counts.copied_regions++;
	}
	return ask_plain(node, mirror, KABI_GET_SYNC_COUNT) == node->fleet->shape.region_count;
}

void fleet_resync(struct fleet *fleet, uint32_t mirror)
{
	uint64_t copied_ms = fleet->now_ms;
	bool is_in_sync = false;

	for (uint32_t id = 1; id <= fleet->shape.node_count; id++)
		if (has_table(&fleet->node[id], mirror))
			resume_if_needed(&fleet->node[id], mirror);
	while (!is_in_sync) {
		uint64_t before = fleet->counts.copied_regions;

		for (uint32_t id = 1; id <= fleet->shape.node_count; id++)
			if (has_table(&fleet->node[id], mirror))
				is_in_sync |= recover(&fleet->node[id], mirror);
		if (fleet->counts.copied_regions != before)
			copied_ms = fleet->now_ms;
		CM_ASSERT(fleet->now_ms - copied_ms < PATIENCE_MS);
		fleet_wait(fleet, 1);
	}
}
