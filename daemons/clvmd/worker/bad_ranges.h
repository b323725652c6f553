/* SPDX-License-Identifier: GPL-2.0-only */
/* bad_ranges.h - passes unreadable ranges from this node's scrub to work_rewrite.c, in /run. */
#ifndef CM_CLVMD_BAD_RANGES_H
#define CM_CLVMD_BAD_RANGES_H

#include "lib/metadata/mir.h"

#define BAD_RANGES_MAX		64U
#define BAD_RANGE_MAX_SECT	2048U

struct bad_ranges {
	uint32_t count;
	struct leg_range {
		uint32_t leg;
		uint64_t start_sect, len_sect;
	} range[BAD_RANGES_MAX];
};

/* Joins adjacent ranges. Returns false if there is no room. */
bool bad_ranges_add(struct bad_ranges *ranges, uint32_t leg, uint64_t start_sect,
		    uint64_t len_sect);

/* 0, or a negative errno with @err. */
int bad_ranges_put(const struct mir *mir, const struct bad_ranges *ranges,
		   struct cm_errmsg *err) CM_MUST_CHECK;
/* Removes them. There are none unless they were found on the same legs and extents. */
struct bad_ranges bad_ranges_take(const struct mir *mir);
void bad_ranges_drop(void);

#endif
