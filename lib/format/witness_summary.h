/* SPDX-License-Identifier: GPL-2.0-only */
/* witness_summary.h - what any number of witness files say about one log. Pure; any thread. */
#ifndef CM_FORMAT_WITNESS_SUMMARY_H
#define CM_FORMAT_WITNESS_SUMMARY_H

#include "lib/format/legs.h"

#define WITNESS_SUMMARY_BYTES	(16u + 12u * LEGS_MAX)

struct witness_summary {
	uint64_t log;			/* disk_uuid_hash() */
	uint64_t gen;			/* of the newest record; 0 = none */
	uint32_t id[LEGS_MAX];		/* the legs that are current in it, or 0 */
	uint64_t stale_gen[LEGS_MAX];	/* the highest in which they were not */
};

struct witness_summary witness_summary_of(uint64_t log, const struct leg_record *record);
bool witness_summary_equal(const struct witness_summary *a, const struct witness_summary *b);
void witness_summary_merge(struct witness_summary *into, const struct witness_summary *other);
/* Has the effect of leg_witnesses_add() for each record that went into @summary. */
void witness_summary_testify(const struct witness_summary *summary, const struct leg_set *set,
			     struct leg_witnesses *witnesses);

bool witness_summary_ok(const struct witness_summary *summary);
void witness_summary_put(const struct witness_summary *summary, struct buf_wr *wr);
/* Returns whether it is valid. */
bool witness_summary_get(struct buf_rd *rd, struct witness_summary *summary);

#endif
