/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_sectors.h - the sector size that a PV had when this node last saw it.
 *
 * A leg can be allocated on a missing PV, and the mirror must have that PV's sector size from its
 * start. LVM's metadata does not record it. Only sizes above 512 bytes take a file.
 */
#ifndef CM_ACTIVATE_PV_SECTORS_H
#define CM_ACTIVATE_PV_SECTORS_H

#include <stdint.h>

#include "lib/daemon/paths.h"

#define PV_SECTORS_FILE_PREFIX	CM_STATE_DIR "/sectors-"

/* Of the device at @path, or 0 if there is none. */
uint32_t pv_sectors_read(const char *path);
void pv_sectors_remember(const char *pv_uuid, const char *path);
/* 0 if they had 512 bytes, or are unknown. */
uint32_t pv_sectors_recall(const char *pv_uuid);

#endif
