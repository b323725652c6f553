/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The process group: CPG's callbacks into the view agreement, the send queue, delivery.
 *
 * CPG says TRY_AGAIN while it synchronises after a ring change and when its queues are full. Then
 * nothing is sent for RETRY_MS, but dispatching goes on: what is full may be our own inbound queue.
 *
 * Corosync queues for us without a limit. Who sends as fast as it can while it reads less than the
 * whole group sends falls behind for ever, and hears of a new ring minutes late (tried: three
 * flooding members, 64 read and 64 sent per round). So a round that did not empty the inbound queue
 * sends only so much that all members together send less than one reads.
 */
#include "lib/cluster/clu_corosync.h"

#include <errno.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#include <corosync/corotypes.h>
#include <corosync/cpg.h>

#include "lib/cluster/clu_msg.h"

#define RETRY_MS	10u	/* after TRY_AGAIN */
#define PROPOSE_MS	1000u	/* a view that does not come is proposed by everybody */
#define ROUNDS_MAX	30u	/* then corosync's lists differ between nodes for good */
#define EVENTS_MAX	128u	/* per dispatch, so that other work is not starved */
#define SENDS_MAX	64u	/* from one dispatch to the next */

static void on_deliver(cpg_handle_t handle, const struct cpg_name *name, uint32_t nodeid,
		       uint32_t pid, void *msg, size_t len_bytes);
static void on_confchg(cpg_handle_t handle, const struct cpg_name *name,
		       const struct cpg_address *members, size_t member_count,
		       const struct cpg_address *left, size_t left_count,
		       const struct cpg_address *joined, size_t joined_count);
static void on_totem(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t node_count,
		     const uint32_t *nodes);
static void delivered(struct coro_group *group, struct clv_addr from,
		      const struct clv_proposal *prop);
static void check_pending(struct coro_group *group);
static bool propose(struct coro_group *group);
static bool send_bytes(struct coro_group *group, const uint8_t *buf, size_t len_bytes);
static bool is_failed(struct coro_group *group, cs_error_t r);

static cs_error_t connect_cpg(struct coro_group *group)
{
	cpg_model_v1_data_t model = {
		.cpg_deliver_fn = on_deliver,
		.cpg_confchg_fn = on_confchg,
		.cpg_totem_confchg_fn = on_totem,
		.flags = CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF,
	};
	cpg_handle_t handle;
	cs_error_t r;
	int fd;

	r = cpg_model_initialize(&handle, CPG_MODEL_V1, (cpg_model_data_t *)&model, group);
	if (r != CS_OK)
		return r;
	group->cpg_handle = handle;
	r = cpg_fd_get(handle, &fd);
	return r == CS_OK && clu_group_watch(&group->base, fd) ? CS_ERR_NO_RESOURCES : r;
}

static bool is_primary(const struct coro_group *group)
{
	return &group->base == group->coro->base.primary;
}

static struct cpg_name name_of(const struct coro_group *group)
{
	struct cpg_name name = { .length = (uint32_t)strlen(group->base.name) };

	memcpy(name.value, group->base.name, name.length);
	return name;
}

/* CPG refuses while it synchronises, so this may have to be tried again (timeout, flush). */
static cs_error_t join(struct coro_group *group)
{
	struct cpg_name name = name_of(group);
	cs_error_t r = group->cpg_handle ? CS_OK : connect_cpg(group);

	if (r == CS_OK)
		r = cpg_join(group->cpg_handle, &name);
	/* Our earlier membership of a service group may not have ended yet. */
	if (r == CS_ERR_EXIST)
		r = is_primary(group) ? CS_OK : CS_ERR_TRY_AGAIN;
	group->has_asked_join = r == CS_OK;
	if (r != CS_OK)
		group->send_blocked_ms = cm_clock_ms() + RETRY_MS;
	return r;
}

int coro_cpg_open(struct coro_group *group, struct cm_errmsg *err)
{
	struct coro *coro = group->coro;
	cs_error_t r = CS_OK;

	clv_init(&group->clv, (struct clv_addr){ coro->nodeid, (uint32_t)getpid() });
	if (is_primary(group))
		r = CORO_RETRY(coro->create_until_ms, connect_cpg(group));
	if (r != CS_OK) {
		cm_err_set(err, "corosync's group service does not answer: %s", cs_strerror(r));
		return CM_E_CLU_NO_COROSYNC;
	}
	r = join(group);
	if (r == CS_OK || r == CS_ERR_TRY_AGAIN)
		return 0;
	cm_err_set(err, "cannot join the group %s: %s", group->base.name, cs_strerror(r));
	return CM_E_CLU_NO_COROSYNC;
}

