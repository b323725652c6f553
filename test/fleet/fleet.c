/* SPDX-License-Identifier: GPL-2.0-only */
/* fleet.c - the world around the cores: each effect becomes a job, and jobs end in their order. */
#include "test/fleet/fleet_int.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#define DEV_BYTES_MIN	(4u << 20)

struct fleet_job {
	struct fleet_job *next;
	struct fleet_node *node;
	struct cmn_effect fx;
	uint8_t msg[];		/* SEND */
};

static uint32_t mirror_of(const struct cml *log)
{
	return (uint32_t)strtoul(cml_uuid(log) + strlen(FLEET_UUID_PREFIX), NULL, 10);
}

static void hello_age(uint8_t *buf, size_t len_bytes, uint16_t protocol)
{
	struct wire_msg msg;

	CM_ASSERT(!wire_decode(buf, len_bytes, &msg));
	if (msg.type != WIRE_HELLO)
		return;
	msg.u.hello.proto_min = 1;
	msg.u.hello.proto_max = protocol;
	CM_ASSERT(wire_encode(&msg, buf) == len_bytes);
}

static void job_add(struct fleet_node *node, const struct cmn_effect *fx)
{
	struct fleet *fleet = node->fleet;
	size_t msg_bytes = fx->type == CMN_FX_SEND ? fx->len_bytes : 0;
	struct fleet_job *job = malloc(sizeof(*job) + msg_bytes);

	CM_ASSERT(job);
	*job = (struct fleet_job){ .node = node, .fx = *fx };
	if (msg_bytes)
		memcpy(job->msg, fx->buf, msg_bytes);
	if (msg_bytes && node->old_protocol)
		hello_age(job->msg, msg_bytes, node->old_protocol);
	fleet->queued_bytes[node->nodeid] += msg_bytes;
	*(fleet->first ? &fleet->last->next : &fleet->first) = job;
	fleet->last = job;
}

/* ---- the oos resources ---- */

static void lock_pass_on(struct fleet *fleet, uint32_t mirror)
{
	for (uint32_t id = 1; id <= fleet->shape.node_count; id++) {
		struct fleet_node *node = &fleet->node[id];
		struct cmn_effect fx = { .type = CMN_FX_OWN, .log = node->table[mirror].log };

		if (fleet->mirror[mirror].lock_owner || !node->table[mirror].wants_lock)
			continue;
		fleet->mirror[mirror].lock_owner = id;
		job_add(node, &fx);
	}
}

static void lock_want(struct fleet_node *node, uint32_t mirror, bool wants)
{
	struct fleet_mirror *m = &node->fleet->mirror[mirror];

	node->table[mirror].wants_lock = wants;
	if (!wants && m->lock_owner == node->nodeid)
		m->lock_owner = 0;
	lock_pass_on(node->fleet, mirror);
}

/* ---- effects, and their ends ---- */

void fleet_emit(void *host, const struct cmn_effect *fx)
{
	struct fleet_node *node = host;

	node->fleet->counts.late_effects += node->fleet->is_timer && fx->type != CMN_FX_JOURNAL;
	switch (fx->type) {
	case CMN_FX_REPLY:
		CM_ASSERT(fx->reply->seq == node->seq);
		node->reply = *fx->reply;
		node->has_reply = true;
		return;
	case CMN_FX_OWN:
	case CMN_FX_DISOWN:
		lock_want(node, mirror_of(fx->log), fx->type == CMN_FX_OWN);
		return;
	case CMN_FX_SEND:
	case CMN_FX_DISK_READ:
	case CMN_FX_DISK_WRITE:
	case CMN_FX_FLUSH_LEGS:
		job_add(node, fx);
		return;
	case CMN_FX_WITNESS:
		node->table[mirror_of(fx->log)].witness = *fx->record;
		job_add(node, fx);
		return;
	case CMN_FX_PROVE_DEAD:
		if (node->fleet->node[fx->nodeid].is_up)
			node->wants_proof[fx->nodeid] = true;
		else
			job_add(node, fx);
		return;
	case CMN_FX_PROOF_RELEASE:
		node->wants_proof[fx->nodeid] = false;
		return;
	case CMN_FX_JOURNAL:
		if (fx->level == CMN_LG_ERR)
			fprintf(stderr, "node %u: %s\n", node->nodeid, fx->text);
		return;
	case CMN_FX_NOTICE:
	case CMN_FX_WAKE_KERNEL:	/* these kernels never sleep */
		return;
	case CMN_FX_FETCH_MARKS:
	case CMN_FX_PROXY_NOTES:
	case CMN_FX_FOREIGN_WITNESS:
	case CMN_FX_READ_PV:
	case CMN_FX_KMOD:
	case CMN_FX_KILL_NODE:
	case CMN_FX_SELF_FENCE:
		CM_UNREACHABLE();
	}
}

