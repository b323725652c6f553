/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmn_view.c - views, who is who in them (HELLO), and the directory of running logs.
 *
 * In every view each node first sends HELLO, then one JOIN(again) per log it is a member of. The
 * view is settled when all of that has been delivered from every member: then each node, also one
 * that came only now, knows who runs which log. Only then may anybody found or join a membership,
 * and only then is anything but hot marks answered.
 */
#include "lib/core/cml_int.h"

#include <string.h>

#include "base/release.h"

/* ---- peers ---- */

struct cmn_peer *cmn_peer(struct cmn *cmn, uint32_t nodeid)
{
	uint32_t i;

	for (i = 0; i < CMN_NODES_MAX; i++)
		if (cmn->peer[i].is_used && cmn->peer[i].nodeid == nodeid)
			return &cmn->peer[i];
	return NULL;
}

bool cmn_in_view(const struct cmn *cmn, uint32_t nodeid)
{
	uint32_t i;

	for (i = 0; i < CMN_NODES_MAX; i++)
		if (cmn->peer[i].is_used && cmn->peer[i].nodeid == nodeid)
			return cmn->peer[i].in_view;
	return false;
}

/* The numbers alone do not tell: both sides of a partition may count alike. */
bool cmn_is_of_us(const struct cmn *cmn, const struct cmn_peer *peer)
{
	if (peer->nodeid == cmn->cfg.nodeid)
		return true;
	return peer->is_ours && peer->hello.prev_view == cmn->prev_view;
}

bool cmn_can_serve(const struct cmn *cmn)
{
	return cmn->usable && cmn->is_settled && !cmn->is_self_fenced;
}

static struct cmn_peer *peer_get(struct cmn *cmn, uint32_t nodeid)
{
	struct cmn_peer *peer = cmn_peer(cmn, nodeid);
	uint32_t i;

	if (peer)
		return peer;
	for (i = 0; i < CMN_NODES_MAX; i++)
		if (!cmn->peer[i].is_used)
			break;
	if (i == CMN_NODES_MAX) /* forget one that is away */
		for (i = 0; i < CMN_NODES_MAX && cmn->peer[i].in_view; i++)
			;
	if (i == CMN_NODES_MAX)
		return NULL;
	peer = &cmn->peer[i];
	memset(peer, 0, sizeof(*peer));
	peer->is_used = true;
	peer->nodeid = nodeid;
	return peer;
}

/* ---- the directory ---- */

struct cmn_dir *cmn_dir_find(struct cmn *cmn, const char *uuid)
{
	uint32_t i;

	for (i = cmn_index_first(&cmn->dir_index, uuid); i != CMN_INDEX_END;
	     i = cmn_index_next(&cmn->dir_index, i))
		if (!strcmp(cmn->dir[i].uuid, uuid))
			return &cmn->dir[i];
	return NULL;
}

bool cmn_dir_admits(struct cmn *cmn, const char *uuid)
{
	return cmn->dir_count < CML_LOGS_MAX || cmn_dir_find(cmn, uuid);
}

bool cmn_dir_has_state(const struct cmn_dir *dir, uint32_t but_nodeid)
{
	uint32_t i;

	for (i = 0; i < dir->node_count; i++)
		if (dir->has_state[i] && dir->node[i] != but_nodeid)
			return true;
	return false;
}

static bool dir_has(const struct cmn_dir *dir, uint32_t nodeid)
{
	uint32_t i;

	for (i = 0; i < dir->node_count; i++)
		if (dir->node[i] == nodeid)
			return true;
	return false;
}

/* Returns whether the node is the first of this log. */
static bool dir_add(struct cmn *cmn, const char *uuid, uint32_t nodeid)
{
	struct cmn_dir *dir = cmn_dir_find(cmn, uuid);
	uint32_t i;

	for (i = cmn->dir_count == cmn->dir_end ? cmn->dir_end : 0; !dir && i < CML_LOGS_MAX; i++) {
		if (cmn->dir[i].is_used)
			continue;
		dir = &cmn->dir[i];
		memset(dir, 0, sizeof(*dir));
		dir->is_used = true;
		memcpy(dir->uuid, uuid, sizeof(dir->uuid));
		cmn_index_add(&cmn->dir_index, uuid, i);
		cmn->dir_count++;
		cmn->dir_end += i == cmn->dir_end;
	}
	if (!dir || dir_has(dir, nodeid) || dir->node_count == CMN_NODES_MAX)
		return false;
	dir->has_state[dir->node_count] = false;
	dir->node[dir->node_count++] = nodeid;
	return dir->node_count == 1;
}

