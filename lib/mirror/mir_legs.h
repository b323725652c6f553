/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mir_legs.h - the legs of a mirror (lib/format/legs.h), derived from its metadata.
 *
 * The result depends only on UUIDs, so it is the same on all nodes, with or without missing PVs.
 * Pure.
 */
#ifndef CM_MIRROR_MIR_LEGS_H
#define CM_MIRROR_MIR_LEGS_H

#include "lib/format/legs.h"
#include "lib/metadata/mir.h"

struct mir_legs {
	struct leg_set set;		/* data leg N is mir->leg[N] */
	uint32_t copy[LEGS_MAX];	/* for the legs in set.logs: index into mir->log_copy */
};

/*
 * A copy of a mirrored log belongs to the leg with which it shares a PV. Any other copy, and a
 * single log, is a leg without data. set.count is 0 with fewer than two data legs.
 */
void mir_legs_get(const struct mir *mir, struct mir_legs *legs);

/* The sub-LV that names leg @nr: its data, or else its log copy. */
const struct mir_sub *mir_legs_sub(const struct mir *mir, const struct mir_legs *legs, uint32_t nr);

/* Mask of the legs whose data or log copy lies on a missing PV. */
uint32_t mir_legs_missing(const struct mir *mir, const struct mir_legs *legs);

static inline bool mir_has_core_log(const struct mir *mir)
{
	return mir->leg_count > 1 && !mir->has_log;
}

bool mir_subs_share_pv(const struct mir_sub *one, const struct mir_sub *other);
/* Does some PV hold a part of every leg? */
bool mir_depends_on_one_pv(const struct mir *mir);
/* Does one of @count sub-LVs start at the same extent as @sub? An edit may change names and ids. */
bool mir_sub_is_among(const struct mir_sub *sub, const struct mir_sub *list, uint32_t count);

#endif
