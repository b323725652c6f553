/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The corosync provider: CPG for groups and messages, quorum, cfg and cmap; locks from the DLM.
 *
 * How views come about is written in clu_view.h. Usable is a view that is
 *  - of the ring that CPG is in: not one that is being replaced;
 *  - quorate, by a word of the quorum service about this same ring: the two services tell of a
 *    new ring in any order, so for a moment the word about quorum may be about another ring;
 *    or else what remains of a shutdown (remainder.h);
 *  - held together with the own node lock, if locks are used: without it nobody is sure to find
 *    out when this node dies.
 */
#include "lib/cluster/clu_corosync.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lib/cluster/clu_msg.h"

static void departed(struct coro *coro, const struct clv_view *next);

static struct coro *coro_of(const struct clu *clu)
{
	return CM_CONTAINER_OF((struct clu *)(uintptr_t)clu, struct coro, base);
}

static struct coro_group *group_of(const struct clu_group *group)
{
	return CM_CONTAINER_OF((struct clu_group *)(uintptr_t)group, struct coro_group, base);
}

static struct coro_group *group_at(struct list *link)
{
	return list_entry(link, struct coro_group, base.link);
}

void coro_pause(void)
{
	const struct timespec pause = { .tv_nsec = 20000000 };

	nanosleep(&pause, NULL);
}

/* ---- life ---- */

static int coro_create(const struct clu_config *config, struct clu **out, struct cm_errmsg *err)
{
	uint32_t caps = CLU_CAP_MULTICAST | CLU_CAP_QUORUM | CLU_CAP_KILL_NODE | CLU_CAP_VETO_STOP;
	const char *lockspace = config->with_locks ? config->group : config->process_lockspace;
	struct coro *coro;
	int r = -ENOMEM;

	coro = calloc(1, sizeof(*coro));
	if (!coro) {
		cm_err_set(err, "cluster provider corosync: %s", cm_strerror(r));
		return r;
	}
	if (lockspace)
		caps |= CLU_CAP_OWN;
	if (config->with_locks)
		caps |= CLU_CAP_PROVE_DEAD;
	clu_base_init(&coro->base, &clu_corosync_ops, caps, config);
	coro->allow_no_fencing = config->allow_no_fencing;
	coro->create_until_ms = cm_clock_ms() + CLU_CREATE_MS;
	r = coro_cfg_open(coro, err);
	if (r == 0)
		r = coro_quorum_open(coro, err);
	if (r == 0 && lockspace)
		r = coro_lock_open(coro, lockspace, err);
	if (r) {
		/* Not cleanly: there may be mirrors of a former process that need its locks. */
		clu_corosync_ops.destroy(&coro->base, false);
		return r;
	}
	*out = &coro->base;
	return 0;
}

static void coro_destroy(struct clu *clu, bool leave_clean)
{
	struct coro *coro = coro_of(clu);

	coro_lock_close(coro, leave_clean);
	coro_quorum_close(coro);
	coro_cfg_close(coro);
	free(coro);
}

void coro_lost(struct coro *coro, const char *fmt, ...)
{
	va_list args;

	if (coro->is_lost)
		return;
	coro->is_lost = true;
	va_start(args, fmt);
	vsnprintf(coro->lost_reason, sizeof(coro->lost_reason), fmt, args);
	va_end(args);
}

/*
 * Out of clu_dispatch() only: it may be clu_send() that finds corosync gone, called in the middle
 * of a step of the core.
 */
static void tell_lost(struct coro *coro)
{
	if (!coro->is_lost || coro->is_lost_told)
		return;
	coro->is_lost_told = true;
	clu_emit_lost(&coro->base, coro->lost_reason);
}

/* ---- views ---- */

bool coro_is_in_quorum_ring(const struct coro_group *group)
{
	const struct coro *coro = group->coro;

	return clv_is_current(&group->clv) && coro->quorum_ring.nodeid == group->clv.ring.nodeid &&
	       coro->quorum_ring.seq == group->clv.ring.seq;
}

static bool is_usable(const struct coro_group *group)
{
	const struct coro *coro = group->coro;

	return coro_may_act(coro) && coro_is_in_quorum_ring(group) &&
	       (!coro->base.has_locks || coro->has_node_lock) && !coro->is_lost;
}

void coro_announce(struct coro_group *group, const struct clv_view *view, bool is_last)
{
	struct coro *coro = group->coro;
	struct clu_view next = {
		.nr = view->nr, .member_count = view->member_count,
		.usable = is_last && is_usable(group), .quorate = coro->is_quorate,
		.ring = is_last ? group->clv.ring.seq : 0,
	};

	memcpy(next.member, view->member, view->member_count * sizeof(view->member[0]));
	for (uint32_t i = 0; is_last && i < group->clv.node_count; i++)
		if (!clu_view_has(&next, group->clv.node[i]))
			next.idle[next.idle_count++] = group->clv.node[i];
	if (&group->base == coro->base.primary) {
		departed(coro, view);
		if (coro->first_view_ms == 0)
			coro->first_view_ms = cm_clock_ms();
	}
	clu_emit_view(&group->base, &next);
}