bool coro_cpg_leave(struct coro_group *group)
{
	struct cpg_name name = name_of(group);

	if (group->clv.is_member && group->queue.count > 0)
		return false;
	if (group->has_asked_join && cpg_leave(group->cpg_handle, &name) == CS_ERR_TRY_AGAIN)
		return false;
	group->has_asked_join = false;
	return true;
}

void coro_cpg_close(struct coro_group *group)
{
	struct cpg_name name = name_of(group);

	if (!group->cpg_handle)
		return;
	/* Without it the others only learn a moment later, from the end of the connection. */
	if (group->has_asked_join && !group->coro->is_lost)
		cpg_leave(group->cpg_handle, &name);
	cpg_finalize(group->cpg_handle);
	group->cpg_handle = 0;
}

void coro_cpg_dispatch(struct coro_group *group)
{
	uint32_t i;
	cs_error_t r;

	if (!group->cpg_handle)
		return;
	group->send_quota = EVENTS_MAX / (2 * (group->base.view.member_count + 1));
	for (i = 0; i < EVENTS_MAX && !group->coro->is_lost; i++) {
		r = cpg_dispatch(group->cpg_handle, CS_DISPATCH_ONE_NONBLOCKING);
		if (r == CS_ERR_TRY_AGAIN) {
			group->send_quota = SENDS_MAX;	/* nothing more to read */
			break;
		}
		if (is_failed(group, r))
			return;
	}
	/* What is waited for may be behind what is not read yet. */
	if (i == EVENTS_MAX)
		group->failed_rounds = 0;
	check_pending(group);
}

static bool is_failed(struct coro_group *group, cs_error_t r)
{
	if (r == CS_OK || r == CS_ERR_TRY_AGAIN || r == CS_ERR_INTERRUPT)
		return false;
	coro_lost(group->coro, "no connection to corosync (cpg: %s)", cs_strerror(r));
	return true;
}

/* ---- what CPG tells ---- */

static struct coro_group *group_from(cpg_handle_t handle)
{
	void *context = NULL;

	if (cpg_context_get(handle, &context) != CS_OK)
		return NULL;
	return context;
}

static uint32_t addrs(const struct cpg_address *from, size_t count, struct clv_addr *to)
{
	size_t i;

	if (count > CLV_PROCS_MAX)
		count = CLV_PROCS_MAX;
	for (i = 0; i < count; i++)
		to[i] = (struct clv_addr){ from[i].nodeid, from[i].pid };
	return (uint32_t)count;
}

static void agreement_restart(struct coro_group *group)
{
	group->failed_rounds = 0;
	group->has_heard = false;
	group->retry_ms = cm_clock_ms() + PROPOSE_MS;
	coro_update(group->coro);
}

static void on_confchg(cpg_handle_t handle, const struct cpg_name *name,
		       const struct cpg_address *members, size_t member_count,
		       const struct cpg_address *left, size_t left_count,
		       const struct cpg_address *joined, size_t joined_count)
{
	struct clv_addr m[CLV_PROCS_MAX], l[CLV_PROCS_MAX], j[CLV_PROCS_MAX];
	struct coro_group *group = group_from(handle);
	uint32_t mc, lc, jc;

	(void)name;
	if (!group || group->coro->is_lost)
		return;
	for (size_t i = 0; i < left_count; i++)
		if (left[i].reason == CPG_REASON_NODEDOWN)
			remainder_member_lost(&group->coro->remainder, left[i].nodeid);
	mc = addrs(members, member_count, m);
	lc = addrs(left, left_count, l);
	jc = addrs(joined, joined_count, j);
	clv_confchg(&group->clv, m, mc, l, lc, j, jc);
	agreement_restart(group);
}

static void on_totem(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t node_count,
		     const uint32_t *nodes)
{
	struct coro_group *group = group_from(handle);

	if (!group || group->coro->is_lost)
		return;
	if (node_count > CLV_PROCS_MAX) {
		coro_lost(group->coro, "more than %u nodes in the cluster", CLV_PROCS_MAX);
		return;
	}
	if (clv_loses_node(&group->clv, nodes, node_count))
		coro_lock_node_left(group->coro);
	clv_totem(&group->clv, (struct clv_ring){ ring.nodeid, ring.seq }, nodes, node_count);
	agreement_restart(group);
}

static void on_deliver(cpg_handle_t handle, const struct cpg_name *name, uint32_t nodeid,
		       uint32_t pid, void *msg, size_t len_bytes)
{
	struct clv_addr from = { nodeid, pid };
	struct coro_group *group = group_from(handle);
	struct clv_proposal prop;
	enum clu_msg_type type;
	const uint8_t *buf = msg;

	(void)name;
	if (!group || group->coro->is_lost)
		return;
	group->has_heard = true;
	/* Whoever shares the group's name without being ours is not heard. */
	if (clu_msg_decode(buf, len_bytes, &type, &prop))
		return;
	if (type == CLU_MSG_PROPOSAL)
		delivered(group, from, &prop);
	else if (clv_is_deliverable(&group->clv, from))
		clu_emit_message(&group->base, nodeid, buf + CLU_MSG_HEAD_BYTES,
				 len_bytes - CLU_MSG_HEAD_BYTES);
}

