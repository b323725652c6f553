/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_convert.h - an lvconvert of a live mirror under way; --repair is in cmlvm_repair.c. */
#ifndef CMLVM_CONVERT_H
#define CMLVM_CONVERT_H

#include <stdbool.h>
#include <stddef.h>

#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_legs.h"
#include "tools/cmlvm/ops/cmlvm_plan.h"

struct convert {
	const struct opts *opts;
	struct vg_lv lv;
	struct legs legs;
	struct plan plan;
	struct change_edit edit;
	/* --repair: what is to be as before, and the only PV that the stock command may use. */
	bool restores_legs, restores_log, is_whole;
	struct args only_pv;
	bool drops_failed; /* the leg states are the reason for it */
	struct args failed_lv; /* failed sub-LVs that LVM does not miss, which an edit removes */
};

/* These carry something out, print what comes of it, and return an exit code. */

/* The stock command as typed and edited, by clvmd. */
int convert_words_run(const struct convert *c, const struct opts *opts);
/* The new parts that the plan has are made and adopted. */
int convert_adopt_run(struct convert *c);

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

/* What a --repair will replace, after asking; into c->plan and c->edit. */
int repair_plan(struct convert *c);
/* Do it, bring back what can be had now, and say what is left to be typed. */
int repair_run(struct convert *c);

#endif
