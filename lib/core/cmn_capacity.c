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

#define OLD_LOGS_MAX 256U

static bool is_old(const struct cmn_peer *peer)
{
	return peer->in_view && peer->has_hello && peer->hello.proto_max < PROTOCOL_MANY_LOGS;
}

/* All new nodes of a settled membership agree on this. */
bool cmn_is_barred(const struct cmn *cmn, const struct cmn_peer *peer)
{
	for (uint32_t i = 0; is_old(peer) && i < CMN_NODES_MAX; i++)
		if (cmn->peer[i].in_view && cmn->peer[i].has_hello &&
		    cmn->peer[i].hello.proto_min == PROTOCOL_MANY_LOGS)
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

/*
 * A barred node ignores our messages, so one that takes part is never barred. One that is barred
 * stays so, because the logs of a restarting cmirrord only seem to be gone.
 */
void cmn_capacity_view_ends(struct cmn *cmn)
{
	const struct cmn_peer *old = old_peer(cmn), *self = cmn_peer(cmn, cmn->cfg.nodeid);

	if (cmn->is_settled && self && !is_old(self))
		cmn->bars_old_nodes = old ? cmn_is_barred(cmn, old) : cmn->dir_count > OLD_LOGS_MAX;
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

/* A log that is suspended for a change has left the directory, and must find its place again. */
static uint32_t active_count(struct cmn *cmn)
{
	uint32_t count = cmn->dir_count;

	for (uint32_t i = 0; i < cmn->log_end; i++)
		count += cmn->log[i] && !cml_is_whole(cmn->log[i]) &&
			 !cmn_dir_find(cmn, cmn->log[i]->cfg.uuid);
	return count;
}

int cmn_check_room(struct cmn *cmn, const char *uuid, struct cm_errmsg *err)
{
	uint32_t old = old_participant(cmn), limit = old ? OLD_LOGS_MAX : CM_MIRRORS_MAX;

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