bool cmn_runs_log(struct cmn *cmn, const char *uuid, uint32_t nodeid)
{
	const struct cmn_dir *dir = cmn_dir_find(cmn, uuid);

	return dir && dir_has(dir, nodeid);
}

bool cmn_is_log_run(struct cmn *cmn, const char *uuid)
{
	const struct cmn_dir *dir = cmn_dir_find(cmn, uuid);

	return dir && cmn_dir_has_state(dir, 0);
}

static void dir_del(struct cmn *cmn, struct cmn_dir *dir, uint32_t nodeid)
{
	uint32_t i;

	for (i = 0; i < dir->node_count && dir->node[i] != nodeid; i++)
		;
	if (i == dir->node_count)
		return;
	memmove(&dir->node[i], &dir->node[i + 1], (dir->node_count - i - 1) * sizeof(dir->node[0]));
	memmove(&dir->has_state[i], &dir->has_state[i + 1],
		(dir->node_count - i - 1) * sizeof(dir->has_state[0]));
	if (--dir->node_count)
		return;
	if (cmn->dir_count == CML_LOGS_MAX)
		cmn_pump_at(cmn, cmn->now_ms); /* another log may be waiting for the place */
	cmn->dir_count--;
	dir->is_used = false;
	cmn_index_del(&cmn->dir_index, dir->uuid, (uint32_t)(dir - cmn->dir));
}

static void dir_state_set(struct cmn *cmn, const char *uuid, uint32_t nodeid, bool has_state)
{
	struct cmn_dir *dir = cmn_dir_find(cmn, uuid);
	uint32_t i;

	for (i = 0; dir && i < dir->node_count; i++)
		if (dir->node[i] == nodeid)
			dir->has_state[i] = has_state;
}

/* A node (this incarnation of its daemon) is out: from every log, and from the directory. */
static void node_gone(struct cmn *cmn, uint32_t nodeid)
{
	uint32_t i;

	for (i = 0; i < cmn->log_end; i++)
		if (cmn->log[i])
			cml_node_gone(cmn->log[i], nodeid);
	for (i = 0; i < cmn->dir_end; i++)
		if (cmn->dir[i].is_used)
			dir_del(cmn, &cmn->dir[i], nodeid);
}

/* A node that has left may start a core log, and write to it, unheard by this one. */
static void core_syncs_forget(struct cmn *cmn)
{
	for (uint32_t i = 0; i < cmn->log_end; i++)
		if (cmn->log[i] && cmn->log[i]->cfg.is_core)
			cml_sync_said_over(cmn->log[i]);
}

/* Another node runs the log. The leg states with which this node left a core log may be wrong. */
static void past_forget(struct cml *log)
{
	cml_sync_said_over(log);
	if (log->cfg.is_core && !cml_is_whole(log))
		log->legs.has_run = false;
}

static bool runs_any_log(const struct cmn *cmn, uint32_t nodeid)
{
	for (uint32_t i = 0; i < cmn->dir_end; i++)
		if (cmn->dir[i].is_used && dir_has(&cmn->dir[i], nodeid))
			return true;
	return false;
}

/* ---- views ---- */

static bool view_has(const struct cmn_event *ev, uint32_t nodeid)
{
	uint32_t i;

	for (i = 0; i < ev->view.member_count; i++)
		if (ev->view.member[i] == nodeid)
			return true;
	return false;
}

/*
 * Kernels of this node run logs that it has not joined: those the host knows of, and those whose
 * CTR was replayed and whose JOIN has not been delivered. Between the two no HELLO may say that
 * nothing runs.
 */
static bool has_orphans(const struct cmn *cmn)
{
	uint32_t i;

	if (cmn->orphan_count)
		return true;
	for (i = 0; i < cmn->log_end; i++)
		if (cmn->log[i] && cml_runs_unjoined(cmn->log[i]))
			return true;
	return false;
}

