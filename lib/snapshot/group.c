/* SPDX-License-Identifier: GPL-2.0-only */
/* What the members of a store's group agree on: who serves it, and whether it is valid. */
#include "lib/snapshot/snap_int.h"

#include <string.h>

#define for_each_member(m, snap) \
	for ((m) = (snap)->group.member; (m) < (snap)->group.member + (snap)->group.member_count; \
	     (m)++)

const struct snap_member *snap_member_find(const struct snap *snap, uint32_t nodeid)
{
	const struct snap_member *member;

	for_each_member(member, snap)
		if (member->nodeid == nodeid)
			return member;
	return NULL;
}

/* Also true of a member that has not announced itself yet. */
static bool missed_extension(const struct snap *snap, const struct snap_member *member)
{
	return member->last.store_chunks < snap->group.used_chunks;
}

/* During an extension, every member must still be able to read each exception. */
uint64_t snap_common_store_chunks(const struct snap *snap)
{
	const struct snap_member *member;
	uint64_t chunks = snap->store_chunks;

	for_each_member(member, snap)
		if (!missed_extension(snap, member) && member->last.store_chunks < chunks)
			chunks = member->last.store_chunks;
	return chunks;
}

void snap_set_role(struct snap *snap, enum snap_role role)
{
	snap->group.announce_due |= role != snap->role;
	snap->role = role;
}

void snap_set_health(struct snap *snap, enum snap_health health, enum snap_cause cause)
{
	if (health <= snap->health)
		return;
	if (snap->health == SNAP_VALID)
		snap->cause = cause;
	snap->health = health;
	snap->group.server_changed |= snap_kernel_peer(snap) != snap->group.server;
	snap->group.announce_due = true;
}

/* Two can claim the role until the membership reflects that one of them has died. */
static void find_server(struct snap *snap)
{
	const struct snap_member *member;
	uint32_t server = 0;

	for_each_member(member, snap)
		if (member->last.role == SNAP_SERVER)
			server = member->nodeid;
	snap->group.server_changed |= server != snap->group.server;
	snap->group.server = server;
}

void snap_view(struct snap *snap, uint64_t nr, const uint32_t *member, uint32_t member_count,
	       bool usable)
{
	struct snap_member next[SNAP_NODES_MAX];

	CM_ASSERT(nr && member_count <= SNAP_NODES_MAX);
	snap->group.usable = usable;
	if (nr == snap->group.view_nr)
		return;
	for (uint32_t i = 0; i < member_count; i++) {
		const struct snap_member *known = snap_member_find(snap, member[i]);

		next[i] = known ? *known : (struct snap_member){ .nodeid = member[i] };
	}
	memcpy(snap->group.member, next, member_count * sizeof(*next));
	snap->group.member_count = member_count;
	snap->group.view_nr = nr;
	snap->group.announce_due = true;
	find_server(snap);
}

static bool is_established(enum snap_role role)
{
	return role != SNAP_JOINING && role != SNAP_LEAVING;
}

int snap_message(struct snap *snap, uint32_t from, const uint8_t *buf, size_t len_bytes)
{
	const struct snap_member *member = snap_member_find(snap, from);
	struct snap_group *group = &snap->group;
	struct snap_announce got;
	int r;

	r = snap_announce_decode(buf, len_bytes, &got);
	if (r)
		return r;
	snap_set_health(snap, got.health, got.cause);
	if (!member)
		return 0;
	/* The server needs to know whether this node would do better. */
	if (snap->role == SNAP_STANDBY && got.role == SNAP_SERVER && got.store_unreadable)
		snap->metadata.has_header = false;
	group->member[member - group->member].last = got;
	find_server(snap);
	if (got.exceptions > group->exceptions) {
		group->exceptions = got.exceptions;
		group->used_chunks = got.used_chunks;
	}

	if (got.view_nr != group->view_nr)
		return 0;
	if (snap->role == SNAP_JOINING && is_established(got.role))
		snap_set_role(snap, SNAP_STANDBY);
	if (got.mark_written)
		snap_set_health(snap, SNAP_INVALID, got.cause);
	return 0;
}

