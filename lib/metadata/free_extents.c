/* SPDX-License-Identifier: GPL-2.0-only */
/* free_extents.c - see free_extents.h. */
#include "lib/metadata/free_extents.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

static int64_t number_take(const char **text, int64_t otherwise)
{
	unsigned long long number;
	char *end;

	if (!isdigit((unsigned char)**text))
		return otherwise;
	number = strtoull(*text, &end, 10);
	*text = end;
	return number < UINT32_MAX ? (int64_t)number : UINT32_MAX;
}

struct extent_range extent_range_parse(const char *text, int64_t extent_count)
{
	struct extent_range range = { .start = number_take(&text, 0) };
	char sign = *text;

	text += sign == '-' || sign == '+';
	range.end = sign == '-' ? number_take(&text, extent_count) + 1 :
				  range.start + number_take(&text, 1);
	if (*text && *text != ':')
		range.end = range.start;
	if (range.end > extent_count)
		range.end = extent_count;
	return range;
}

int64_t free_extents_find(const struct mir_src *src, const struct dm_config_node *pv,
			  const char *ranges, int64_t count)
{
	int64_t last = -1;
	struct bits map;

	if (!mir_src_has_word(pv, "status", "ALLOCATABLE") || free_extents_map(src, pv, &map))
		return -1;
	for (const char *at = *ranges ? ranges : ":-"; at; at = strchr(at + 1, ':')) {
		struct extent_range range = extent_range_parse(at + 1, (int64_t)map.count);

		for (int64_t start = range.start, end; start < range.end; start = end) {
			start = (int64_t)bits_next_set(&map, (uint64_t)start);
			end = (int64_t)bits_next_zero(&map, (uint64_t)start);
			if (MIN(end, range.end) - start >= count)
				last = MAX(last, MIN(end, range.end) - count);
		}
	}
	bits_free(&map);
	return last;
}

int free_extents_map(const struct mir_src *src, const struct dm_config_node *pv, struct bits *map)
{
	int64_t count = dm_config_find_int64(pv->child, "pe_count", 0);
	int r = count > 0 && count <= UINT32_MAX ? bits_alloc(map, (uint64_t)count) : -EBADMSG;

	if (r)
		return r;
	bits_fill(map, true);
	if (!src->lvs)
		return 0;
	for_each_section(lv, src->lvs) {
		for_each_area(area, lv) {
			int64_t len = MIN(area.count, count - area.start);

			if (len > 0 && !strcmp(area.below, pv->key))
				bits_clear_range(map, (uint64_t)area.start,
						 (uint64_t)(area.start + len));
		}
	}
	return 0;
}

bool extents_are_used(const struct mir_src *src, const struct mir_area *area, uint64_t len_sect)
{
	const struct dm_config_node *pv = mir_src_pv(src, area->pv_uuid);
	struct bits map;
	uint64_t start;
	bool is_used;

	if (!pv || free_extents_map(src, pv, &map))
		return pv;
	start = (area->off_sect - (uint64_t)dm_config_find_int64(pv->child, "pe_start", 0)) /
		src->extent_sect;
	is_used = start < map.count &&
		  bits_next_zero(&map, start) < MIN(start + len_sect / src->extent_sect, map.count);
	bits_free(&map);
	return is_used;
}
