/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sector_record.h - the sector size of a PV, in the log of a mirror that also has smaller sectors
 * (doc/internals/disk-format.md). Pure.
 */
#ifndef CM_FORMAT_SECTOR_RECORD_H
#define CM_FORMAT_SECTOR_RECORD_H

#include "lib/format/disk.h"

#define SECTOR_RECORD_FROM_END 53248U	/* bytes */

/* @page has DISK_PAGE_BYTES, and @pv_uuid is dashed. */
void sector_record_encode(const char *pv_uuid, uint32_t sector_bytes, uint8_t *page);
/* Returns the size, or 0 unless @page is a valid record of this PV. */
uint32_t sector_record_decode(const uint8_t *page, const char *pv_uuid);

#endif