bool snap_announce_next(struct snap *snap, struct snap_effect *effect)
{
	struct snap_group *group = &snap->group;

	if (!group->announce_due || !group->view_nr)
		return false;
	group->announce_due = false;
	snap_announce_encode(group->message, &(struct snap_announce){
		.role = snap->role,
		.health = snap->health,
		.cause = snap->cause,
		.store_unreadable = snap_store_unreadable(snap),
		.store_failed = snap_store_failed(snap),
		.fails_reads = snap->outage.fails_reads,
		.is_full = snap_is_full(snap),
		.mark_written = !snap->mark.is_writing && snap->mark.view_nr == group->view_nr,
		.view_nr = group->view_nr,
		.store_chunks = snap->store_chunks,
		.exceptions = group->exceptions,
		.used_chunks = group->used_chunks,
		.secrets = snap->config.secrets,
	});
	effect->type = SNAP_FX_MULTICAST;
	effect->buf = group->message;
	effect->len_bytes = sizeof(group->message);
	return true;
}

/* Has every member announced itself in this membership, with @health or worse? */
static bool all_announced(const struct snap *snap, enum snap_health health)
{
	const struct snap_member *member;

	for_each_member(member, snap)
		if (member->last.view_nr != snap->group.view_nr || member->last.health < health)
			return false;
	return snap->group.usable;
}

static bool can_read(const struct snap *snap, const struct snap_member *member)
{
	return !member->last.store_unreadable && !missed_extension(snap, member);
}

bool snap_has_able_standby(const struct snap *snap)
{
	const struct snap_member *member;

	for_each_member(member, snap)
		if (member->nodeid != snap->config.nodeid && can_read(snap, member) &&
		    (member->last.role == SNAP_STANDBY || member->last.role == SNAP_CANDIDATE))
			return true;
	return false;
}

bool snap_election_next(struct snap *snap, struct snap_effect *effect)
{
	const struct snap_member *member, *best = NULL;

	if (snap->role != SNAP_STANDBY || !all_announced(snap, SNAP_VALID))
		return false;
	for_each_member(member, snap) {
		if (member->last.role == SNAP_SERVER || member->last.role == SNAP_CANDIDATE)
			return false;
		/* One that is joining becomes a standby when it hears from us. */
		if (member->last.role != SNAP_LEAVING &&
		    (!best || can_read(snap, member) > can_read(snap, best)))
			best = member;
	}
	if (!best || best->nodeid != snap->config.nodeid)
		return false;
	snap_set_role(snap, SNAP_CANDIDATE);
	effect->type = SNAP_FX_LOCK;
	return true;
}

static bool decides_validity(const struct snap *snap)
{
	return snap->role == SNAP_SERVER || snap_is_successor(snap);
}

static bool needs_mark(const struct snap *snap)
{
	return decides_validity(snap) && snap->health == SNAP_FAILED &&
	       (snap_store_unreadable(snap) || snap->metadata.header == SNAP_HEADER_UNKNOWN);
}

bool snap_mark_next(struct snap *snap, struct snap_effect *effect)
{
	struct snap_mark *mark = &snap->mark;

	if (snap->role == SNAP_JOINING && !mark->is_reading && all_announced(snap, SNAP_VALID)) {
		mark->is_reading = true;
		effect->type = SNAP_FX_READ_MARK;
		return true;
	}
	if (decides_validity(snap) && snap->metadata.is_hung)
		snap_set_health(snap, SNAP_FAILED, SNAP_CAUSE_STORE_HUNG);
	if (needs_mark(snap) && !mark->is_writing && mark->view_nr != snap->group.view_nr &&
	    all_announced(snap, SNAP_FAILED)) {
		mark->is_writing = true;
		mark->view_nr = snap->group.view_nr;
		effect->type = SNAP_FX_WRITE_MARK;
		return true;
	}
	return false;
}

void snap_mark_read(struct snap *snap, bool is_marked)
{
	snap->mark.is_reading = false;
	/* Not yet INVALID: the mark's writer may have died before every member knew. */
	if (is_marked)
		snap_set_health(snap, SNAP_FAILED, SNAP_CAUSE_MARKED);
	if (snap->role == SNAP_JOINING)
		snap_set_role(snap, SNAP_STANDBY);
}

void snap_mark_written(struct snap *snap)
{
	snap->mark.is_writing = false;
	snap->group.announce_due = true;
}
