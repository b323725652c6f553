/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/vote.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define SECTOR_BYTES 512U

/* The largest group of legs that agree in the sector at @at, or 0 if another is as large. */
static uint32_t majority_of(uint8_t *const *buf, uint32_t legs, size_t at)
{
	uint32_t majority = 0;
	int most = 0;

	while (legs) {
		const uint8_t *data = buf[leg_next(legs, 0)] + at;
		uint32_t group = 0;
		int count;

		for_each_leg(nr, legs)
			if (!memcmp(data, buf[nr] + at, SECTOR_BYTES))
				group |= leg_bit(nr);
		count = __builtin_popcount(group);
		if (count >= most)
			majority = count > most ? group : 0;
		most = MAX(most, count);
		legs &= ~group;
	}
	return majority;
}

uint32_t vote_apply(uint8_t *const *buf, uint32_t legs, size_t len_bytes)
{
	uint32_t changed = 0;

	for (size_t at = 0; at < len_bytes; at += SECTOR_BYTES) {
		uint32_t majority = majority_of(buf, legs, at);
		uint32_t outvoted = majority ? legs & ~majority : 0;

		for_each_leg(nr, outvoted)
			memcpy(buf[nr] + at, buf[leg_next(majority, 0)] + at, SECTOR_BYTES);
		changed |= outvoted;
	}
	return changed;
}

bool vote_request(const struct compare *compare, const char *vg, const char *lv, uint64_t *at_sect,
		  char request[VOTE_REQUEST_BYTES])
{
	uint64_t region_sect = compare->region_bytes / SECTOR_BYTES;
	int len = snprintf(request, VOTE_REQUEST_BYTES, "change empty=1 vg=%.128s lv=%.128s vote=",
			   vg, lv);
	uint32_t count = 0;

	COMPARE_EACH(suspect, compare) {
		uint64_t start = suspect->region_nr * region_sect;
		uint64_t end = MIN(start + region_sect, compare->size_bytes / SECTOR_BYTES);

		for (; vote_is_needed(suspect) && *at_sect < end; count++) {
			if (count == VOTE_RANGES_MAX)
				return true;
			start = MAX(start, *at_sect);
			*at_sect = MIN(start + VOTE_RANGE_SECT, end);
			len += snprintf(request + len, VOTE_REQUEST_BYTES - (size_t)len,
					"%" PRIu64 "+%" PRIu64 ",", start, *at_sect - start);
		}
	}
	return count;
}

bool vote_range_next(const char **list, uint64_t size_sect, uint64_t *start_sect,
		     uint64_t *len_sect)
{
	char *end;
	uint64_t start = strtoull(*list, &end, 10);
	uint64_t len = *end == '+' ? strtoull(end + 1, &end, 10) : 0;

	if (*end != ',' || !len || len > VOTE_RANGE_SECT || start >= size_sect ||
	    len > size_sect - start)
		return false;
	*list = end + 1;
	*start_sect = start;
	*len_sect = len;
	return true;
}