void coro_update(struct coro *coro)
{
	struct list *link;

	coro_remainder_update(coro);
	list_for_each(link, &coro->base.groups)
		if (!coro->is_lost)
			clu_emit_view_change(&group_at(link)->base, is_usable(group_at(link)),
					     coro->is_quorate);
}

/*
 * Note when nodes leave: without fencing that is all a proof can go by. The lock manager hears of
 * it at the same moment, and must have stopped before it is asked for anything.
 */
static void departed(struct coro *coro, const struct clv_view *next)
{
	const struct clu_view *view = &coro->base.primary->view;
	struct coro_node *node;
	uint32_t i, j;

	for (i = 0; i < view->member_count; i++) {
		for (j = 0; j < next->member_count; j++)
			if (next->member[j] == view->member[i])
				break;
		node = coro_node(coro, view->member[i]);
		if (j == next->member_count && node)
			node->departed_ms = cm_clock_ms();
		if (j == next->member_count && coro->dlm)
			clu_dlm_hold(coro->dlm, DLM_HOLD_MS);
	}
}

const struct coro_group *coro_primary(const struct coro *coro)
{
	return group_of(coro->base.primary);
}

bool coro_is_view_pending(const struct coro *coro)
{
	return coro->first_view_ms == 0 || clv_is_pending(&coro_primary(coro)->clv);
}

struct coro_node *coro_node(struct coro *coro, uint32_t nodeid)
{
	size_t i;

	for (i = 0; i < CM_ARRAY_COUNT(coro->node); i++) {
		if (coro->node[i].nodeid == nodeid)
			return &coro->node[i];
		if (coro->node[i].nodeid == 0) {
			coro->node[i].nodeid = nodeid;
			return &coro->node[i];
		}
	}
	return NULL;
}

/* ---- the table ---- */

static uint32_t coro_nodeid(const struct clu *clu)
{
	return coro_of(clu)->nodeid;
}

static bool coro_fencing_on(const struct clu *clu)
{
	const struct coro *coro = coro_of(clu);

	return coro->dlm && clu_dlm_fencing_on(coro->dlm);
}

static bool coro_node_lock_adopted(const struct clu *clu)
{
	const struct coro *coro = coro_of(clu);

	return coro->has_node_lock && coro->is_node_lock_adopted;
}

static uint32_t coro_fds(const struct clu *clu, int fds[CLU_FDS_MAX])
{
	const struct coro *coro = coro_of(clu);
	uint32_t n = 0;

	if (coro->is_lost)
		return 0;
	fds[n++] = coro->quorum_fd;
	fds[n++] = coro->cfg_fd;
	if (coro->dlm)
		fds[n++] = clu_dlm_fd(coro->dlm);
	return n;
}

/* Asked after each request of the stock client, and the clock may be a system call. */
int coro_wait_ms(uint64_t at_ms)
{
	uint64_t now_ms;

	if (at_ms == UINT64_MAX)
		return -1;
	now_ms = cm_clock_ms();
	return at_ms <= now_ms ? 0 : (int)(at_ms - now_ms);
}

static int coro_timeout_ms(const struct clu *clu)
{
	const struct coro *coro = coro_of(clu);
	struct list *link;
	int wait_ms;

	if (coro->is_lost)
		return coro->is_lost_told ? -1 : 0;
	wait_ms = coro->dlm ? coro_lock_timeout_ms(coro) : -1;
	wait_ms = clu_timeout_min(wait_ms, coro_remainder_timeout_ms(coro));
	list_for_each(link, &clu->groups)
		wait_ms = clu_timeout_min(wait_ms, coro_cpg_timeout_ms(group_at(link)));
	return wait_ms;
}

static int coro_membership_fd(const struct clu *clu)
{
	return ((const struct coro *)clu)->quorum_fd;
}

static void coro_dispatch(struct clu *clu)
{
	struct coro *coro = coro_of(clu);
	struct list *link;

	if (!coro->is_lost)
		coro_quorum_dispatch(coro);
	if (!coro->is_lost)
		coro_cfg_dispatch(coro);
	list_for_each(link, &clu->groups)
		coro_cpg_dispatch(group_at(link));
	if (!coro->is_lost && coro->dlm)
		coro_lock_dispatch(coro);
	if (!coro->is_quorate)
		coro_update(coro);
	list_for_each(link, &clu->groups)
		coro_cpg_flush(group_at(link));
	tell_lost(coro);
}

