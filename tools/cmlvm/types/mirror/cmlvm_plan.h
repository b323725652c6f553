/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_plan.h - what an lvconvert of a live mirror comes to, from its options and what the mirror
 * is now. Decides and prints refusals; does nothing.
 */
#ifndef CMLVM_PLAN_H
#define CMLVM_PLAN_H

#include <stdbool.h>

#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/types/mirror/cmlvm_legs.h"
#include "tools/cmlvm/types/mirror/cmlvm_log_copies.h"

enum plan_step {
	PLAN_WORDS, /* clvmd runs the stock command */
	PLAN_ADOPT, /* LVs are made first and become legs, or the log */
	PLAN_LEAVE, /* clvmd takes legs out, or the log, in one commit */
	PLAN_LOG_COPIES, /* clvmd places a log copy beside each leg */
	PLAN_REGIONS, /* their size is changed */
	PLAN_LEGS_THEN_LOG, /* two changes: each with its own options gives a plan */
	PLAN_WATCH, /* nothing to change: show how far the copy is */
};

struct plan {
	enum plan_step step;
	unsigned int new_leg_count;
	unsigned int leaving_count; /* of legs; 0: the log leaves */
	const char *split; /* what those that leave become; NULL: their extents are free */
	struct lv_path split_path; /* holds @split */
	bool brings_new_log; /* an LV is made first and becomes the log */
	enum log_copies log_copies;
	bool keeps_one_copy; /* the other copies of the log leave */
	bool brings_new_legs; /* ones without data, by the stock command itself */
	bool needs_sync;
	bool copies; /* there is something to wait for afterwards */
};

/*
 * Plan for @lv, which is live: a mirror, or linear and active in shared mode. @legs: of a mirror;
 * unused for a linear one. Returns STOCK_OK; STOCK_FAILED or STOCK_INVALID after one line that says
 * what, why and what to do.
 */
int plan_make(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts,
	      struct plan *plan);

/* Is this an lvconvert that clvmd cannot run for any mirror? */
bool plan_needs_plain(const struct opts *opts);

#endif
