/* SPDX-License-Identifier: GPL-2.0-only */
/* lvm_said.h - what stock lvm prints, read. Pure. Any thread. */
#ifndef CM_MIRROR_LVM_SAID_H
#define CM_MIRROR_LVM_SAID_H

#include <stdbool.h>
#include <stdint.h>

struct lvm_size {
	uint64_t before_extents, after_extents;
};

/*
 * Read "Size of logical volume vg/lv changed from 16.00 MiB (4 extents) to 8.00 MiB (2 extents).",
 * or "... unchanged from 8.00 MiB (2 extents).": what lvextend and its like say, also of a change
 * that they only try (lib/metadata/lv_manip.c, LVM 2.03.16).
 * Returns where in @line the new size begins, as text; *size has no zeros then. NULL, and *size is
 * zero: it is another line.
 */
const char *lvm_said_size(const char *line, struct lvm_size *size);

struct lvm_allocation {
	unsigned int index;	/* the stripes of the first new leg, of the next, then the log */
	char pv[256];
	uint64_t start_extent, extent_count;
};

/* Read the debug message "Allocating parallel area 0 on /dev/sda start PE 4 length 2.". */
bool lvm_said_allocation(const char *line, struct lvm_allocation *area);

#endif
