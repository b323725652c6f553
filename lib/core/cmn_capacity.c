/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmn_capacity.c - keeps the directory of running logs within what every node can hold.
 *
 * Before protocol 5 it had 256 places. A node whose directory has overflowed could take itself for
 * the first member of a running log. While such an old node takes part, all nodes therefore use 256
 * places. A cluster that already has more logs announces protocol 5 as its minimum, so an old node
 * that arrives finds no common version and joins no log.
 */
#include "lib/core/cml_int.h"

#define OLD_LOGS_MAX	256U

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

bool cmn_bar_withdraw(struct cmn *cmn)
{
	const struct cmn_peer *self = cmn_peer(cmn, cmn->cfg.nodeid);

	if (!cmn_usage(cmn)->bars_old_nodes || !self || !is_bar_void(cmn, self->came_with_logs))
		return false;
	cmn_usage(cmn)->bars_old_nodes = false;
	cmn_journal(cmn, NULL, CMN_LG_ERR, "a node of an older release has activated a mirror, so "
		    "only %u mirrors can run: upgrade it, or deactivate its mirrors and "
		    "stop its cmirrord", OLD_LOGS_MAX);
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

/* A log that is suspended here has left the directory, and must find its place again. */
static uint32_t active_count(struct cmn *cmn, bool with_held)
{
	uint32_t count = cmn_usage_count(cmn, with_held);

	for (uint32_t i = 0; i < cmn->log_end; i++)
		count += cmn->log[i] && !cml_is_whole(cmn->log[i]) &&
			 !cmn_usage_has(cmn, cmn->log[i]->cfg.uuid, with_held);
	return count;
}

static bool needs_bar(struct cmn *cmn)
{
	if (cmn_usage_old_node(cmn))
		return cmn->dir_count > OLD_LOGS_MAX && !old_participant(cmn);
	return cmn_usage_count(cmn, false) > OLD_LOGS_MAX ||
	       (cmn_usage(cmn)->bars_old_nodes && active_count(cmn, true) > OLD_LOGS_MAX);
}

/* An old node hears all messages of a membership or none, so beside one the bar changes between. */
void cmn_bar_update(struct cmn *cmn, bool view_ends)
{
	const struct cmn_peer *old = old_peer(cmn), *self = cmn_peer(cmn, cmn->cfg.nodeid);

	if (cmn->is_settled && self && !is_old(self))
		cmn_usage(cmn)->bars_old_nodes = old && !view_ends ? cmn_is_barred(cmn, old) :
								     needs_bar(cmn);
}

bool cmn_dir_is_full(const struct cmn *cmn)
{
	return cmn->dir_count == CML_LOGS_MAX ||
	       (cmn->dir_count >= OLD_LOGS_MAX && old_participant(cmn));
}

bool cmn_dir_admits(struct cmn *cmn, const char *uuid)
{
	return !cmn_dir_is_full(cmn) || cmn_dir_find(cmn, uuid);
}

/* An old node is a member once its JOIN is delivered, also if its own directory is full. */
bool cmn_join_is_admitted(struct cmn *cmn, const struct cmn_peer *sender, const char *uuid)
{
	return is_old(sender) || cmn_dir_admits(cmn, uuid);
}

static uint32_t old_node(struct cmn *cmn)
{
	return old_participant(cmn) ? old_participant(cmn) : cmn_usage_old_node(cmn);
}

struct cmn_room cmn_room(struct cmn *cmn)
{
	uint32_t old = old_node(cmn);

	return (struct cmn_room){ active_count(cmn, old), old ? OLD_LOGS_MAX : CM_MIRRORS_MAX };
}

int cmn_check_room(struct cmn *cmn, const char *uuid, struct cm_errmsg *err)
{
	uint32_t old = old_node(cmn);
	uint32_t limit = old ? OLD_LOGS_MAX : CM_MIRRORS_MAX;

	/* Beside an old node, there are no spare places for logs that are suspended elsewhere. */
	if (cmn_find(cmn, uuid) || active_count(cmn, old) < limit ||
	    (cmn_usage_has(cmn, uuid, old) && cmn->log_count < CML_LOGS_MAX))
		return 0;
	if (old)
		cm_err_set(err, "%u mirrors are active, the maximum while node %u runs an older "
			   "release: upgrade it, or deactivate a mirror and wait a minute", limit,
			   old);
	else
		cm_err_set(err, "%u mirrors are active, the maximum for a cluster: deactivate one "
			   "on all nodes", limit);
	return -ENOSPC;
}