static void delivered(struct coro_group *group, struct clv_addr from,
		      const struct clv_proposal *prop)
{
	struct clv_view views[2];
	uint32_t i, count;

	switch (clv_deliver(&group->clv, from, prop, views, &count)) {
	case CLV_IGNORED:
		break;
	case CLV_DISPLACED:
		coro_lost(group->coro, "another process of this node is in the group %s",
			  group->base.name);
		break;
	case CLV_ANNOUNCE:
		for (i = 0; i < count && !group->coro->is_lost; i++)
			coro_announce(group, &views[i], i + 1 == count);
		coro_update(group->coro);
		break;
	}
}

/*
 * A view that does not come. Agreement fails only when corosync's own lists of the group differ
 * between nodes, and stay so; better to say so and end than to wait for ever.
 *
 * A round counts only if a message has arrived in it. When another node dies, corosync delivers
 * nothing until its token and consensus timeouts have passed, and those can be minutes. A process
 * that may not propose sends an echo instead, since all others may be content and silent.
 */
static void check_pending(struct coro_group *group)
{
	uint8_t echo[CLU_MSG_HEAD_BYTES];
	uint64_t now = cm_clock_ms();

	if (!clv_is_pending(&group->clv) || group->coro->is_lost || now < group->retry_ms)
		return;
	group->failed_rounds += group->has_heard;
	group->has_heard = false;
	/* Our former process may have our place, and end only when a dead node has been fenced. */
	if (!group->base.view.nr && group->coro->dlm && clu_dlm_is_blocked(group->coro->dlm))
		group->failed_rounds = 0;
	group->retry_ms = now + PROPOSE_MS;
	clv_retry(&group->clv);
	clu_msg_head(echo, CLU_MSG_ECHO);
	if (group->failed_rounds >= ROUNDS_MAX)
		coro_lost(group->coro, "the group %s did not agree on its membership in %u rounds",
			  group->base.name, ROUNDS_MAX);
	else if (group->has_asked_join && group->clv.has_joined && !clv_is_due(&group->clv))
		(void)send_bytes(group, echo, sizeof(echo));
}

/* ---- sending ---- */

void coro_cpg_flush(struct coro_group *group)
{
	size_t len_bytes;
	const uint8_t *buf;

	if (group->coro->is_lost)
		return;
	if (group->send_blocked_ms) {
		if (cm_clock_ms() < group->send_blocked_ms)
			return;
		group->send_blocked_ms = 0;
	}
	if (!group->has_asked_join && is_failed(group, join(group)))
		return;
	if (clv_is_due(&group->clv) && !propose(group))
		return;
	while (group->send_quota > 0 && group->clv.is_member) {
		buf = clu_sendq_peek(&group->queue, &len_bytes);
		if (!buf || !send_bytes(group, buf, len_bytes))
			return;
		clu_sendq_pop(&group->queue);
		group->send_quota--;
	}
}

/* Returns whether it was sent. Made anew at each try: the group may have changed. */
static bool propose(struct coro_group *group)
{
	uint8_t buf[CLU_MSG_PROPOSAL_BYTES_MAX];
	struct clv_proposal prop;

	clv_propose(&group->clv, &prop);
	if (send_bytes(group, buf, clu_msg_proposal(buf, &prop)))
		return true;
	clv_retry(&group->clv);
	return false;
}

static bool send_bytes(struct coro_group *group, const uint8_t *buf, size_t len_bytes)
{
	struct iovec iov = { .iov_base = (void *)(uintptr_t)buf, .iov_len = len_bytes };
	cs_error_t r = cpg_mcast_joined(group->cpg_handle, CPG_TYPE_AGREED, &iov, 1);

	if (r == CS_OK)
		return true;
	if (!is_failed(group, r)) {
		group->send_blocked_ms = cm_clock_ms() + RETRY_MS;
		group->coro->base.stats.send_retries++;
	}
	return false;
}

int coro_cpg_timeout_ms(const struct coro_group *group)
{
	uint64_t at = UINT64_MAX;

	if (group->send_blocked_ms)
		at = group->send_blocked_ms;
	else if (clv_is_due(&group->clv) || (group->clv.is_member && group->queue.count > 0))
		return 0;
	if (clv_is_pending(&group->clv) && group->retry_ms < at)
		at = group->retry_ms;
	return coro_wait_ms(at);
}
