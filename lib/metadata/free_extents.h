/* SPDX-License-Identifier: GPL-2.0-only */
/* free_extents.h - extent ranges, and the unallocated extents of a PV in a metadata text. */
#ifndef CM_MIRROR_FREE_EXTENTS_H
#define CM_MIRROR_FREE_EXTENTS_H

#include "base/bits.h"
#include "lib/metadata/mir_sub.h"

struct extent_range {
	int64_t start, end;	/* the end is not included */
};

/* "FIRST-LAST" or "FIRST+COUNT", up to a colon and within @extent_count. Empty if malformed. */
struct extent_range extent_range_parse(const char *text, int64_t extent_count);

/*
 * Finds the last @count contiguous free extents of the PV section @pv, so that the LVs before them
 * can still grow contiguously. @ranges: "" or LVM's ":FIRST-LAST:FIRST+COUNT". Returns the first
 * extent, or -1 if there is no room or the PV is not allocatable.
 */
int64_t free_extents_find(const struct mir_src *src, const struct dm_config_node *pv,
			  const char *ranges, int64_t count);

/* A bit for each extent of @pv, set if it is free; bits_free(). 0, -EBADMSG or -ENOMEM. */
int free_extents_map(const struct mir_src *src, const struct dm_config_node *pv, struct bits *map);

/* Does an LV use any of these sectors of the PV? False for a PV outside the VG. */
bool extents_are_used(const struct mir_src *src, const struct mir_area *area, uint64_t len_sect);

#endif
