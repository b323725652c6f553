/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_join.h - lets this node lead the change of an LV that is not active on it.
 *
 * The node activates the LV temporarily (lib/daemon/temporary.h). The change then has the checks
 * and the log handling of any other, whether some nodes run the LV or none.
 */
#ifndef CM_CMLVM_JOIN_H
#define CM_CMLVM_JOIN_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* For a snapshot, its origin. Does nothing if that is active here. Returns an exit code. */
int join_begin(const struct vg_lv *lv, const struct opts *opts);
/* The same, but the LVs that were joined before stay so. For at most LV_SET_MAX. */
int join_also(const struct vg_lv *lv, const struct opts *opts);
/* Likewise for an LV that cannot be shared. It stays active if the command is killed. */
int join_exclusively(const struct vg_lv *lv);

/*
 * Joins an inactive LV without a message. False if the cluster allows no temporary activation:
 * plain LVM may then make the change, where that is safe.
 */
bool join_try(const struct vg_lv *lv, const struct opts *opts);
/* Do the options and settings allow an activation? */
bool join_is_allowed(const struct opts *opts);

/* Ends all such activations. Returns @code, or an exit code if that was STOCK_OK and this fails. */
int join_end(const struct opts *opts, int code);

/* The LV stays active until join_leave(), for which temporary_lease_end(*lease) must hold. */
int join_permanently(const struct vg_lv *lv, const struct opts *opts, int *lease);
int join_leave(const struct vg_lv *lv, const struct opts *opts);

#endif
