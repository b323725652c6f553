/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_resize.h - lvextend, lvreduce and lvresize of a mirror. */
#ifndef CMLVM_RESIZE_H
#define CMLVM_RESIZE_H

#include <stdbool.h>

#include "tools/cmlvm/cli/cmlvm_vg.h"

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

/* Could the LV get smaller? A size with a plus does not do that, nor a list of PVs alone. */
bool resize_may_shrink(const char *command, const struct opts *opts);
/* Would plain LVM extend the mirror so far that it cannot be activated in shared mode any more? */
bool resize_outgrows_log(const struct vg_lv *lv, const struct opts *opts);
/* Extends a snapshot's mirrored store, with @opts from spread_confine(). Returns an exit code. */
int resize_store(const struct vg_lv *store, struct opts *opts);

#endif
