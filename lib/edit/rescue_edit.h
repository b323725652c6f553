/* SPDX-License-Identifier: GPL-2.0-only */
/* rescue_edit.h - what remains of a shared VG, as a local VG that plain LVM can use. */
#ifndef CM_RESCUE_EDIT_H
#define CM_RESCUE_EDIT_H

#include "lib/mirror/rescue.h"

/*
 * Each mirror becomes its chosen copy. Lost snapshots, missing PVs, locks and our tags go; extents
 * on missing PVs become error segments. free() the result, which is NULL without memory.
 */
char *rescue_edit(const char *text, const struct metadata_copies *copies,
		  const struct rescue_lv *lvs);

#endif
