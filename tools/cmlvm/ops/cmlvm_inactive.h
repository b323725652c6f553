/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_inactive.h - lvconvert of an LV that is not active in shared mode.
 *
 * Stock LVM does it, unless it would have to place log copies or observe failure domains, would
 * stack a temporary mirror or could keep a stale leg. The LV is then activated on this node for the
 * change, so that the checks of an activation apply too.
 */
#ifndef CMLVM_INACTIVE_H
#define CMLVM_INACTIVE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

enum inactive_route {
	INACTIVE_BY_STOCK,
	INACTIVE_BY_CLVMD,
	INACTIVE_REFUSED, /* the reason was printed */
};

enum inactive_route inactive_route(const struct vg_lv *lv, const struct opts *opts);

/*
 * Does the first argument name an inactive mirror with a stale leg? Stock LVM would activate it
 * with an LV that is stacked on it, such as a snapshot. Prints the refusal.
 */
bool inactive_origin_refuses(const struct opts *opts);

/* These return STOCK_OK, or an exit code after a message. */
int inactive_activate(const struct vg_lv *lv, const struct opts *opts);
int inactive_deactivate(const struct vg_lv *lv, const struct opts *opts);

#endif