static void hello_send(struct cmn *cmn)
{
	struct wire_msg msg = { .type = WIRE_HELLO };
	struct wire_hello *hello = &msg.u.hello;
	uint32_t i;

	hello->proto_min = WIRE_VERSION_MIN;
	hello->proto_max = WIRE_VERSION;
	memcpy(hello->boot_id, cmn->cfg.boot_id, 16);
	memcpy(hello->machine_id, cmn->cfg.machine_id, 16);
	hello->client = cmn->cfg.client;
	hello->fencing = cmn->cfg.fencing;
	hello->has_node_lock = cmn->has_node_lock;
	hello->prev_view = cmn->prev_view;
	hello->lost_quorum = cmn->lost_quorum;
	hello->has_orphans = has_orphans(cmn);
	for (i = 0; i < cmn->log_end; i++)
		if (cmn->log[i] && cml_joins_again(cmn->log[i]))
			hello->log_count++;
	cmn->hello_has_lock = cmn->has_node_lock;
	cmn->hello_has_orphans = hello->has_orphans;
	cmn->hello_sent = cmn_send(cmn, NULL, &msg);
}

static void again_send(struct cmn *cmn, struct cml *log)
{
	struct wire_msg msg = { .type = WIRE_JOIN };
	struct wire_join *join = &msg.u.join;

	join->again = true;
	join->is_core = log->cfg.is_core;
	join->region_count = log->region_count;
	join->region_size_sect = log->cfg.ctr.region_size_sect;
	join->gen = log->cfg.ctr.gen;
	join->legs_hash = log->cfg.ctr.legs_hash;
	join->has_state = cml_is_whole(log);
	join->is_replay = !join->has_state && cml_is_replayed(log);
	join->client = cml_client(log);
	cmn_send(cmn, log, &msg);
}

static void view_new(struct cmn *cmn, const struct cmn_event *ev)
{
	uint32_t i;
	struct cmn_peer *peer;

	cmn_usage_view_ends(cmn);
	cmn->view_nr = ev->view.nr;
	cmn->view_since_ms = cmn->now_ms;
	cmn->is_settled = false;
	domains_view_changed(cmn);
	for (i = 0; i < CMN_NODES_MAX; i++) {
		peer = &cmn->peer[i];
		if (!peer->is_used || !peer->in_view || view_has(ev, peer->nodeid))
			continue;
		peer->in_view = peer->is_ours = false;
		peer->left_with_logs = runs_any_log(cmn, peer->nodeid);
		node_gone(cmn, peer->nodeid);
		core_syncs_forget(cmn);
	}
	for (i = 0; i < ev->view.member_count; i++) {
		peer = peer_get(cmn, ev->view.member[i]);
		if (!peer) {
			cmn_journal(cmn, NULL, CMN_LG_ERR, "more than %u nodes: node %u is ignored",
				    CMN_NODES_MAX, ev->view.member[i]);
			continue;
		}
		peer->in_view = true;
		peer->has_hello = false;
		peer->joins_left = 0;
	}
	proxy_view_changed(cmn, ev);
	/* Rebuilt from this view's JOINs: its order is then the same for two sides that met. */
	memset(cmn->dir, 0, cmn->dir_end * sizeof(cmn->dir[0]));
	cmn->dir_count = cmn->dir_end = 0;
	memset(&cmn->dir_index, 0, sizeof(cmn->dir_index));
	for (i = 0; i < cmn->log_end; i++)
		if (cmn->log[i])
			cml_view_changed(cmn->log[i]);
	hello_send(cmn);
	for (i = 0; i < cmn->log_end; i++)
		if (cmn->log[i] && cml_joins_again(cmn->log[i]))
			again_send(cmn, cmn->log[i]);
}

void cmn_view(struct cmn *cmn, const struct cmn_event *ev)
{
	bool is_new = ev->view.nr != cmn->view_nr;

	cmn->usable = ev->view.usable;
	if (ev->view.quorate && !cmn->quorate)
		cmn->quorate_since_ms = cmn->now_ms;
	cmn->quorate = ev->view.quorate;
	cmn->has_node_lock = ev->view.has_node_lock;
	if (!cmn->quorate)
		cmn->lost_quorum = true;
	if (is_new)
		view_new(cmn, ev);
	else
		cmn_hello_update(cmn);
}

void cmn_hello_update(struct cmn *cmn)
{
	if (cmn->view_nr && (cmn->has_node_lock != cmn->hello_has_lock ||
			     has_orphans(cmn) != cmn->hello_has_orphans))
		hello_send(cmn);
}

