/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_convert.h - an lvconvert of a live mirror under way. */
#ifndef CMLVM_CONVERT_H
#define CMLVM_CONVERT_H

#include <stdbool.h>
#include <stddef.h>

#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/types/mirror/cmlvm_legs.h"
#include "tools/cmlvm/types/mirror/cmlvm_plan.h"
#include "tools/cmlvm/ops/cmlvm_states.h"

struct convert {
	const struct opts *opts;
	struct vg_lv lv;
	struct legs legs;
	struct plan plan;
	bool was_inactive; /* on all nodes */
	bool has_dropped; /* repair_drop_lost() has run */
	bool is_log_dropped; /* so the command owes the mirror a new one */
};

/* These carry something out, print what comes of it, and return an exit code. */

/* The whole command, with the wait for the copy. */
int convert_run(struct convert *c, struct opts *opts);
/* What can be tried of it while plain LVM still runs the LV. */
int convert_try(const struct convert *c, struct opts *opts);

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
/* Checks that each --replace names a PV of the VG. */
int replace_check(const struct convert *c);
/* Has plain LVM remove the lost sub-LVs of an inactive mirror, and reads c->lv again. */
int repair_drop_lost(struct convert *c, struct opts *opts);

/* ---- what --replace uses of a repair; sets of sub-LVs are masks of mir_sub_at() ---- */

/* Replaces c->lv, c->legs and @states, which is zero at first, with the present state. */
int repair_reread(struct convert *c, struct mirror_states *states);
/* Keeps new sub-LVs off the PVs of @subs, and lets them use their failure domains. */
void repair_avoid(struct convert *c, const struct mir *mir, uint32_t subs);
/* Adds the legs and the log that repair_drop_lost() has removed. */
int repair_restore_dropped(struct convert *c, const struct mirror_states *states);
/* Replaces all of the lost @subs in one commit, or changes nothing. */
int repair_replace_lost(struct convert *c, const struct mirror_states *states, uint32_t subs);

#endif
