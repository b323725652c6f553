/* SPDX-License-Identifier: GPL-2.0-only */
/* free_extents.c - see free_extents.h. */
#include "lib/metadata/free_extents.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* The areas that are in use on one PV. */
struct areas {
	size_t count;
	struct extent_range *at;	/* NULL while they are counted */
};

static void areas_list(const struct mir_src *src, const char *pv_key, struct areas *used)
{
	used->count = 0;
	if (!src->lvs)
		return;
	for_each_section(lv, src->lvs) {
		for_each_area(area, lv) {
			int64_t end = area.start + MIN(area.count, INT64_MAX - area.start);

			if (strcmp(area.below, pv_key) != 0)
				continue;
			if (used->at)
				used->at[used->count] = (struct extent_range){ area.start, end };
			used->count++;
		}
	}
}

static int last_first(const void *left, const void *right)
{
	const struct extent_range *a = left, *b = right;

	return (a->end < b->end) - (a->end > b->end);
}

static int64_t range_search(const struct areas *used, struct extent_range range, int64_t count)
{
	for (size_t i = 0; i < used->count && used->at[i].end > range.end - count; i++)
		range.end = MIN(range.end, used->at[i].start);
	return range.end - range.start >= count ? range.end - count : -1;
}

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
	int64_t extent_count = dm_config_find_int64(pv->child, "pe_count", 0), last = -1;
	struct areas used = { 0, NULL };

	if (extent_count <= 0 || !mir_src_has_word(pv, "status", "ALLOCATABLE"))
		return -1;
	areas_list(src, pv->key, &used);
	used.at = calloc(used.count + 1, sizeof(*used.at));
	if (!used.at)
		return -1;
	areas_list(src, pv->key, &used);
	qsort(used.at, used.count, sizeof(*used.at), last_first);
	for (const char *at = *ranges ? ranges : ":-"; at; at = strchr(at + 1, ':')) {
		struct extent_range range = extent_range_parse(at + 1, extent_count);
		int64_t start = range_search(&used, range, count);

		if (start > last)
			last = start;
	}
	free(used.at);
	return last;
}

int free_extents_map(const struct mir_src *src, const struct dm_config_node *pv, struct bits *map)
{
	int64_t count = dm_config_find_int64(pv->child, "pe_count", 0);
	struct areas used = { 0, NULL };
	int r;

	if (count <= 0 || count > UINT32_MAX)
		return -EBADMSG;
	areas_list(src, pv->key, &used);
	used.at = calloc(used.count + 1, sizeof(*used.at));
	r = used.at ? bits_alloc(map, (uint64_t)count) : -ENOMEM;
	if (!r) {
		areas_list(src, pv->key, &used);
		bits_fill(map, true);
	}
	for (size_t i = 0; !r && i < used.count; i++)
		if (used.at[i].start < MIN(used.at[i].end, count))
			bits_clear_range(map, (uint64_t)used.at[i].start,
					 (uint64_t)MIN(used.at[i].end, count));
	free(used.at);
	return r;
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
