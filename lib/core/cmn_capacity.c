/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmn_capacity.c - keeps the directory of running logs within what every node can hold.
 *
 * Before protocol 5 it had 256 places. A node whose directory has overflowed could take itself for
 * the first member of a running log. While such an old node takes part, all nodes therefore use 256
 * places. A cluster that already has more logs announces protocol 5 as its minimum, so an old node
 * that arrives finds no common version and joins no log.
 *
 * The logs of a cmirrord that is down leave the directory, but their tables still run. They are
 * counted until that node has rejoined them or is fenced.
 */
#include "lib/core/cml_int.h"

#define OLD_LOGS_MAX	256U
/* Other nodes do not count a log while it is suspended, so a few places stay free. */
#define OLD_MIRRORS_MAX	(OLD_LOGS_MAX - 8U)
/* With fewer logs, no decision depends on whether an absent node is fenced. */
#define PROOF_LOGS_MIN	(OLD_LOGS_MAX / 2)

#define for_each_user(it, cmn) \
	for (struct cmn_log_user *(it) = usage_of(cmn)->user; \
	     (it) < usage_of(cmn)->user + CMN_NODES_MAX; (it)++)

static struct cmn_usage *usage_of(struct cmn *cmn)
{
	return cmn->cfg.usage ? cmn->cfg.usage : &cmn->usage;
}

/* ---- old nodes ---- */

static bool is_old(const struct cmn_peer *peer)
{
	return peer->in_view && peer->has_hello && peer->hello.proto_max < PROTOCOL_MANY_LOGS;
}

/*
 * An old node can join a log while all new cmirrords are down. It must then hear them when they
 * return, so they withdraw their bar before they send anything else.
 */
static bool is_bar_void(const struct cmn *cmn, bool came_with_logs)
{
	for (uint32_t i = 0; !came_with_logs && i < CMN_NODES_MAX; i++)
		if (is_old(&cmn->peer[i]) && cmn->peer[i].came_with_logs)
			return true;
	return false;
}

bool cmn_bars_old_nodes(struct cmn *cmn)
{
	return usage_of(cmn)->bars_old_nodes;
}

bool cmn_bar_withdraw(struct cmn *cmn)
{
	const struct cmn_peer *self = cmn_peer(cmn, cmn->cfg.nodeid);

	if (!cmn_bars_old_nodes(cmn) || !self || !is_bar_void(cmn, self->came_with_logs))
		return false;
	usage_of(cmn)->bars_old_nodes = false;
	cmn_journal(cmn, NULL, CMN_LG_ERR, "a node of an older release has activated a mirror, so "
		    "only %u mirrors can run: upgrade it", OLD_LOGS_MAX);
	return true;
}

/* All new nodes of a settled membership agree on this. */
bool cmn_is_barred(const struct cmn *cmn, const struct cmn_peer *peer)
{
	for (uint32_t i = 0; is_old(peer) && i < CMN_NODES_MAX; i++)
		if (cmn->peer[i].in_view && cmn->peer[i].has_hello &&
		    cmn->peer[i].hello.proto_min == PROTOCOL_MANY_LOGS &&
		    !is_bar_void(cmn, cmn->peer[i].came_with_logs))
			return true;
	return false;
}

static const struct cmn_peer *old_peer(const struct cmn *cmn)
{
	for (const struct cmn_peer *peer = cmn->peer; peer < cmn->peer + CMN_NODES_MAX; peer++)
		if (is_old(peer))
			return peer;
	return NULL;
}

/* An old node that is not barred, or 0. */
static uint32_t old_participant(const struct cmn *cmn)
{
	const struct cmn_peer *old = old_peer(cmn);

	return old && !cmn_is_barred(cmn, old) ? old->nodeid : 0;
}

/* ---- nodes whose tables may run without being in the directory ---- */

static bool is_awaited(struct cmn *cmn, const struct cmn_log_user *user)
{
	const struct wire_hello *hello;

	if (!user->nodeid)
		return false;
	hello = cmn_hello_of(cmn, user->nodeid);
	return !hello || hello->has_orphans;
}

static uint32_t old_awaited(struct cmn *cmn)
{
	for_each_user(user, cmn)
		if (user->is_old && is_awaited(cmn, user))
			return user->nodeid;
	return 0;
}

static struct cmn_log_user *user_find(struct cmn *cmn, uint32_t nodeid)
{
	for_each_user(user, cmn)
		if (user->nodeid == nodeid)
			return user;
	return NULL;
}

