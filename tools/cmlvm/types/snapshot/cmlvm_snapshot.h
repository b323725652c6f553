/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot.h - LVM commands on snapshots and origins in a VG with dlm locks.
 *
 * clvmd runs them, unless the origin is inactive or plain LVM has it. They then go to LVM after
 * the checks of lv_rules.h. The functions return an exit code and have printed any error, or
 * return SNAPSHOT_PASS if the command is to take its usual course.
 */
#ifndef CMLVM_SNAPSHOT_H
#define CMLVM_SNAPSHOT_H

#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/ops/lv_ops.h"
#include "tools/cmlvm/types/snapshot/cmlvm_origin.h"

#define SNAPSHOT_PASS (-1)

extern const struct lv_ops origin_ops, snapshot_ops;

/* ---- cmlvm_origin_ops.c ---- */

/* clvmd takes the origin from plain LVM, or declines. The task's LV is that or its snapshot. */
extern const struct step step_take_origin;
bool origin_may_be_taken(struct planning *p);
/* It also takes a snapshot, for the states of its origin. */
int origin_probe(struct lv_check *check, enum lv_state state);

/* ---- cmlvm_snapshot_create.c ---- */

int snapshot_create(struct opts *opts);
/* Plans that for one origin in a VG with dlm locks. */
plan_fn snapshot_create_plan;
/* Has clvmd take over an origin or mirror that plain LVM runs on this node. */
int snapshot_take_over(const struct vg_lv *lv, const struct opts *opts);

/* ---- cmlvm_snapshot_change.c ---- */

plan_fn snapshot_resize_plan, snapshot_remove_plan;
bool snapshot_stays_maximal(const struct vg_lv *lv, const struct opts *opts);

/* ---- cmlvm_snapshot_activate.c ---- */

int origin_activate(const struct vg_lv *lv, enum opt_activation activation,
		    const struct opts *opts);
int snapshot_activate(const struct vg_lv *lv, enum opt_activation activation,
		      const struct opts *opts);

/* ---- cmlvm_snapshot_merge.c ---- */

int snapshot_merge(struct opts *opts);
/* Plans that for one snapshot, apart from any set. */
plan_fn snapshot_merge_plan;
/* Does plain LVM run the snapshot @lv, and has it delayed its merge? Then it reads @origin. */
bool snapshot_merge_waits(const struct vg_lv *lv, const struct opts *opts, struct origin *origin);
/* Plain LVM would think neither of the redundancy of the origin, nor of its other snapshots. */
bool snapshot_merge_affects_more(const struct vg_lv *lv, const struct opts *opts);
/* Before a delayed merge can start: the other snapshots may have used the room that they got. */
int snapshot_merge_renew_room(const struct origin *origin, const struct opts *opts);
/* After a refresh of the origin @lv: starts a merge that was delayed, if that is possible now. */
int snapshot_merge_start_delayed(const struct vg_lv *lv, const struct opts *opts);
/*
 * Plain LVM does not extend a snapshot whose merge is delayed, so clvmd takes over its origin.
 * Returns whether it has, and warns if it cannot.
 */
bool snapshot_merge_take_over(const struct vg_lv *lv, const struct opts *opts);
/* The kernel cannot reload a merge, so other changes wait for its end. Updates an origin @lv. */
int snapshot_merge_await(struct vg_lv *lv, const struct opts *opts);
/* Run a pending merge to its end on this node, and leave @origin exclusive and up to date. */
int snapshot_merge_finish(struct origin *origin, const struct opts *opts);

#endif
