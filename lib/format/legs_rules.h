/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_rules.h - how leg states change. These functions depend on their arguments alone;
 * doc/internals/degraded.md gives the reasons.
 */
#ifndef CM_FORMAT_LEGS_RULES_H
#define CM_FORMAT_LEGS_RULES_H

#include "lib/format/legs.h"
#include "lib/format/wire.h"

/* The log copies that hold every completed log write. */
static inline uint32_t legs_complete_logs(const struct leg_set *set,
					  const struct leg_states *states)
{
	return set->logs & states->live & ~states->joining;
}

static inline uint32_t legs_rebuilding(const struct leg_states *states)
{
	return states->live & ~states->current & ~states->joining;
}

/* Would a current data leg remain without @legs, and a complete copy of a disk log? */
bool legs_can_lose(const struct leg_set *set, const struct leg_states *states, uint32_t legs);
/* The legs that a FAIL of @legs would drop. */
uint32_t legs_failing(const struct leg_set *set, const struct leg_states *states, uint32_t legs);
/*
 * Sets since_s of @legs. No other leg keeps a later time: the admission rule relies on the order,
 * and the clocks of the nodes can differ.
 */
void legs_date(struct leg_states *states, uint32_t legs, uint64_t time_s);
/* Returns whether @change had an effect, and so began a generation. */
bool legs_apply(const struct leg_set *set, struct leg_states *states,
		const struct wire_leg_change *change);
/* The record of this generation is on every live log copy. */
void legs_recorded(struct leg_states *states);
/* May a core log stop writing to its failed legs, if LVM's metadata has these stale marks? */
bool legs_marks_suffice(const struct leg_set *set, const struct leg_states *states,
			uint32_t marked);
/* Only one leg has the data yet, which dm-mirror can express by itself. */
bool legs_is_first_copy(const struct leg_set *set, const struct leg_states *states);
struct leg_layout legs_layout(const struct leg_set *set, const struct leg_states *states);

/* In these two, @own is the record on the log copy of leg @nr, renumbered; gen 0 = none. */
/* Has that leg gone on without all of @legs, unknown to @states? */
bool legs_ran_without(const struct leg_states *states, uint32_t nr, const struct leg_states *own,
		      uint32_t legs);
/* Is it older than when the mirror last wrote to it? */
bool legs_is_restored(const struct leg_states *states, uint32_t nr, const struct leg_states *own);

#endif
