/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_store.h - the store of a snapshot, as an LV whose legs can be changed like any other's. */
#ifndef CM_CMLVM_STORE_H
#define CM_CMLVM_STORE_H

#include "base/err.h"
#include "lib/daemon/lv_change.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Fills in @store, which may be @snapshot. False unless that is a snapshot of ours. */
bool store_find(const struct vg_lv *snapshot, const struct opts *opts, struct vg_lv *store);
/* The same for a mirrored store only. */
bool store_find_mirrored(const struct vg_lv *snapshot, const struct opts *opts,
			 struct vg_lv *store);
/* Of an origin or one of its snapshots: appends their names to @names, which may be NULL. */
bool stores_are_mirrored(const struct vg_lv *lv, const struct opts *opts, struct args *names);

/* Can the cluster run @count more mirrored stores in the VG of @lv, with @legs each? */
bool stores_can_be_mirrored(const struct vg_lv *lv, uint32_t count, uint32_t legs,
			    const struct opts *opts, struct cm_errmsg *why);
/* With a warning. Returns an exit code. */
int store_unmirror(const char *vg, const char *name, const struct opts *opts);
/* The same, by a @change that removes all legs but a current one. */
int store_drop_legs(const struct vg_lv *store, const struct opts *opts, struct lv_change change);
/*
 * Runs the user's command while the stores in @vgs lack their linear layer. With that layer,
 * vgsplit fails, and vgremove leaves the mirrors below it on the PVs. Returns an exit code.
 */
int stores_run_flat(const struct opts *opts, const struct args *vgs);

/* Runs vgchange --locktype none. Plain LVM cannot manage mirrored stores, so they keep one leg. */
int stores_run_to_local(const struct opts *opts);

#endif
