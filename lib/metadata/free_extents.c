/* SPDX-License-Identifier: GPL-2.0-only */
/* free_extents.c - see free_extents.h. */
#include "lib/metadata/free_extents.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* The start of an area of @seg on PV @pv_key that overlaps @wanted, or -1. */
static int64_t segment_overlap(const struct dm_config_node *seg, const char *pv_key,
			       struct extent_range wanted)
{
	const struct dm_config_value *area = mir_src_list(seg, "stripes");
	int64_t len = dm_config_find_int64(seg->child, "extent_count", 0);
	int64_t stripes = dm_config_find_int64(seg->child, "stripe_count", 1);

	if (!area)	/* the mirror of a pvmove lies directly on PVs */
		area = mir_src_list(seg, "mirrors");
	else if (stripes > 1)
		len /= stripes;
	for (; area && area->next; area = area->next->next)
		if (area->type == DM_CFG_STRING && area->next->type == DM_CFG_INT &&
		    !strcmp(area->v.str, pv_key) && area->next->v.i >= 0 &&
		    area->next->v.i < wanted.end && len > wanted.start - area->next->v.i)
			return area->next->v.i;
	return -1;
}

static int64_t overlap(const struct mir_src *src, const char *pv_key, struct extent_range wanted)
{
	int64_t start = -1;

	for (const struct dm_config_node *lv = src->lvs->child; lv && start < 0; lv = lv->sib)
		for (const struct dm_config_node *seg = lv->child; seg && start < 0; seg = seg->sib)
			if (seg->child)
				start = segment_overlap(seg, pv_key, wanted);
	return start;
}

static int64_t range_search(const struct mir_src *src, const char *pv_key,
			    struct extent_range range, int64_t count)
{
	while (range.end - range.start >= count) {
		int64_t start = range.end - count;

		range.end = overlap(src, pv_key, (struct extent_range){ start, range.end });
		if (range.end < 0)
			return start;
	}
	return -1;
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

	if (extent_count <= 0 || !mir_src_has_word(pv, "status", "ALLOCATABLE"))
		return -1;
	for (const char *at = *ranges ? ranges : ":-"; at; at = strchr(at + 1, ':')) {
		struct extent_range range = extent_range_parse(at + 1, extent_count);
		int64_t start = range_search(src, pv->key, range, count);

		if (start > last)
			last = start;
	}
	return last;
}
