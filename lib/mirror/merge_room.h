/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * merge_room.h - the size that a store needs while another snapshot of its origin is merged.
 *
 * The merge overwrites each chunk that its snapshot lists. Every other snapshot, older or newer,
 * must first take a copy unless it lists that chunk itself. Pure.
 */
#ifndef CM_MIRROR_MERGE_ROOM_H
#define CM_MIRROR_MERGE_ROOM_H

#include "lib/mirror/store_read.h"

enum merge_start {
	MERGE_AT_ONCE,		/* or before anything is written */
	MERGE_DELAYED,		/* the origin is written until then */
	MERGE_DELAYED_WRITABLE,	/* and so is the snapshot that is to be merged */
};

/* Neither is below the present size of the store, nor beyond that of one that cannot fill. */
struct merge_room {
	uint64_t least_sect;	/* with less, the merge can invalidate the snapshot */
	uint64_t ample_sect;	/* leaves room for later writes, and raises no warning */
};

struct merge_room merge_room_needed(const struct store_chunks *merging,
				    const struct store_chunks *other, enum merge_start start);

#endif
