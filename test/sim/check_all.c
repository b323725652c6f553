/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * check_all.c - the invariants, by their names in doc/internals/invariants.md, after every event.
 */
#include "test/sim/degraded.h"

#include <string.h>

#include "lib/core/cml_int.h"

static bool is_live(const struct sim_mirror *m)
{
	return m->is_used && m->nd && m->nd->is_up;
}

/* Can a leg have failed? Then others hear of it a moment later. */
static bool legs_fail(const struct sim *s)
{
	for_each_leg(leg, leg_set_all(&s->set))
		if (s->degraded->array[leg].outages)
			return true;
	return s->opts.class >= CLASS_LEGS;
}

/* ---- what the legs are like ---- */

void check_legs_stale(struct sim *s)
{
	s->legs.is_fresh = false;
}

static const struct sim_legs_view *legs_look(struct sim *s)
{
	struct sim_legs_view *v = &s->legs;

	if (!v->is_fresh) {
		v->is_fresh = true;
		v->differ = check_starts(s);
	}
	return v;
}

/* Regions that a slot on disk owns whose owner's kernel is dead. */
static uint64_t dead_slots(struct sim *s)
{
	const struct sim_truth *t = check_truth(s);
	uint64_t mask = 0;
	uint32_t i, boot;

	for (i = 0; i < DISK_SLOTS_MAX; i++) {
		const struct disk_slot *slot = &t->sb.slot[i];

		if (!t->has_sb || slot->state != DISK_SLOT_RUNNING || !slot->nodeid ||
		    slot->nodeid > s->node_count)
			continue;
		memcpy(&boot, slot->boot_id + 4, sizeof(boot));
		if (!s->node[slot->nodeid - 1].is_up || s->node[slot->nodeid - 1].boot != boot)
			mask |= t->slot[i];
	}
	return mask;
}

static bool is_whole(const struct sim_node *nd)
{
	return nd->is_up && nd->has_daemon && nd->log && cml_is_whole(nd->log);
}

/* Writes that failed on a leg, and are held: nobody has been told that they are done. */
static uint64_t held(const struct sim *s)
{
	uint64_t mask = 0;
	uint32_t i, k, r;

	for (i = 0; i < s->node_count; i++)
		for (k = 0; k < 2; k++)
			for (r = 0; r < s->region_count && is_live(&s->node[i].mirror[k]); r++)
				if (s->node[i].mirror[k].rh[r].pending)
					mask |= 1ull << r;
	return mask;
}

static bool knows(const struct sim_node *nd, uint32_t r)
{
	return !is_whole(nd) || cml_region_is_oos(nd->log, r);
}

/* A write of the log may hang for 20 s and more, and a member stays one until it has ended. */
#define MOMENT_US (40 * US_S)

/*
 * I6: of a region whose legs differ while nobody writes it, every whole member knows so; or its
 * dead writer's slot says it, or for a moment the out-of-sync bitmap on disk alone: a MERGE is on
 * its way, or a new coordinator is about to read it.
 */
static void check_known(struct sim *s, const struct sim_legs_view *v)
{
	uint64_t left = v->differ & ~s->legw_regions, slots, oos, mask;
	uint32_t i, r;

	if (left)
		left &= ~held(s);
	slots = s->opts.is_core || !left ? 0 : dead_slots(s);
	/* A core log has nothing on disk: give its members the time to find out. */
	oos = s->opts.is_core ? ~(uint64_t)0 : !left ? 0 : check_truth(s)->oos;
	if (legs_fail(s) && left && !s->opts.is_core)
		oos |= check_truth(s)->dirty;	/* marked; OOS_SET is on its way */
	for (mask = (left & ~slots) | s->unknown; mask; mask &= mask - 1) {
		r = (uint32_t)__builtin_ctzll(mask);
		for (i = 0; i < s->node_count; i++)
			if ((left & ~slots) >> r & 1 && !knows(&s->node[i], r))
				break;
		if (i == s->node_count) {
			s->unknown &= ~(1ull << r);
			continue;
		}
		if (!(s->unknown >> r & 1) || check_core_waits(s))
			s->unknown_since_us[r] = s->now_us;
		s->unknown |= 1ull << r;
		if (!(oos >> r & 1) || s->now_us > s->unknown_since_us[r] + MOMENT_US)
			sim_fail(s, "I6", "node %u takes region %u as in sync: its legs differ",
				 i + 1, r);
	}
}

