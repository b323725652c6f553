/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_degraded.h - changes to an inactive mirror, or to its snapshots, while an array is away.
 *
 * Plain LVM refuses them while a PV is missing, and knows no stale legs.
 */
#ifndef CMLVM_DEGRADED_H
#define CMLVM_DEGRADED_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Is @lv such an LV, in a VG with a missing PV or a stale leg? Call it only if @lv is not live. */
bool degraded_is_inactive(const struct vg_lv *lv, const struct opts *opts);

/*
 * Runs @command, which changes only metadata, on @lv with the further arguments of @opts. It
 * activates nothing, so a snapshot on the missing array stays valid. Returns the exit code.
 */
int degraded_change(const char *command, const struct vg_lv *lv, const struct opts *opts);

#endif
