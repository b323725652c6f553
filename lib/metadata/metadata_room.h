/* SPDX-License-Identifier: GPL-2.0-only */
/* metadata_room.h - keeps room in the metadata areas for stale marks and repairs. No I/O. */
#ifndef CM_METADATA_ROOM_H
#define CM_METADATA_ROOM_H

#include "lib/metadata/vgtext.h"

/*
 * May the VG with @text get another LV, which is a mirror if @legs is 2 or more? With 0, may an
 * LV grow? Returns 0, also for a VG without mirrors, or -ENOSPC with the remedy in @err.
 */
int metadata_room_check(const char *text, const char *vg, struct vgtext_room room, uint32_t legs,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* How near it is to that refusal, which comes above 100. 0 for a VG without mirrors. */
uint32_t metadata_room_percent(const char *text, struct vgtext_room room);

#endif
