/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_thin.h - LVM commands on thin pools that lie on clustered mirrors, and on their volumes. */
#ifndef CM_CMLVM_THIN_H
#define CM_CMLVM_THIN_H

#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/ops/lv_ops.h"
#include "tools/cmlvm/types/thin/cmlvm_volume.h"

#define THIN_PASS (-1)
#define OPTS_OF_POOL "zero discards errorwhenfull"	/* in lvchange */

extern const struct lv_ops pool_ops, volume_ops;

/* ---- cmlvm_thin_create.c ---- */

/*
 * Carries out an lvcreate in the VG @vg that makes such a pool, or a volume in one. Returns an exit
 * code, or THIN_PASS for any other.
 */
int thin_create(const struct vg_lv *vg, struct opts *opts);

/* ---- cmlvm_thin_rollback.c ---- */

/* Merges all @snapshots, which have different origins, or none. */
int thin_roll_back(const struct vg_lvs *snapshots, const struct opts *opts);
/* Ends a merge into p->lv that plain LVM has put off until the next activation. */
int thin_merge_finish(struct open_pool *p);

/* ---- cmlvm_pool_create.c ---- */

/*
 * Creates the inactive pool @pool->lv by the options of lvcreate. One that @is_by_policy is removed
 * with its last volume. Returns an exit code.
 */
int pool_create(const struct vg_lv *pool, const struct opts *opts, bool is_by_policy);

/* ---- cmlvm_pool_repair.c ---- */

/* Checks the metadata of a pool that no node uses, and rebuilds it if need be. */
int pool_repair(const struct vg_lv *pool, const struct opts *opts);

/* ---- cmlvm_pool_ops.c ---- */

/* Removes the pool of @lv, unless it has a volume. A failure leaves it, after a message. */
void pool_remove_if_empty(const struct vg_lv *lv, const struct opts *opts);
/* Puts the two mirrors of each pool in its place, for a command that deals with extents. */
void pools_replace_by_mirrors(struct vg_lvs *lvs, const struct opts *opts);

/* ---- cmlvm_volume_ops.c ---- */

/* Both types have these. The steps run the command with LVM on the metadata alone. */
int thin_probe(struct lv_check *check, enum lv_state state);
int thin_monitor(const struct vg_lv *lv, const struct opts *opts);
int thin_run_on_metadata(const struct vg_lv *lv, const struct opts *opts, const char *command,
			 const struct args *arguments);
extern const struct step step_thin_properties;
/* Tells whether the options of lvchange are beyond what a pool or a volume takes. */
bool thin_change_is_unsupported(const struct opts *opts);

#endif
