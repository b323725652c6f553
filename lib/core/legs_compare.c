/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_compare.c - the coordinator holds a leg back until clvmd has compared it with a current one.
 *
 * A leg record vouches only for the PV that holds it. Regions that differ on the leg's other PVs go
 * out of sync, and the total order puts that before the RETURN. A write during the comparison is
 * one that the leg misses anyway.
 */
#include "lib/core/cml_int.h"

uint32_t legs_uncompared(const struct cml *log)
{
	const struct legs_run *run = &log->legs.run;
	uint32_t legs = run->compare.legs & run->member.reachable & ~run->states.untracked &
			~run->states.live & ~run->states.offline;

	for_each_leg(nr, legs)
		if (run->compare.done[nr] == log->region_count)
			legs &= ~leg_bit(nr);
	return legs;
}

uint32_t legs_to_compare(const struct cml *log)
{
	uint32_t legs = cml_is_coordinator(log) ? legs_uncompared(log) : 0;

	for_each_leg(nr, legs)
		if (!log->legs.run.compare.done[nr] && legs_unreached_by(log, nr))
			legs &= ~leg_bit(nr);
	return legs;
}

void legs_reachable_set(struct cml *log, uint32_t legs)
{
	struct legs_run *run = &log->legs.run;

	/* It may be restored while it is away. */
	for_each_leg(nr, leg_set_all(&log->legs.set) & (~legs | run->states.offline))
		run->compare.done[nr] = 0;
	run->member.reachable = legs & leg_set_all(&log->legs.set);
}

void legs_compared(struct cml *log, const struct cmn_event *ev)
{
	const struct legs_comparison *part = ev->comparison;
	uint64_t *done = &log->legs.run.compare.done[part->nr];
	struct cm_errmsg ignored;

	if (!part->to)
		*done = 0;
	if (!(legs_to_compare(log) & leg_bit(part->nr)) || part->from != *done ||
	    cml_may_ask(log, &ignored) || cmn_is_crowded(log->cmn))
		return;
	if (ev->len_bytes)
		legs_missed_send(log, ev->id, ev->buf, ev->len_bytes);
	*done = part->to;
}
