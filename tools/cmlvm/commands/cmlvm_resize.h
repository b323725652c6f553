/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_resize.h - what LVM says of a new size. */
#ifndef CMLVM_RESIZE_H
#define CMLVM_RESIZE_H

#include <stdbool.h>

/* What a line of stock lvm says of the new size. */
enum resize_said {
	RESIZE_UNSAID, /* nothing */
	RESIZE_SMALLER,
	RESIZE_NOT_SMALLER,
};
/*
 * Read "Size of logical volume vg/lv changed from 16.00 MiB (4 extents) to 8.00 MiB (2 extents).",
 * what stock lvm says of a change, also of one that it only tries. When the LV gets smaller, @size
 * (>= 32 bytes) is its new size.
 */
enum resize_said resize_line_read(const char *line, char *size);

#endif
