/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_wipe.h - old signatures on the further legs of a new mirror. Blocks. */
#ifndef CM_ACTIVATE_LEG_WIPE_H
#define CM_ACTIVATE_LEG_WIPE_H

#include "lib/metadata/mir.h"

/*
 * lvcreate and mkfs see only the first leg's signatures. Those of another leg would appear if the
 * first failed before they are overwritten. This zeroes both ends of @leg, where signatures lie,
 * but writes no block that is zero already. The mirror has never been active.
 * Returns 0, or a negative errno with @err.
 */
int leg_wipe(const struct mir_sub *leg, struct cm_errmsg *err) CM_MUST_CHECK;

/* Would leg_wipe() have nothing to write? */
bool leg_is_blank(const struct mir_sub *leg);

#endif
