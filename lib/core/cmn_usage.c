/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmn_usage.c - which logs have tables in the cluster. Those of a cmirrord that is down leave the
 * directory, but keep their places here until that node has rejoined them or is fenced. New
 * mirrors are refused by this count, so the directory never overflows.
 */
#include <errno.h>
#include <string.h>

#include "lib/core/cml_int.h"

/* With fewer logs, no decision depends on an absent node. */
#define MANY_LOGS	128U

static struct cmn_usage *cmn_usage(struct cmn *cmn)
{
	return cmn->cfg.usage ? cmn->cfg.usage : &cmn->usage;
}

/* ---- places ---- */

static struct cmn_place *place_find(struct cmn_usage *usage, uint64_t uuid_hash)
{
	for (uint32_t i = 0; i < usage->place_count; i++)
		if (usage->place[i].uuid_hash == uuid_hash)
			return &usage->place[i];
	return NULL;
}

static bool is_used(const struct cmn_place *place)
{
	static const uint8_t none[sizeof(place->users)];

	return memcmp(place->users, none, sizeof(none)) != 0;
}

static void place_take(struct cmn_usage *usage, const char *uuid, uint32_t user)
{
	struct cmn_place *place = place_find(usage, disk_uuid_hash(uuid));

	if (!place && usage->place_count < CML_LOGS_MAX)
		*(place = &usage->place[usage->place_count++]) = (struct cmn_place){ 0 };
	for (uint32_t i = 0; !place && i < usage->place_count; i++)
		if (!is_used(&usage->place[i]))
			place = &usage->place[i];
	if (!place)
		return;
	place->uuid_hash = disk_uuid_hash(uuid);
	place->users[user / 8] |= (uint8_t)(1U << user % 8);
}

static void place_leave(struct cmn_place *place, uint32_t user)
{
	place->users[user / 8] &= (uint8_t)~(1U << user % 8);
}

static void places_free(struct cmn_usage *usage)
{
	for (uint32_t i = usage->place_count; i--;)
		if (!is_used(&usage->place[i]))
			usage->place[i] = usage->place[--usage->place_count];
}

static bool has_users(struct cmn *cmn, const char *uuid)
{
	const struct cmn_place *place = place_find(cmn_usage(cmn), disk_uuid_hash(uuid));

	return place && is_used(place);
}

/* A log that is suspended here has left the directory, and must find its place again. */
struct cmn_room cmn_room(struct cmn *cmn)
{
	const struct cmn_usage *usage = cmn_usage(cmn);
	struct cmn_room room = { .limit = CM_MIRRORS_MAX };

	for (uint32_t i = 0; i < usage->place_count; i++)
		room.used += is_used(&usage->place[i]);
	for (uint32_t i = 0; i < cmn->log_end; i++)
		room.used += cmn->log[i] && !cml_is_whole(cmn->log[i]) &&
			     !has_users(cmn, cmn->log[i]->cfg.uuid);
	return room;
}

int cmn_check_room(struct cmn *cmn, const char *uuid, struct cm_errmsg *err)
{
	if (cmn_find(cmn, uuid) || cmn_room(cmn).used < CM_MIRRORS_MAX ||
	    (has_users(cmn, uuid) && cmn->log_count < CML_LOGS_MAX))
		return 0;
	cm_err_set(err, "%u mirrors are active, the maximum for a cluster: deactivate one on all "
		   "nodes", CM_MIRRORS_MAX);
	return -ENOSPC;
}

/* ---- nodes ---- */

/* CMN_NODES_MAX if there is none. */
static uint32_t user_find(const struct cmn_usage *usage, uint32_t nodeid)
{
	uint32_t user = 0;

	while (user < CMN_NODES_MAX && usage->user[user].nodeid != nodeid)
		user++;
	return user;
}

static bool has_place(const struct cmn_usage *usage, uint32_t user)
{
	for (uint32_t i = 0; i < usage->place_count; i++)
		if (usage->place[i].users[user / 8] & 1U << user % 8)
			return true;
	return false;
}

void cmn_usage_join(struct cmn *cmn, uint32_t nodeid, const char *uuid)
{
	struct cmn_usage *usage = cmn_usage(cmn);
	uint32_t user = user_find(usage, nodeid);

	if (user == CMN_NODES_MAX)
		user = user_find(usage, 0);
	if (user == CMN_NODES_MAX)
		return;
	usage->user[user].nodeid = nodeid;
	place_take(usage, uuid, user);
}

void cmn_usage_leave(struct cmn *cmn, uint32_t nodeid, const char *uuid)
{
	struct cmn_usage *usage = cmn_usage(cmn);
	struct cmn_place *place = place_find(usage, disk_uuid_hash(uuid));
	uint32_t user = user_find(usage, nodeid);

	if (place && user < CMN_NODES_MAX)
		place_leave(place, user);
}

void cmn_usage_view_ends(struct cmn *cmn)
{
	for (uint32_t user = 0; user < CMN_NODES_MAX; user++)
		cmn_usage(cmn)->user[user].is_confirmed = false;
}

/* From now on, the directory has all logs of that node. */
static void user_confirm(struct cmn *cmn, uint32_t user)
{
	struct cmn_usage *usage = cmn_usage(cmn);
	uint32_t nodeid = usage->user[user].nodeid;

	for (uint32_t i = 0; i < usage->place_count; i++)
		place_leave(&usage->place[i], user);
	for (uint32_t i = 0; i < cmn->dir_end; i++)
		if (cmn->dir[i].is_used && cmn_runs_log(cmn, cmn->dir[i].uuid, nodeid))
			place_take(usage, cmn->dir[i].uuid, user);
	if (cmn_in_view(cmn, nodeid))
		usage->user[user].is_confirmed = true;
	else
		usage->user[user].nodeid = 0;
}

static bool needs_proof(struct cmn *cmn, uint32_t user)
{
	const struct cmn_usage *usage = cmn_usage(cmn);

	return usage->place_count >= MANY_LOGS && cmn_can_serve(cmn) &&
	       !cmn_in_view(cmn, usage->user[user].nodeid) && has_place(usage, user);
}

/* Returns whether the node is now known to be fenced. */
static bool proof_pump(struct cmn *cmn, uint32_t nodeid, bool is_needed)
{
	struct cmn_proof *proof = (is_needed ? cmn_proof_ask : cmn_proof_find)(cmn, nodeid);
	bool is_fenced = proof && is_needed && proof->is_proven;

	if (!proof || (!is_needed && !proof->is_for_usage))
		return false;
	proof->is_for_usage = is_needed && !is_fenced;
	if (!proof->is_for_usage)
		cmn_proof_drop(cmn, nodeid);
	else if (!proof->is_asked)
		cmn_pump_at(cmn, proof->again_ms);
	return is_fenced;
}

void cmn_usage_pump(struct cmn *cmn)
{
	const struct cmn_usage *usage = cmn_usage(cmn);

	for (uint32_t user = 0; user < CMN_NODES_MAX; user++) {
		uint32_t nodeid = usage->user[user].nodeid;
		const struct wire_hello *hello;

		if (!nodeid || usage->user[user].is_confirmed)
			continue;
		hello = cmn_hello_of(cmn, nodeid);
		if (proof_pump(cmn, nodeid, needs_proof(cmn, user)) ||
		    (cmn->is_settled && hello && !hello->has_orphans))
			user_confirm(cmn, user);
	}
	places_free(cmn_usage(cmn));
}