/* I20: where a node may read from any leg, the legs are equal in each block that is not in use. */
static void check_balanced(struct sim *s, const struct sim_legs_view *v)
{
	const struct sim_node *nd;
	uint64_t regions;
	uint32_t b;

	for (nd = s->node; nd < s->node + s->node_count; nd++) {
		if (!nd->is_up || nd->live < 0 || nd->is_suspended)
			continue;
		regions = v->differ & sim_target_balanced(&nd->mirror[nd->live]);
		for (b = 0; regions && b < s->block_count; b++)
			if (regions >> b / SIM_PER_REGION & 1 && !s->block[b].locked_by &&
			    check_block_differs(s, b, module_readable(&nd->mirror[nd->live]) &
							      ~s->degraded->lossy))
				sim_fail(s, "I20", "node %u may read block %u from unequal legs",
					 nd->nr + 1, b);
	}
}

/* ---- kernels ---- */

/* A node whose log hangs may be busy opening it, and tell the others only then. */
static uint64_t told_within_us(const struct sim *s)
{
	return (s->opts.class == CLASS_LOG ? 60 : 20) * US_S;
}

/* I4: a region in sync for the members has no NOSYNC entry in a running kernel. */
static void check_nosync(struct sim *s, struct sim_mirror *m)
{
	uint64_t mask;
	uint32_t r, i;

	for (mask = m->rh_odd; mask; mask &= mask - 1) {
		r = (uint32_t)__builtin_ctzll(mask);
		if (m->rh[r].state != RH_NOSYNC) {
			m->nosync_since_us[r] = 0;
			continue;
		}
		/* A leg error: the others hear of it a moment later, from the node's own daemon. */
		if (!m->nosync_since_us[r] || !is_whole(m->nd))
			m->nosync_since_us[r] = s->now_us;
		if (legs_fail(s) && s->now_us < m->nosync_since_us[r] + told_within_us(s))
			continue;
		for (i = 0; i < s->node_count; i++)
			if (is_whole(&s->node[i]) && !cml_region_is_oos(s->node[i].log, r))
				sim_fail(s, "I4",
					 "region %u is in sync on node %u, NOSYNC in kernel %u",
					 r, i + 1, m->nd->nr + 1);
	}
}

/* I5. Returns the regions that this kernel recovers; @seen: others do these. */
static uint64_t check_recovery(struct sim *s, struct sim_mirror *m, uint64_t seen)
{
	uint64_t mask, mine = 0;
	uint32_t r;

	for (mask = m->rh_odd; mask; mask &= mask - 1) {
		r = (uint32_t)__builtin_ctzll(mask);
		if (m->rh[r].state == RH_RECOVERING)
			mine |= 1ull << r;
		else if (m->rh[r].state != RH_NOSYNC)
			m->rh_odd &= ~(1ull << r);
	}
	if (mine & seen)
		sim_fail(s, "I5", "region %d has two claimants", __builtin_ctzll(mine & seen));
	return mine;
}

static void check_kernels(struct sim *s)
{
	uint64_t seen = 0;
	uint32_t i, k;

	for (i = 0; i < s->node_count; i++) {
		for (k = 0; k < 2; k++) {
			struct sim_mirror *m = &s->node[i].mirror[k];

			if (!is_live(m) || !m->is_resumed)
				continue;
			check_nosync(s, m);
			seen |= check_recovery(s, m, seen);
		}
	}
}

/*
 * A copy can outlive its range if all daemons that knew the range die. Another node may then
 * propose the region again. That changes nothing before the grant, and the copier's ACK must
 * exclude the region from that.
 */
static bool says_left(const struct sim_node *nd, uint32_t r, uint32_t copier)
{
	const struct cml_claim *claim;

	if (!nd->log || !cml_region_is_oos(nd->log, r))
		return false;
	claim = cml_claim_at(nd->log, r);
	return !claim || (!claim->is_granted && claim->nodeid != copier + 1);
}

/* May this node write R while another copies it? Yes, when R has left the claim (VOID, MERGE). */
static bool has_left_claim(const struct sim_node *nd, uint32_t r, uint32_t copier)
{
	const struct sim *s = nd->s;
	uint32_t i;

	if (is_whole(nd))
		return says_left(nd, r, copier);
	/* Its daemon has died since: then what the others know counts. Some may not have heard. */
	for (i = 0; i < s->node_count; i++)
		if (is_whole(&s->node[i]) && says_left(&s->node[i], r, copier))
			return true;
	return says_left(nd, r, copier);
}

/*
 * I3: while a node copies R nobody else writes R; only if R has left the claim meanwhile, for then
 * it stays out of sync.
 */
