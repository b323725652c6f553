/* SPDX-License-Identifier: GPL-2.0-only */
/* check_core.c - what must hold of a core log. */
#include "test/sim/degraded.h"

#include "lib/format/legs_rules.h"

static bool is_whole(const struct sim_node *nd)
{
	return nd->is_up && nd->has_daemon && nd->log && cml_is_whole(nd->log);
}

bool check_core_waits(const struct sim *s)
{
	struct cml_status st;
	uint32_t i;

	for (i = 0; s->opts.is_core && i < s->node_count; i++) {
		if (!is_whole(&s->node[i]))
			continue;
		cml_status(s->node[i].log, &st);
		if (st.unproven_count)
			return true;
	}
	return false;
}

/* I37: the end of a rebuild or a move relies on these regions. */
static void check_copied(struct sim *s, const struct sim_node *nd, uint32_t leg)
{
	for (uint32_t nr = 0; nr < s->block_count; nr++) {
		uint64_t version = s->leg[leg].cur[nr];

		if ((version < s->block[nr].min || version > s->block[nr].last) &&
		    !cml_region_is_oos(nd->log, nr / SIM_PER_REGION) && !check_core_waits(s))
			sim_fail(s, "I37", "block %u is in sync on node %u, but leg %u lacks it",
				 nr, nd->nr + 1, leg);
	}
}

/* A start trusts only one leg, but a running member may go on with any current one. */
uint32_t check_core_members(struct sim *s)
{
	const struct sim_node *newest = NULL;
	const struct leg_states *states;

	for (const struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++)
		if (is_whole(nd) && nd->live >= 0 && !nd->is_suspended &&
		    (!newest || nd->legs.states.gen > newest->legs.states.gen))
			newest = nd;
	if (!newest)
		return 0;
	states = &newest->legs.states;
	for_each_leg(leg, states->current & ~s->degraded->lossy)
		check_acknowledged(s, s->set.images, leg);
	for_each_leg(leg, legs_rebuilding(states) & ~s->degraded->lossy)
		check_copied(s, newest, leg);
	return states->current;
}