/* A further HELLO changes nothing, and one serves all logs. */
bool cmn_barrier(struct cmn *cmn, uint64_t seq)
{
	if (cmn->hello_delivered < seq && cmn->hello_delivered == cmn->hello_sent)
		hello_send(cmn);
	return cmn->hello_delivered >= seq;
}

/* ---- HELLO ---- */

static bool speaks(const struct wire_hello *hello)
{
	return hello->proto_min <= WIRE_VERSION && hello->proto_max >= WIRE_VERSION_MIN;
}

/* Returns 0, or CM_E_CLU_VERSION with @err. */
static int protocol_check(const struct cmn *cmn, const struct cmn_peer *peer, struct cm_errmsg *err)
{
	if (speaks(&peer->hello))
		return 0;
	if (peer->hello.proto_max < WIRE_VERSION_MIN)
		cm_err_set(err, "node %u runs a release before " CM_OLDEST_RELEASE ": upgrade it, "
			   "or stop its cmirrord", peer->nodeid);
	else
		cm_err_set(err, "node %u runs a later release, which needs protocol %u: upgrade "
			   "node %u", peer->nodeid, peer->hello.proto_min, cmn->cfg.nodeid);
	return CM_E_CLU_VERSION;
}

bool cmn_is_understood(struct cmn *cmn, uint32_t nodeid)
{
	const struct cmn_peer *peer = cmn_peer(cmn, nodeid);

	return !peer || !peer->hello.proto_max || speaks(&peer->hello);
}

const struct wire_hello *cmn_hello_of(struct cmn *cmn, uint32_t nodeid)
{
	const struct cmn_peer *peer = cmn_peer(cmn, nodeid);

	return peer && peer->in_view && peer->has_hello ? &peer->hello : NULL;
}

const struct wire_hello *cmn_last_hello_of(struct cmn *cmn, uint32_t nodeid)
{
	const struct cmn_peer *peer = cmn_peer(cmn, nodeid);

	return peer && (peer->in_view || peer->left_with_logs) ? &peer->hello : NULL;
}

/*
 * The peer was elsewhere: a daemon that has just started (prev_view 0), or the other side of a
 * partition. What it was a member of before, it is no longer; what it announces now is looked at
 * afresh.
 */
static void stranger(struct cmn *cmn, const struct wire_msg *msg)
{
	if (msg->sender == cmn->cfg.nodeid)
		return;
	node_gone(cmn, msg->sender);
}

void cmn_hello_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	struct cmn_peer *peer = cmn_peer(cmn, msg->sender);
	struct cm_errmsg err;
	bool is_first;

	if (msg->view != cmn->view_nr || !peer || !peer->in_view)
		return; /* of a view that is over */
	if (msg->sender == cmn->cfg.nodeid)
		cmn->hello_delivered = msg->seq;
	is_first = !peer->has_hello;
	if (is_first && !(peer->is_ours && msg->u.hello.prev_view == cmn->prev_view))
		stranger(cmn, msg); /* while peer->hello is still that of its former life */
	peer->hello = msg->u.hello;
	peer->has_hello = true;
	if (is_first)
		peer->joins_left = speaks(&msg->u.hello) ? msg->u.hello.log_count : 0;
	if (protocol_check(cmn, peer, &err))
		cmn_journal(cmn, NULL, CMN_LG_ERR, "%s", err.text);
	cmn_settle_check(cmn);
}

void cmn_settle_check(struct cmn *cmn)
{
	uint32_t i;

	if (cmn->is_settled)
		return;
	for (i = 0; i < CMN_NODES_MAX; i++) {
		struct cmn_peer *peer = &cmn->peer[i];

		if (peer->is_used && peer->in_view && (!peer->has_hello || peer->joins_left))
			return;
	}
	cmn->is_settled = true;
	domains_view_settled(cmn);
	proxy_view_settled(cmn);
	for (i = 0; i < cmn->log_end; i++)
		if (cmn->log[i])
			cml_settled(cmn->log[i]);
	if (cmn->quorate)
		cmn->lost_quorum = false;
	/*
	 * Only now: two halves that meet in a view that is over before it settles are strangers in
	 * the next one too.
	 */
	cmn->prev_view = cmn->view_nr;
	for (i = 0; i < CMN_NODES_MAX; i++)
		cmn->peer[i].is_ours = cmn->peer[i].is_used && cmn->peer[i].in_view;
}