static void check_exclusion(struct sim_mirror *m, uint32_t r, bool is_copy)
{
	struct sim *s = m->nd->s;
	uint32_t i, k;

	for (i = 0, k = s->legw_count[r]; k; i++) {
		const struct sim_legw *w = &s->legw[i];
		const struct sim_node *writer = is_copy ? &s->node[w->node] : m->nd;

		k -= w->is_used && w->block / SIM_PER_REGION == r;
		if (!w->is_used || w->block / SIM_PER_REGION != r || w->is_copy == is_copy ||
		    (w->node == m->nd->nr && w->boot == m->nd->boot) ||
		    (is_copy && w->voided_copiers >> m->nd->nr & 1) ||
		    has_left_claim(writer, r, is_copy ? m->nd->nr : w->node))
			continue;
		sim_fail(s, "I3", "region %u: node %u %s it while node %u %s it", r, m->nd->nr + 1,
			 is_copy ? "copies" : "writes", w->node + 1,
			 w->is_copy ? "copies" : "writes");
	}
	for (i = 0; i < s->node_count && !is_copy; i++)
		for (k = 0; k < 2; k++)
			if (i != m->nd->nr && is_live(&s->node[i].mirror[k]) &&
			    s->node[i].mirror[k].rh[r].is_copying && !has_left_claim(m->nd, r, i))
				sim_fail(s, "I3", "node %u writes region %u, node %u copies it",
					 m->nd->nr + 1, r, i + 1);
}

/* Its kernel has the region, or its daemon has not yet heard that the region has left its range. */
static bool may_copy(const struct sim_node *nd, uint32_t r)
{
	const struct cml_claim *claim = is_whole(nd) ? cml_claim_at(nd->log, r) : NULL;

	return (nd->live >= 0 && nd->mirror[nd->live].rh[r].state == RH_RECOVERING) ||
	       (claim && claim->is_granted && claim->nodeid == nd->nr + 1);
}

/* All daemons that know this may die before such a node begins its copy. */
uint32_t check_voided_copiers(const struct sim_mirror *m, uint32_t block)
{
	const struct sim *s = m->nd->s;
	uint32_t r = block / SIM_PER_REGION, nodes = 0;

	for (const struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++)
		if (may_copy(nd, r) && has_left_claim(m->nd, r, nd->nr))
			nodes |= 1u << nd->nr;
	return nodes;
}

/* I1 and I3, at the moment a kernel issues data. */
void check_issue(struct sim_mirror *m, uint32_t block, bool is_copy)
{
	struct sim *s = m->nd->s;
	uint32_t r = block / SIM_PER_REGION;
	const struct sim_truth *t;

	check_exclusion(m, r, is_copy);
	if (s->opts.is_core)
		return;
	t = check_truth(s);
	/* What no node could read may have called it clean: then the copy changes nothing. */
	if (is_copy && s->result->mark[MARK_pages_damaged])
		return;
	if (!(t->dirty >> r & 1))
		sim_fail(s, t->classic.kind == DISK_CLASSIC_VALID ? "I7" : "I1",
			 "node %u %s region %u, which is clean on disk", m->nd->nr + 1,
			 is_copy ? "copies" : "writes", r);
}

/* ---- replies ---- */

static uint64_t own_slot(struct sim_node *nd)
{
	const struct sim_truth *t = check_truth(nd->s);
	uint32_t i, boot;

	for (i = 0; t->has_sb && i < DISK_SLOTS_MAX; i++) {
		memcpy(&boot, t->sb.slot[i].boot_id + 4, sizeof(boot));
		if (t->sb.slot[i].state == DISK_SLOT_RUNNING &&
		    t->sb.slot[i].nodeid == nd->nr + 1 && boot == nd->boot)
			return t->slot[i];
	}
	return 0;
}

bool check_is_durable(struct sim_node *nd, const struct kabi_req *req)
{
	uint32_t i;

	for (i = 0; i < req->region_count; i++)
		if (!(own_slot(nd) >> req->region_nr[i] & 1))
			return false;
	return true;
}

/* @req NULL: nobody waits for this reply any more. */
void check_reply(struct sim_node *nd, const struct kabi_req *req, const struct kabi_reply *reply)
{
	struct sim *s = nd->s;
	uint32_t i;

	for (i = 0; i < CM_ARRAY_COUNT(nd->answered); i++)
		if (nd->answered[i] == reply->seq + 1ull)
			sim_fail(s, "I10", "node %u: seq %u is answered twice", nd->nr + 1,
				 reply->seq);
	nd->answered[nd->answered_next++ % CM_ARRAY_COUNT(nd->answered)] = reply->seq + 1ull;
	if (!req || reply->error || s->opts.is_core ||
	    (req->type != KABI_MARK_REGION && req->type != KABI_FLUSH))
		return;
	for (i = 0; i < req->region_count; i++)
		if (!(own_slot(nd) >> req->region_nr[i] & 1))
			sim_fail(s, "I1", "node %u: %s of region %llu is answered, not durable",
				 nd->nr + 1, kabi_type_name(req->type),
				 (unsigned long long)req->region_nr[i]);
}

