/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_ops.h - what each type of LV supplies to the commands (doc/internals/lv-types.md).
 *
 * Code outside types/ does not ask what an LV is. It calls these operations.
 */
#ifndef CM_LV_OPS_H
#define CM_LV_OPS_H

#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/plan/lv_rules.h"
#include "tools/cmlvm/plan/route.h"

/* How this node activates an LV for the time of a command. */
enum join_mode {
	JOIN_TEMPORARY,		/* clvmd ends the activation, even if the command is killed. */
	JOIN_SHARED,		/* Only the command ends it. */
	JOIN_EXCLUSIVE,		/* Likewise, and the LV cannot be shared. */
};

struct lv_change;
struct lv_check;

struct lv_ops {
	/* These plan the commands. The first is for lvchange's properties, --resync and scrubs. */
	plan_fn *change, *refresh, *convert, *resize, *rename, *remove;
	/* It plans lvconvert --merge, and is NULL for a type that is never merged. */
	plan_fn *merge;
	/* It merges all snapshots of a set or none, and is NULL for thick snapshots. */
	int (*merge_set)(const struct vg_lvs *members, const struct opts *opts);
	/* It probes the states that depend on the type, and returns as lv_probe_fn. */
	int (*probe)(struct lv_check *check, enum lv_state state);

	/* These return an exit code. They carry out --activate, and any --monitor. */
	int (*activate)(const struct vg_lv *lv, enum opt_activation activation,
			const struct opts *opts);
	int (*monitor)(const struct vg_lv *lv, const struct opts *opts);
	/* It removes the parts on missing PVs for vgreduce. A trial only looks for a refusal. */
	int (*drop_lost)(const struct vg_lv *lv, const struct opts *opts, bool is_trial);

	/* It may direct a request to another LV or kind of clvmd. It can be NULL. */
	void (*address)(const struct vg_lv *lv, struct lv_change *change);

	/* A type whose LVs have a parent needs neither of the next two. */
	enum join_mode (*join_mode)(const struct vg_lv *lv);
	/*
	 * It ends work that plain LVM could not continue after a hand-over, and updates @lv. It
	 * returns an exit code, or STEP_DECLINED if there is none. It can be NULL.
	 */
	int (*finish_pending)(struct vg_lv *lv, const struct opts *opts);
	/* Plain LVM knows all about such an LV while it is inactive and healthy. */
	bool is_known_to_lvm;
};

/* The result is never NULL. */
const struct lv_ops *lv_ops_of(const struct vg_lv *lv);

#endif