void cmn_capacity_joins(struct cmn *cmn, const struct cmn_peer *peer, const struct wire_msg *msg)
{
	struct cmn_log_user *user = user_find(cmn, peer->nodeid);

	if (!user)
		user = user_find(cmn, 0);
	if (user)
		*user = (struct cmn_log_user){ peer->nodeid, is_old(peer) };
	if (!msg->u.join.again && !msg->u.join.is_replay && !cmn_dir_find(cmn, msg->uuid))
		usage_of(cmn)->log_count++;
}

void cmn_capacity_log_ended(struct cmn *cmn)
{
	if (usage_of(cmn)->log_count)
		usage_of(cmn)->log_count--;
}

void cmn_capacity_view_ends(struct cmn *cmn)
{
	for_each_user(user, cmn)
		if (cmn->is_settled && user->nodeid && !is_awaited(cmn, user) &&
		    !cmn_runs_any_log(cmn, user->nodeid))
			user->nodeid = 0;
}

/* Forgets an absent node once it is fenced. */
static void proof_pump(struct cmn *cmn, struct cmn_log_user *user)
{
	uint32_t nodeid = user->nodeid, count = usage_of(cmn)->log_count;
	bool is_needed = count >= PROOF_LOGS_MIN && (user->is_old || count > cmn->dir_count) &&
			 cmn_can_serve(cmn) && !cmn_in_view(cmn, nodeid);
	struct cmn_proof *proof;

	proof = is_needed ? cmn_proof_ask(cmn, nodeid) : cmn_proof_find(cmn, nodeid);
	if (!proof || (!is_needed && !proof->is_for_capacity))
		return;
	if (is_needed && proof->is_proven)
		user->nodeid = 0;
	proof->is_for_capacity = is_needed && !proof->is_proven;
	if (!proof->is_for_capacity)
		cmn_proof_drop(cmn, nodeid);
	else if (!proof->is_asked)
		cmn_pump_at(cmn, proof->again_ms);
}

void cmn_capacity_pump(struct cmn *cmn)
{
	const struct cmn_peer *old = old_peer(cmn), *self = cmn_peer(cmn, cmn->cfg.nodeid);
	struct cmn_usage *usage = usage_of(cmn);
	bool awaits_any = false;

	for_each_user(user, cmn) {
		if (user->nodeid)
			proof_pump(cmn, user);
		awaits_any |= is_awaited(cmn, user);
	}
	if (!cmn->is_settled || !self || is_old(self))
		return;
	if (!awaits_any || usage->log_count < cmn->dir_count)
		usage->log_count = cmn->dir_count;
	/* A barred node has ignored our messages, and one that takes part must hear them all. */
	if (old)
		usage->bars_old_nodes = cmn_is_barred(cmn, old);
	else
		usage->bars_old_nodes =
			(old_awaited(cmn) ? cmn->dir_count : usage->log_count) > OLD_LOGS_MAX;
}

/* ---- admission ---- */

bool cmn_dir_is_full(const struct cmn *cmn)
{
	return cmn->dir_count == CML_LOGS_MAX ||
	       (cmn->dir_count >= OLD_LOGS_MAX && old_participant(cmn));
}

bool cmn_dir_admits(struct cmn *cmn, const char *uuid)
{
	return !cmn_dir_is_full(cmn) || cmn_dir_find(cmn, uuid);
}

/* A log that is suspended for a change has left the directory, and must find its place again. */
static uint32_t active_count(struct cmn *cmn)
{
	uint32_t count = usage_of(cmn)->log_count;

	for (uint32_t i = 0; i < cmn->log_end; i++)
		count += cmn->log[i] && !cml_is_whole(cmn->log[i]) &&
			 !cml_runs_unjoined(cmn->log[i]) &&
			 !cmn_dir_find(cmn, cmn->log[i]->cfg.uuid);
	return count;
}

int cmn_check_room(struct cmn *cmn, const char *uuid, struct cm_errmsg *err)
{
	uint32_t old = old_participant(cmn) ? old_participant(cmn) : old_awaited(cmn);
	uint32_t limit = old ? OLD_MIRRORS_MAX : CM_MIRRORS_MAX;

	if (cmn_find(cmn, uuid) || (cmn_dir_find(cmn, uuid) && cmn->log_count < CML_LOGS_MAX) ||
	    active_count(cmn) < limit)
		return 0;
	if (old)
		cm_err_set(err, "%u mirrors are active, the maximum while node %u runs an older "
			   "release: upgrade it, or deactivate a mirror", limit, old);
	else
		cm_err_set(err, "%u mirrors are active, the maximum for a cluster: deactivate one "
			   "on all nodes", limit);
	return -ENOSPC;
}