/* As cmirrord does it: the deadline is asked for after every step, and only ever comes closer. */
void fleet_step(struct fleet_node *node, struct cmn_event *ev)
{
	uint64_t due_ms;

	ev->now_ms = node->fleet->now_ms;
	ev->queued_bytes = node->fleet->queued_bytes[node->nodeid] + node->crowd_bytes;
	node->fleet->is_timer = ev->type == CMN_EV_TIMER;
	cmn_step(node->cmn, ev, fleet_emit, node);
	due_ms = cmn_deadline_ms(node->cmn);
	if (node->fleet->is_timer || due_ms < node->deadline_ms)
		node->deadline_ms = due_ms;
	node->fleet->is_timer = false;
}

static void step_all(struct fleet *fleet, struct cmn_event *ev)
{
	for (uint32_t id = 1; id <= fleet->shape.node_count; id++)
		if (fleet->node[id].cmn)
			fleet_step(&fleet->node[id], ev);
}

static void msg_deliver(struct fleet *fleet, const struct fleet_job *job)
{
	struct cmn_event ev = { .type = CMN_EV_MSG, .nodeid = job->node->nodeid, .buf = job->msg,
				.len_bytes = job->fx.len_bytes };

	fleet->counts.msgs++;
	fleet->counts.msg_bytes += ev.len_bytes;
	fleet->queued_bytes[ev.nodeid] -= ev.len_bytes;
	step_all(fleet, &ev);
}

static void disk_do(struct fleet *fleet, const struct cmn_effect *fx)
{
	uint8_t *at = fleet->mirror[mirror_of(fx->log)].dev + fx->off;

	CM_ASSERT(fx->len_bytes == DISK_PAGE_BYTES && fx->off + fx->len_bytes <= fleet->dev_bytes);
	if (fx->type == CMN_FX_DISK_WRITE) {
		memcpy(at, fx->buf, fx->len_bytes);
		fleet->counts.page_writes++;
	} else {
		memcpy(fx->buf, at, fx->len_bytes);
		fleet->counts.page_reads++;
	}
}

static void job_end(struct fleet *fleet, const struct fleet_job *job)
{
	const struct cmn_effect *fx = &job->fx;
	struct cmn_event ev = { .log = fx->log, .id = fx->id, .nodeid = fx->nodeid };

	if (fx->type == CMN_FX_SEND) {
		msg_deliver(fleet, job);
		return;
	}
	if (fx->type == CMN_FX_OWN) {
		ev.type = CMN_EV_OWNED;
	} else if (fx->type == CMN_FX_PROVE_DEAD) {
		CM_ASSERT(!fleet->node[fx->nodeid].cmn);
		ev.type = CMN_EV_DEAD;
	} else if (fx->type == CMN_FX_WITNESS) {
		ev.type = CMN_EV_WITNESS_DONE;
	} else if (fx->type == CMN_FX_FLUSH_LEGS) {
		fleet->counts.leg_flushes++;
		ev.type = CMN_EV_LEGS_FLUSHED;
	} else {
		disk_do(fleet, fx);
		ev.type = CMN_EV_DISK_DONE;
	}
	fleet_step(job->node, &ev);
}

void fleet_settle(struct fleet *fleet)
{
	struct fleet_job *job;

	while ((job = fleet->first)) {
		fleet->first = job->next;
		job_end(fleet, job);
		free(job);
	}
}

/* ---- time, and who is there ---- */

static struct fleet_node *first_due(struct fleet *fleet, uint64_t until_ms)
{
	struct fleet_node *first = NULL;

	for (uint32_t id = 1; id <= fleet->shape.node_count; id++) {
		struct fleet_node *node = &fleet->node[id];

		if (node->cmn && node->deadline_ms <= until_ms &&
		    (!first || node->deadline_ms < first->deadline_ms))
			first = node;
	}
	return first;
}

void fleet_wait(struct fleet *fleet, uint64_t wait_ms)
{
	struct cmn_event ev = { .type = CMN_EV_TIMER };
	uint64_t until_ms = fleet->now_ms + wait_ms;
	struct fleet_node *node;

	fleet_settle(fleet);
	while ((node = first_due(fleet, until_ms))) {
		if (node->deadline_ms > fleet->now_ms)
			fleet->now_ms = node->deadline_ms;
		fleet_step(node, &ev);
		fleet_settle(fleet);
	}
	fleet->now_ms = until_ms;
}

void fleet_view_begin(struct fleet *fleet)
{
	uint32_t member[CMN_NODES_MAX];
	struct cmn_event ev = {
		.type = CMN_EV_VIEW,
		.view = { .nr = ++fleet->view_nr, .member = member, .usable = true, .quorate = true,
			  .has_node_lock = true },
	};

	for (uint32_t id = 1; id <= fleet->shape.node_count; id++)
		if (fleet->node[id].cmn)
			member[ev.view.member_count++] = id;
	step_all(fleet, &ev);
}

