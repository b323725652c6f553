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

#include "tools/cmlvm/ops/cmlvm_origin.h"

#define SNAPSHOT_PASS (-1)

/* ---- cmlvm_snapshot_create.c ---- */

int snapshot_create(struct opts *opts);
/* Has clvmd take over an origin or mirror that plain LVM runs on this node. */
int snapshot_take_over(const struct vg_lv *lv, const struct opts *opts);

/* ---- cmlvm_snapshot_change.c; @lv may be of any kind ---- */

/* A mirrored store grows like any other mirror, with @opts from spread_confine(). */
typedef int store_extend_fn(const struct vg_lv *store, struct opts *opts);
int snapshot_resize(const char *command, const struct vg_lv *lv, struct opts *opts,
		    store_extend_fn *store_extend);
/* @lvs are all LVs that the command removes. */
int snapshot_remove(const struct vg_lv *lv, const struct vg_lvs *lvs, const struct opts *opts);

/* ---- cmlvm_snapshot_activate.c ---- */

/* act_change() for any LV. */
int snapshot_activation_change(const struct vg_lv *lv, enum opt_activation activation,
			       const struct opts *opts);

/* ---- cmlvm_snapshot_merge.c ---- */

int snapshot_merge(struct opts *opts);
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
