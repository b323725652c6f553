/* SPDX-License-Identifier: GPL-2.0-only */
/* move.h - a pvmove in the metadata (doc/internals/pvmove.md). */
#ifndef CM_MIRROR_MOVE_H
#define CM_MIRROR_MOVE_H

#include "base/bits.h"
#include "lib/metadata/mir.h"

#define MOVE_TAG	"cmirror_move"		/* on a mirror */
#define MOVE_TAG_PLAIN	"cmirror_move_plain"	/* on a linear or striped LV */
#define MOVE_TAG_FROM	"cmirror_from:"		/* on the destination: PV_UUID:FIRST+COUNT... */
#define MOVE_TAG_FAILED	"cmirror_move_failed"	/* on the LV; 0.4.0 put it on the destination */
#define MOVE_SUFFIX	"_mimage_move"		/* of the destination LV and the temporary leg */
#define MOVE_NEW_SUFFIX	MIR_NEW_LEG "0"		/* of the destination LV before the start */

/* Contiguous on both PVs. */
struct move_range {
	uint64_t source_sect, len_sect;
	struct mir_area destination;
};

struct move {
	const char *tag;		/* MOVE_TAG or MOVE_TAG_PLAIN */
	const char *destination_lv;	/* NULL once an abort has removed it */
	char source_pv[MIR_UUID_BYTES];	/* "" without a destination */
	uint64_t extent_count;
	uint32_t range_count;		/* 0: the move can only be aborted */
	struct move_range *range;
	bool has_failed;		/* likewise, although its tables stay as they are */
};

struct mir_src;
/* Sets mir->move and appends the temporary leg, if the LV is moving. 0 or as mir_from_text(). */
int move_read(struct mir_src *src, struct mir *mir) CM_MUST_CHECK;

/* @sub as it will be after the move, in mir->mem. Returns the sectors that move, or -ENOMEM. */
int64_t move_map(const struct mir *mir, const struct mir_sub *sub, struct mir_sub *moved);

/* Sets the bits of the regions that the temporary leg has on new extents. */
void move_regions(const struct mir *mir, struct bits *regions);

#endif