void fleet_crowd(struct fleet *fleet, uint32_t nodeid, size_t more_bytes)
{
	fleet->node[nodeid].crowd_bytes = more_bytes;
}

/* Its memory stays taken: a core that runs cannot be destroyed. */
void fleet_daemon_kill(struct fleet *fleet, uint32_t nodeid)
{
	fleet->node[nodeid].cmn = NULL;
	for (uint32_t mirror = 0; mirror < fleet->shape.mirror_count; mirror++)
		lock_want(&fleet->node[nodeid], mirror, false);
	fleet_view_begin(fleet);
	fleet_settle(fleet);
}

void fleet_kill(struct fleet *fleet, uint32_t nodeid)
{
	struct cmn_effect fx = { .type = CMN_FX_PROVE_DEAD, .nodeid = nodeid };

	fleet->node[nodeid].is_up = false;
	for (uint32_t id = 1; id <= fleet->shape.node_count; id++)
		if (fleet->node[id].cmn && fleet->node[id].wants_proof[nodeid])
			job_add(&fleet->node[id], &fx);
	fleet_settle(fleet);
	fleet_daemon_kill(fleet, nodeid);
}

void fleet_daemon_start(struct fleet *fleet, uint32_t nodeid)
{
	struct fleet_node *node = &fleet->node[nodeid];

	memset(node->wants_proof, 0, sizeof(node->wants_proof));
	CM_ASSERT(!cmn_create(&node->config, &node->cmn));
	fleet_step(node, &(struct cmn_event){ .type = CMN_EV_ORPHANS, .id = 1 });
	fleet_view_begin(fleet);
	fleet_settle(fleet);
}

static void node_start(struct fleet *fleet, uint32_t nodeid, uint16_t old_protocol)
{
	struct fleet_node *node = &fleet->node[nodeid];
	struct cmn_config config;

	cmn_config_defaults(&config);
	config.nodeid = nodeid;
	if (fleet->shape.has_no_pool)
		config.pool_pages = 0;
	config.boot_id[0] = config.machine_id[0] = (uint8_t)nodeid;
	config.boot_id[1] = (uint8_t)fleet->view_nr;
	config.usage = &node->usage;
	*node = (struct fleet_node){ .fleet = fleet, .nodeid = nodeid, .deadline_ms = UINT64_MAX,
				     .config = config, .is_up = true,
				     .old_protocol = old_protocol };
	node->table = calloc(fleet->shape.mirror_count, sizeof(*node->table));
	CM_ASSERT(node->table && !cmn_create(&config, &node->cmn));
}

void fleet_reboot(struct fleet *fleet, uint32_t nodeid, uint16_t old_protocol)
{
	fleet_kill(fleet, nodeid);
	node_start(fleet, nodeid, old_protocol);
	fleet_view_begin(fleet);
	fleet_settle(fleet);
}

static uint64_t dev_bytes_for(const struct fleet_shape *shape)
{
	uint64_t dev_bytes = DEV_BYTES_MIN;
	struct disk_geom geom;
	struct cm_errmsg err;
	int r;

	while ((r = disk_geom_init(&geom, dev_bytes, shape->region_count, shape->region_size_sect,
				   DISK_SLOTS_MAX, &err)) == CM_E_DISK_SPACE)
		dev_bytes *= 2;
	CM_ASSERT(!r);
	return dev_bytes;
}

struct fleet *fleet_create(const struct fleet_shape *shape)
{
	struct fleet *fleet = calloc(1, sizeof(*fleet));

	CM_ASSERT(fleet && shape->node_count <= FLEET_NODES_MAX);
	fleet->shape = *shape;
	fleet->now_ms = 1;
	fleet->dev_bytes = dev_bytes_for(shape);
	fleet->mirror = calloc(shape->mirror_count, sizeof(*fleet->mirror));
	CM_ASSERT(fleet->mirror);
	for (uint32_t i = 0; i < shape->mirror_count; i++) {
		/* Not from malloc(), whose books say what the cores take. */
		fleet->mirror[i].dev = mmap(NULL, fleet->dev_bytes, PROT_READ | PROT_WRITE,
					    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
		CM_ASSERT(fleet->mirror[i].dev != MAP_FAILED);
	}
	for (uint32_t id = 1; id <= shape->node_count; id++)
		node_start(fleet, id, 0);
	fleet_view_begin(fleet);
	fleet_settle(fleet);
	return fleet;
}

struct cml_status fleet_status(const struct fleet *fleet, uint32_t nodeid, uint32_t mirror)
{
	struct cml_status status;

	cml_status(fleet->node[nodeid].table[mirror].log, &status);
	return status;
}

struct fleet_counts fleet_take_counts(struct fleet *fleet)
{
	struct fleet_counts counts = fleet->counts;

	fleet->counts = (struct fleet_counts){ 0 };
	return counts;
}
