/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_rules.c - the transitions between leg states; see legs_rules.h. */
#include "lib/format/legs_rules.h"

bool legs_can_lose(const struct leg_set *set, const struct leg_states *states, uint32_t legs)
{
	return (states->current & set->images & ~legs) &&
	       (!set->logs || (legs_complete_logs(set, states) & ~legs));
}

static void fail(struct leg_states *states, uint32_t legs)
{
	for_each_leg(nr, legs & states->live)
		if (states->left_gen[nr] <= states->gen)
			states->left_gen[nr] = states->gen + 1;
	states->live &= ~legs;
	states->current &= ~legs;
	states->joining &= ~legs;
	states->returned |= legs;
}

uint32_t legs_failing(const struct leg_set *set, const struct leg_states *states, uint32_t legs)
{
	uint32_t logs = legs_complete_logs(set, states);

	/* The last log copy cannot be dropped, but a data leg that fails with it can. */
	if (!(logs & ~legs))
		legs &= ~logs | set->images;
	return legs_can_lose(set, states, legs) ? legs & states->live : 0;
}

/* The legs to which @change applies. */
static uint32_t affected(const struct leg_set *set, const struct leg_states *states,
			 const struct wire_leg_change *change)
{
	uint32_t legs = change->legs & leg_set_all(set);

	switch (change->op) {
	case WIRE_LEG_FAIL:
		return legs_failing(set, states, legs);
	case WIRE_LEG_OFFLINE:
		return legs_can_lose(set, states, legs) ? legs & ~states->offline : 0;
	case WIRE_LEG_ONLINE:
		return legs & states->offline;
	case WIRE_LEG_RETURN:
	case WIRE_LEG_RETURN_UNTRACKED:
	case WIRE_LEG_DIVERGED:
		return legs & ~states->live & ~states->offline;
	case WIRE_LEG_REBUILD:
		return legs & states->joining;
	case WIRE_LEG_PROMOTE:
		return legs & legs_rebuilding(states) & ~leg_set_temporary(set);
	default:
		return 0;
	}
}

static void transit(struct leg_states *states, enum wire_leg_op op, uint32_t legs)
{
	if (op == WIRE_LEG_RETURN_UNTRACKED || op == WIRE_LEG_DIVERGED)
		states->untracked |= legs;
	switch (op) {
	case WIRE_LEG_FAIL:
		fail(states, legs);
		break;
	case WIRE_LEG_OFFLINE:
		fail(states, legs);
		states->offline |= legs;
		break;
	case WIRE_LEG_DIVERGED:
		states->diverged |= legs;
		states->offline |= legs;
		break;
	case WIRE_LEG_ONLINE:
		for_each_leg(nr, legs & states->diverged)
			states->left_gen[nr] = UINT64_MAX;
		states->diverged &= ~legs;
		states->offline &= ~legs;
		break;
	case WIRE_LEG_RETURN:
	case WIRE_LEG_RETURN_UNTRACKED:
		states->live |= legs;
		states->joining |= legs;
		break;
	case WIRE_LEG_REBUILD:
		states->joining &= ~legs;
		states->untracked &= ~legs;
		break;
	case WIRE_LEG_PROMOTE:
		states->current |= legs;
		states->returned &= ~legs;
		break;
	default:
		break;
	}
}

void legs_date(struct leg_states *states, uint32_t legs, uint64_t time_s)
{
	for (uint32_t nr = 0; legs && nr < LEGS_MAX; nr++)
		if ((legs & leg_bit(nr)) || states->since_s[nr] > time_s)
			states->since_s[nr] = time_s;
}

bool legs_apply(const struct leg_set *set, struct leg_states *states,
		const struct wire_leg_change *change)
{
	uint32_t legs = affected(set, states, change);

	if (!legs && change->op != WIRE_LEG_TICK)
		return false;
	transit(states, change->op, legs);
	/* A rebuild clears the bits that a failed leg would need. */
	if (legs_rebuilding(states) & set->images)
		states->untracked |= ~states->live;
	states->untracked &= set->images;
	if (change->op != WIRE_LEG_REBUILD)
		legs_date(states, legs, change->time_s);
	states->gen++;
	return true;
}

void legs_recorded(struct leg_states *states)
{
	for_each_leg(nr, states->live) {
		states->min_gen[nr] = states->gen;
		states->left_gen[nr] = 0;
	}
}

bool legs_marks_suffice(const struct leg_set *set, const struct leg_states *states, uint32_t marked)
{
	uint32_t first_unmarked = leg_next(set->images & ~marked, 0);

	return !(set->images & ~states->live & ~marked) &&
	       (states->current & leg_bit(first_unmarked));
}

bool legs_is_first_copy(const struct leg_set *set, const struct leg_states *states)
{
	return !legs_are_several(states->current & set->images) &&
	       !(states->returned & set->images);
}

struct leg_layout legs_layout(const struct leg_set *set, const struct leg_states *states)
{
	struct leg_layout layout = { .legs = states->live & set->images,
				     .source = leg_next(states->current, 0) };

	if (!legs_is_first_copy(set, states))
		layout.write_only = layout.legs & ~states->current;
	return layout;
}

bool legs_ran_without(const struct leg_states *states, uint32_t nr, const struct leg_states *own,
		      uint32_t legs)
{
	return own->gen > states->min_gen[nr] && own->gen >= states->left_gen[nr] &&
	       !(legs_written(own) & legs);
}

/* A return that was never committed may have replaced its old record. */
bool legs_is_restored(const struct leg_states *states, uint32_t nr, const struct leg_states *own)
{
	return own->gen < states->min_gen[nr] ||
	       (own->gen > states->min_gen[nr] && !(states->live & leg_bit(nr)) &&
		(own->untracked & leg_bit(nr)));
}