/* ---- the replicated state ---- */

/*
 * Whose state it is: nodes that were together since the state began have one lineage. A founder
 * begins a new one, a joiner has that of the node that gave it the state. When a ring is formed
 * anew, those who stay together go on under a new one: others may have gone on without them. So
 * does what they still have to deliver of the old order, by which one of them may become whole
 * though who gave it the state is on the other side, or has gone on under the new one itself.
 */
static void lineage_rename(struct sim *s, uint32_t part, uint32_t from)
{
	uint32_t to = ++s->lineage_last, i, k, j;

	for (i = 0; i < s->node_count; i++) {
		struct sim_node *nd = &s->node[i];

		if (!(part >> i & 1))
			continue;
		if (nd->lineage == from)
			nd->lineage = to;
		for (k = 0; k < nd->q_count; k++) {
			struct sim_entry *e = nd->queue[(nd->q_head + k) % SIM_QUEUE];

			if (e->given == from)
				e->given = to;
			for (j = 0; j < s->node_count; j++)
				if (e->lineage[j] == from)
					e->lineage[j] = to;
		}
	}
}

void check_lineage_split(struct sim *s, uint32_t part)
{
	uint32_t last = s->lineage_last, i, k;

	for (i = 0; i < s->node_count; i++) {
		const struct sim_node *nd = &s->node[i];

		if (!(part >> i & 1))
			continue;
		if (nd->lineage && nd->lineage <= last)
			lineage_rename(s, part, nd->lineage);
		for (k = 0; k < nd->q_count; k++) {
			uint32_t given = nd->queue[(nd->q_head + k) % SIM_QUEUE]->given;

			if (given && given <= last)
				lineage_rename(s, part, given);
		}
	}
}

/* I11: the same deliveries give the same state. */
void check_hash(struct sim_node *nd, struct sim_entry *e)
{
	struct sim *s = nd->s;
	uint64_t hash = nd->log ? cml_hash(nd->log) : 0;
	uint32_t i;

	if (!hash) {
		nd->lineage = 0;
		return;
	}
	if (!nd->lineage)
		nd->lineage = e->given ? e->given : ++s->lineage_last;
	e->hash[nd->nr] = hash;
	e->lineage[nd->nr] = nd->lineage;
	for (i = 0; i < s->node_count; i++) {
		if (i == nd->nr || !e->hash[i] || e->lineage[i] != nd->lineage)
			continue;
		sim_mark(s, MARK_hash_compared);
		if (e->hash[i] != hash)
			sim_fail(s, "I11", "nodes %u and %u differ after the same delivery (%s)",
				 i + 1, nd->nr + 1, sim_entry_name(e));
	}
}

/* I16: nobody else alive believes that it may write the superblock and the out-of-sync bitmap. */
void check_one_owner(struct sim_node *nd)
{
	struct sim *s = nd->s;
	struct cml_status st;
	uint32_t i;

	for (i = 0; i < s->node_count; i++) {
		if (i == nd->nr || !s->node[i].is_up || !s->node[i].has_daemon || !s->node[i].log)
			continue;
		cml_status(s->node[i].log, &st);
		if (st.owns_oos)
			sim_fail(s, "I16", "nodes %u and %u own the out-of-sync bitmap", i + 1,
				 nd->nr + 1);
	}
}

/* Stale nodes of its view have had the time to drop their state. */
static bool is_agreed(const struct sim_node *nd)
{
	return is_whole(nd) && nd->lineage && nd->is_settled && !nd->q_count &&
	       nd->s->now_us >= nd->settled_at_us + 3 * US_S;
}

/* I15: nodes that serve in one view share one state: who merged with an old one has dropped it. */
static void check_one_state(struct sim *s)
{
	const struct sim_node *a, *b;

	for (a = s->node; a < s->node + s->node_count; a++)
		for (b = s->node; b < a; b++)
			if (a->lineage != b->lineage && a->ring == b->ring &&
			    a->view_nr == b->view_nr && is_agreed(a) && is_agreed(b))
				sim_fail(s, "I15",
					 "nodes %u and %u are in one view with different states",
					 b->nr + 1, a->nr + 1);
}

void check_all(struct sim *s)
{
	const struct sim_legs_view *v = legs_look(s);

	if (!s->failed)
		check_known(s, v);
	if (!s->failed)
		check_balanced(s, v);
	if (!s->failed)
		check_kernels(s);
	if (!s->failed)
		check_one_state(s);
}