static int coro_own(struct clu *clu, const char *name)
{
	struct coro *coro = coro_of(clu);
	enum clu_dlm_kind kind = clu->has_locks ? CLU_DLM_KEPT : CLU_DLM_PROCESS;

	return coro->is_lost ? CM_E_CLU_LOST : clu_dlm_want(coro->dlm, name, kind);
}

static int coro_lock_fd(const struct clu *clu)
{
	return clu_dlm_lockspace_fd(coro_of(clu)->dlm);
}

static void coro_disown(struct clu *clu, const char *name)
{
	struct coro *coro = coro_of(clu);

	if (coro->dlm)
		clu_dlm_unwant(coro->dlm, name, clu->has_locks);
}

static int coro_prove_dead(struct clu *clu, uint32_t nodeid)
{
	struct coro *coro = coro_of(clu);

	return coro->is_lost ? CM_E_CLU_LOST : coro_lock_prove(coro, nodeid);
}

static void coro_proof_release(struct clu *clu, uint32_t nodeid)
{
	struct coro *coro = coro_of(clu);

	if (coro->dlm)
		coro_lock_release(coro, nodeid);
}

static int coro_kill_node(struct clu *clu, uint32_t nodeid, const char *reason)
{
	struct coro *coro = coro_of(clu);

	return coro->is_lost ? CM_E_CLU_LOST : coro_cfg_kill(coro, nodeid, reason);
}

static int coro_join(struct clu_group *base, struct cm_errmsg *err)
{
	struct coro_group *group = group_of(base);
	int r = clu_sendq_create(&group->queue, base->queue_bytes);

	group->coro = coro_of(base->clu);
	if (r == 0)
		return coro_cpg_open(group, err);
	cm_err_set(err, "send queue: %s", cm_strerror(r));
	return r;
}

static bool coro_leave(struct clu_group *group)
{
	return coro_cpg_leave(group_of(group));
}

static void coro_close(struct clu_group *group)
{
	coro_cpg_close(group_of(group));
	clu_sendq_destroy(&group_of(group)->queue);
}

static uint32_t coro_addresses(const struct clu *clu, union clu_address out[CLU_ADDRESSES_MAX])
{
	memcpy(out, coro_of(clu)->address, sizeof(coro_of(clu)->address));
	return coro_of(clu)->address_count;
}

static int coro_send(struct clu_group *group, const void *buf, size_t len_bytes)
{
	struct coro *coro = coro_of(group->clu);
	uint8_t head[CLU_MSG_HEAD_BYTES];
	int r;

	if (coro->is_lost)
		return CM_E_CLU_LOST;
	clu_msg_head(head, CLU_MSG_APP);
	r = clu_sendq_push(&group_of(group)->queue, head, sizeof(head), buf, len_bytes);
	if (r)
		return r;
	/* At once: the first of a quiet time need not wait for the end of the round. */
	coro_cpg_flush(group_of(group));
	return 0;
}

static size_t coro_send_room(const struct clu_group *group)
{
	size_t room = clu_sendq_room(&group_of(group)->queue);

	return room > CLU_MSG_HEAD_BYTES ? room - CLU_MSG_HEAD_BYTES : 0;
}

static const char *coro_node_name(const struct clu *clu, uint32_t nodeid)
{
	const struct coro_node *node = coro_node(coro_of(clu), nodeid);

	return node && node->name[0] ? node->name : NULL;
}

static const struct clu_membership_ops membership_ops = {
	.group_bytes = sizeof(struct coro_group),
	.join = coro_join,
	.leave = coro_leave,
	.close = coro_close,
	.addresses = coro_addresses,
	.node_name = coro_node_name,
	.membership_fd = coro_membership_fd,
};

static const struct clu_messaging_ops messaging_ops = {
	.send = coro_send,
	.send_room = coro_send_room,
};

static const struct clu_fencing_ops fencing_ops = {
	.fencing_on = coro_fencing_on,
	.prove_dead = coro_prove_dead,
	.proof_release = coro_proof_release,
	.kill_node = coro_kill_node,
};

static const struct clu_locking_ops locking_ops = {
	.node_lock_adopted = coro_node_lock_adopted,
	.own = coro_own,
	.disown = coro_disown,
	.lock_fd = coro_lock_fd,
};

const struct clu_ops clu_corosync_ops = {
	.name = "corosync",
	.why_not = "it was opened without locks",
	.create = coro_create,
	.destroy = coro_destroy,
	.nodeid = coro_nodeid,
	.fds = coro_fds,
	.timeout_ms = coro_timeout_ms,
	.dispatch = coro_dispatch,
	.membership = &membership_ops,
	.messaging = &messaging_ops,
	.fencing = &fencing_ops,
	.locking = &locking_ops,
};