/* ---- JOIN, LEAVE ---- */

void cmn_join_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	struct cmn_peer *peer = cmn_peer(cmn, msg->sender);
	struct cml *log = cmn_find(cmn, msg->uuid);
	bool is_first;

	if (!peer || !peer->in_view)
		return;
	if (msg->u.join.again) {
		if (msg->view != cmn->view_nr || !peer->joins_left)
			return;
		cmn_usage_join(cmn, msg->sender, msg->uuid);
		dir_add(cmn, msg->uuid, msg->sender);
		if (msg->u.join.has_state)
			dir_state_set(cmn, msg->uuid, msg->sender, true);
		if (log && msg->u.join.has_state && msg->sender != cmn->cfg.nodeid)
			past_forget(log);
		if (log)
			cml_again_deliver(log, msg);
		peer->joins_left--;
		cmn_settle_check(cmn);
		return;
	}
	if (msg->view != cmn->view_nr)
		return; /* sent before its sender knew this view: it sends again */
	if (!cmn_dir_admits(cmn, msg->uuid)) {
		if (log && msg->sender == cmn->cfg.nodeid)
			log->join_sent = false;
		return;
	}
	cmn_usage_join(cmn, msg->sender, msg->uuid);
	is_first = dir_add(cmn, msg->uuid, msg->sender);
	if (log)
		cml_join_deliver(log, msg, is_first);
}

void cmn_leave_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	struct cmn_dir *dir = cmn_dir_find(cmn, msg->uuid);
	struct cml *log = cmn_find(cmn, msg->uuid);

	if (dir)
		dir_del(cmn, dir, msg->sender);
	cmn_usage_leave(cmn, msg->sender, msg->uuid);
	if (log && msg->sender != cmn->cfg.nodeid)
		cml_founder_check(log);
}

/* A member of a log has its state now: by its own SLOT (the founder), or by STATE_DONE. */
void cmn_whole_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	struct cml *log;

	if (msg->type == WIRE_SLOT && msg->u.slot.nodeid == msg->sender) {
		/* It may come before the JOIN of this view, which knew nothing of it. */
		dir_add(cmn, msg->uuid, msg->sender);
		dir_state_set(cmn, msg->uuid, msg->sender, true);
	} else if (msg->type == WIRE_STATE_DONE && msg->view == cmn->view_nr) {
		dir_state_set(cmn, msg->uuid, msg->u.state_done.nodeid, true);
	} else {
		return;
	}
	log = cmn_find(cmn, msg->uuid);
	if (!log)
		return;
	if (msg->type == WIRE_STATE_DONE)
		cml_sync_said_over(log);
	else if (msg->sender != cmn->cfg.nodeid)
		past_forget(log);
	cml_founder_check(log); /* two may have begun to found, on two sides */
}

/* ---- may anybody activate here? ---- */

int cmn_check(const struct cmn *cmn, struct cm_errmsg *err)
{
	uint32_t i;

	if (!cmn->quorate) {
		cm_err_set(err, "the cluster has no quorum as seen from node %u; start more nodes",
			   cmn->cfg.nodeid);
		return CM_E_CLU_NO_QUORUM;
	}
	for (i = 0; i < CMN_NODES_MAX; i++) {
		const struct cmn_peer *peer = &cmn->peer[i];

		if (!peer->is_used || !peer->in_view || !peer->has_hello)
			continue;
		if (protocol_check(cmn, peer, err))
			return CM_E_CLU_VERSION;
		if (peer->hello.fencing != cmn->cfg.fencing) {
			cm_err_set(err,
				   "node %u and node %u differ in allow_no_fencing; make it the "
				   "same on both",
				   peer->nodeid, cmn->cfg.nodeid);
			return CM_E_CLU_NO_FENCING;
		}
	}
	if (!cmn->has_node_lock) {
		cm_err_set(err,
			   "node %u is waiting for its own node lock (its previous instance is "
			   "being recovered, or the DLM waits for fencing)",
			   cmn->cfg.nodeid);
		return -EAGAIN;
	}
	if (!cmn_can_serve(cmn)) {
		cm_err_set(err, "the cluster membership is settling on node %u; try again",
			   cmn->cfg.nodeid);
		return -EAGAIN;
	}
	return 0;
}
