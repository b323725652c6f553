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

enum inactive_route {
	INACTIVE_BY_STOCK,
	INACTIVE_BY_CLVMD,
	INACTIVE_IN_TWO_STEPS, /* inactive_repair() */
	INACTIVE_REFUSED, /* the reason was printed */
};

enum inactive_route inactive_route(const struct vg_lv *lv, const struct opts *opts);

/*
 * clvmd cannot activate a mirror without its log, and plain LVM knows no failure domains. So LVM
 * removes what is lost, and clvmd replaces it. Returns the exit code.
 */
int inactive_repair(const struct vg_lv *lv, const struct opts *opts);

/*
 * Does the first argument name an inactive mirror with a stale leg? Stock LVM would activate it
 * with an LV that is stacked on it, such as a snapshot. Prints the refusal.
 */
bool inactive_origin_refuses(const struct opts *opts);

/* Is @lv, which is not live, for inactive_change()? If not, plain LVM runs the command. */
bool inactive_is_ours(const struct vg_lv *lv, const struct opts *opts);

/*
 * Runs a command that changes only metadata, with the LV and the VG locked. It activates nothing,
 * so it starts no merge, and a snapshot on a missing array stays valid. Returns the exit code.
 */
int inactive_change(const struct vg_lv *lv, const struct opts *opts);

#endif
