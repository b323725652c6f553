/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * discards.h - devices/issue_discards for extents that cannot be discarded when they are freed,
 * because writers wait or the PV is absent.
 *
 * Before the change, VG tags record the extents that it may free. Later, those that are free then
 * are discarded. That happens under the VG lock, so it cannot hit extents that are in use again.
 * Commands have tabs between their words; free() them. NULL means that there is nothing to run.
 */
#ifndef CM_DISCARDS_H
#define CM_DISCARDS_H

#include "lib/metadata/vg_model.h"

#define DISCARD_TAG "cmirror_discard_"	/* then a PV's UUID, and :FIRST+COUNT for each range */

/* The vgchange that records the extents of @mir and its snapshots. */
char *discards_command(const struct mir *mir, const struct vgtext_pvs *pvs, bool only_absent);

/* Is any of them on a PV that is not absent? */
bool discards_are_due(const struct vg_model *model);

/*
 * Under the VG lock, with the text that was read under it. @pvs has this node's paths, or is NULL
 * if @text has. Returns the vgchange that removes the settled tags. Blocks.
 */
char *discards_issue(const char *text, const char *vg, const struct vgtext_pvs *pvs);

#endif
