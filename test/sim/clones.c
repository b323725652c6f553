/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * clones.c - clones of an array's LUN, and clvmd's choice between them and the original.
 *
 * This models the facts that lun_choice.c and lun_peers.c gather, and runs the real rule on them.
 * A clone carries no I/O: to accept one is already a failure.
 */
#include "test/sim/degraded.h"

#include "lib/device/lun_rules.h"

static bool is_bound(const struct sim_node *nd, const struct clone *clone)
{
	return nd->is_up && clone->bound_boot[nd->nr] == nd->boot;
}

static bool knows_wwid(const struct sim_node *nd, const struct clone *clone)
{
	return clone->has_wwids && clone->bound_boot[nd->nr];
}

static bool is_heard(const struct sim_node *nd, const struct sim_node *peer)
{
	return peer->is_up && (!nd->s->is_partitioned || peer->side == nd->side);
}

void array_clone(struct sim *s, uint32_t leg, uint32_t nodes)
{
	struct clone *clone = &s->degraded->array[leg].clone;

	if (!clone->shown_to)
		clone->has_wwids = sim_chance(s, 2);
	for (const struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++)
		if (!clone->shown_to && nd->live >= 0)
			clone->bound_boot[nd->nr] = nd->boot;
	clone->shown_to |= nodes;
	sim_trace(s, NULL, "ARRAY %u shows a clone to nodes 0x%x, %s WWIDs", leg, nodes,
		  clone->has_wwids ? "with" : "without");
}

static uint32_t own_facts(const struct sim_node *nd, const struct clone *clone, bool is_clone)
{
	if (is_bound(nd, clone))
		return is_clone ? LUN_KNEW_OTHER : LUN_PEER_SAME;
	if (knows_wwid(nd, clone))
		return is_clone ? LUN_KNEW_OTHER : LUN_KNEW_IT;
	return 0;
}

static uint32_t peer_facts(const struct sim_node *peer, uint32_t leg, bool is_clone)
{
	const struct clone *clone = &peer->s->degraded->array[leg].clone;
	uint32_t facts = 0;

	if (knows_wwid(peer, clone))
		facts = is_clone ? LUN_PEER_KNEW_OTHER : LUN_PEER_KNEW_IT;
	if (!is_bound(peer, clone))
		return facts;
	if (facts == LUN_PEER_KNEW_IT)
		return LUN_PEER_SAME;
	if (!array_fails(peer, leg, true))
		return facts | LUN_PEER_MARKED | (is_clone ? 0 : LUN_PEER_SAME);
	return facts | (peer->live >= 0 ? LUN_PEER_CUT_OFF : 0);
}

static struct lun_case case_of(const struct sim_node *nd, uint32_t leg, bool is_clone)
{
	const struct sim *s = nd->s;
	struct lun_case device = {
		.pv = leg, .facts = own_facts(nd, &s->degraded->array[leg].clone, is_clone) };

	for (const struct sim_node *peer = s->node; peer < s->node + s->node_count; peer++)
		if (peer != nd && is_heard(nd, peer))
			device.facts |= peer_facts(peer, leg, is_clone);
	return device;
}

/* Does a node in reach have the original's WWID, or tables on it and if @works a path? */
static bool is_original_known(const struct sim_node *nd, uint32_t leg, bool works)
{
	const struct sim *s = nd->s;
	const struct clone *clone = &s->degraded->array[leg].clone;

	for (const struct sim_node *peer = s->node; peer < s->node + s->node_count; peer++) {
		bool uses_it = is_bound(peer, clone) && peer->live >= 0 &&
			       !(works && array_fails(peer, leg, true));

		if (is_heard(nd, peer) && (uses_it || knows_wwid(peer, clone)))
			return true;
	}
	return false;
}

/* I33 */
static void lun_choose(struct sim_node *nd, uint32_t leg)
{
	struct sim *s = nd->s;
	struct clone *clone = &s->degraded->array[leg].clone;
	bool sees_clone = clone->shown_to >> nd->nr & 1, sees_real = !array_fails(nd, leg, false);
	struct lun_case device[2] = { case_of(nd, leg, true), case_of(nd, leg, false) };

	lun_rules_apply(device + !sees_clone, sees_clone + sees_real, s->set.count, true);
	if (sees_clone && device[0].verdict == LUN_ACCEPTED &&
	    (sees_real || is_original_known(nd, leg, false)))
		sim_fail(s, "I33", "node %u takes the clone of array %u", nd->nr + 1, leg);
	if (sees_clone && !sees_real && device[0].verdict != LUN_ACCEPTED)
		sim_mark(s, MARK_clones_refused);
	if (sees_real && device[1].verdict == LUN_ACCEPTED)
		clone->bound_boot[nd->nr] = nd->boot;
	else if (sees_real && is_original_known(nd, leg, true))
		sim_fail(s, "I33", "node %u refuses the original of array %u", nd->nr + 1, leg);
}

void clones_check(struct sim_node *nd)
{
	for_each_leg(leg, leg_set_all(&nd->s->set))
		if (nd->s->degraded->array[leg].clone.shown_to)
			lun_choose(nd, leg);
}
