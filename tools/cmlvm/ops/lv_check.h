/* SPDX-License-Identifier: GPL-2.0-only */
/* lv_check.h - probes the states of an LV for lv_rules.h, and prints the refusal. Blocks. */
#ifndef CMLVM_LV_CHECK_H
#define CMLVM_LV_CHECK_H

#include "lib/report/snapshots.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/cmlvm_users.h"
#include "tools/cmlvm/plan/lv_rules.h"

struct lv_check {
	const struct vg_lv *lv;
	const struct opts *opts;
	/* What the command has read already. A probe reads what it needs and finds NULL. */
	const struct mirror_states *states;
	bool keeps_lock;			/* LV_IN_USE leaves an inactive LV locked */
	struct report_snapshot snapshot;	/* set by LV_SERVED */
	struct lv_user owner;			/* set by LV_OWNED_ELSEWHERE */
	struct mirror_states read_states;	/* what a probe has read for @states */
	struct cm_errmsg detail;
};

/* Takes a struct lv_check, which lv_check_end() must see afterwards. */
lv_probe_fn lv_check_probe;
/* Prints @refusal, a result of lv_rules_refusal(), and returns whether there is one. */
bool lv_check_end(struct lv_check *check, const char *refusal);

/* These return true after a message, also if a state cannot be determined. */
bool lv_check_refuses(struct lv_check *check, enum lv_action action);
bool lv_refuses(const struct vg_lv *lv, const struct opts *opts, enum lv_action action);

#endif
