/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rollback.h - what an LV has lost because PVs were restored to an earlier state. A leg record or
 * the VG's tag STALE_TAG_ROLLBACK shows such a PV (doc/internals/admission.md).
 */
#ifndef CM_MIRROR_ROLLBACK_H
#define CM_MIRROR_ROLLBACK_H

#include "lib/mirror/leg_view.h"

/* The marks that the metadata still lacks. */
struct rollback {
	uint32_t legs;
	uint32_t snapshot_count;
	const struct mir_snapshot *snapshot[MIR_SNAPSHOTS_MAX];
	bool bars_start;	/* the admission rule would not notice all of this by itself */
};

/* Does the VG have a tag for a PV that was rolled back? */
bool rollback_is_tagged(const struct mir *mir);
/* The same without parsing the VG's @text. Such a tag on an LV or PV also counts. */
bool rollback_text_is_tagged(const char *text);
/* Has the LV data that only a checkpoint can show to be old? */
bool rollback_needs_checkpoint(const struct mir *mir);
/* Pure. */
void rollback_judge(const struct mir *mir, const struct leg_view *view, struct rollback *rollback);
/* The same from the log on the PVs, and without legs that the mirror cannot spare. Blocks. */
void rollback_read(const struct mir *mir, struct rollback *rollback);

#endif
