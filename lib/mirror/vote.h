/* SPDX-License-Identifier: GPL-2.0-only */
/* vote.h - the majority among the legs of a mirror, sector by sector. Pure. */
#ifndef CM_MIRROR_VOTE_H
#define CM_MIRROR_VOTE_H

#include "lib/format/legs.h"
#include "lib/mirror/compare.h"

/* All writers wait for the ranges of one request. */
#define VOTE_RANGE_SECT		2048U
#define VOTE_RANGES_MAX		32U
#define VOTE_REQUEST_BYTES	1536U

/*
 * @buf has the same @len_bytes of each leg of the mask @legs. Gives each sector the contents that
 * more legs have than any other, and leaves ties alone. Returns the legs whose buffers changed.
 */
uint32_t vote_apply(uint8_t *const *buf, uint32_t legs, size_t len_bytes);

static inline bool vote_is_needed(const struct compare_suspect *suspect)
{
	return suspect->verdict == COMPARE_DIFFER && suspect->is_outvoted;
}

/*
 * The next request that has clvmd vote on the suspects that need it, from sector *@at_sect on.
 * Returns false if none is left.
 */
bool vote_request(const struct compare *compare, const char *vg, const char *lv, uint64_t *at_sect,
		  char request[VOTE_REQUEST_BYTES]);
/* Takes "START+LENGTH," from the vote= of a request. False at its end, or if that is invalid. */
bool vote_range_next(const char **list, uint64_t size_sect, uint64_t *start_sect,
		     uint64_t *len_sect);

#endif
