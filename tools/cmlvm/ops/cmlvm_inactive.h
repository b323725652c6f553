/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_inactive.h - changes of an LV that clvmd runs on no node.
 *
 * Its legs and log are changed by clvmd (cmlvm_join.h). Where it cannot be activated, as without
 * the daemons, plain LVM may do that unless log copies, failure domains or stale legs are involved.
 */
#ifndef CMLVM_INACTIVE_H
#define CMLVM_INACTIVE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/*
 * Does the first argument name an inactive mirror with a stale leg? Stock LVM would activate it
 * with an LV that is stacked on it, such as a snapshot. Prints the refusal.
 */
bool inactive_origin_refuses(const struct opts *opts);

/*
 * Runs a command that changes only metadata, with the LV and the VG locked. It activates nothing,
 * so it starts no merge, and a snapshot on a missing array stays valid. Returns the exit code.
 */
int inactive_change(const struct vg_lv *lv, const struct opts *opts);

#endif
