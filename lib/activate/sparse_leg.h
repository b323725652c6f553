/* SPDX-License-Identifier: GPL-2.0-only */
/* sparse_leg.h - whether the copy to a new or returning leg may leave out zeros. */
#ifndef CM_MIRROR_SPARSE_LEG_H
#define CM_MIRROR_SPARSE_LEG_H

#include "lib/metadata/mir.h"
#include "lib/mirror/mir_line.h"

#define SPARSE_TAG "cmirror_sparse"	/* on a PV: unwritten blocks stay zero */

bool sparse_area_is_safe(const struct mir_area *area, struct mir_dev pv);
/* Does the first block of each leg stay zero without being written? */
bool sparse_start_is_safe(const struct mir *mir);
/* Tells the module. Without it, every copy is complete anyway. */
void sparse_leg_set(struct mir_dev leg, bool is_sparse);

#endif
