/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_convert.h - an lvconvert of a live mirror under way. */
#ifndef CMLVM_CONVERT_H
#define CMLVM_CONVERT_H

#include <stdbool.h>
#include <stddef.h>

#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_legs.h"
#include "tools/cmlvm/ops/cmlvm_plan.h"
#include "tools/cmlvm/ops/cmlvm_states.h"

struct convert {
	const struct opts *opts;
	struct vg_lv lv;
	struct legs legs;
	struct plan plan;
	bool was_inactive; /* on all nodes */
};

/* These carry something out, print what comes of it, and return an exit code. */

/* The new parts that the plan has are made and adopted. */
int convert_adopt_run(struct convert *c);
/* The same for a linear LV. */
int convert_linear_run(struct convert *c);

/* Give live mirror @lv a log with @room, on any PV, whatever @opts name; for a command that found
 * the one that is there too small. With --test it only looks whether there is space.
 * *@lost_copies: the log was mirrored, and there was only space for a single one. */
int convert_log_enlarge(const struct vg_lv *lv, const struct opts *opts,
			const struct clvmd_room *room, bool *lost_copies);
/* Give it regions that suit @room, which has more than a log can hold. */
int convert_regions_enlarge(const struct vg_lv *lv, const struct opts *opts,
			    const struct clvmd_room *room);
/* After that: mirror the log again if there is space by now, or else warn. */
void convert_log_remirror(const struct vg_lv *lv, const struct opts *opts);

/* lvconvert --repair (cmlvm_repair.c) and --replace (cmlvm_replace.c). */
int repair_run(struct convert *c);
int replace_run(struct convert *c);
/* For ROUTE_REPAIR_IN_STEPS. */
int repair_in_steps(const struct vg_lv *lv, const struct opts *opts);

/* ---- what --replace uses of a repair; sets of sub-LVs are masks of mir_sub_at() ---- */

/* Replaces c->lv, c->legs and @states, which is zero at first, with the present state. */
int repair_reread(struct convert *c, struct mirror_states *states);
/* Keeps new sub-LVs off the PVs of @subs, and lets them use their failure domains. */
void repair_avoid(struct convert *c, const struct mir *mir, uint32_t subs);
/* Replaces all of the lost @subs in one commit, or changes nothing. */
int repair_replace_lost(struct convert *c, const struct mirror_states *states, uint32_t subs);

#endif
