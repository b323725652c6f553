/* SPDX-License-Identifier: GPL-2.0-only */
/* move.c - reads a move from the metadata, and derives the temporary leg. */
#include "lib/metadata/move.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lib/metadata/free_extents.h"

/* Redirects @area if it moves. Returns how many sectors, up to @len_sect, follow it. */
static uint64_t area_map(const struct move *move, struct mir_area *area, uint64_t len_sect)
{
	uint64_t at = area->off_sect;

	area->is_staying = true;
	if (strcmp(area->pv_uuid, move->source_pv) != 0)
		return len_sect;
	for (uint32_t i = 0; i < move->range_count; i++) {
		const struct move_range *range = &move->range[i];

		if (at < range->source_sect) {
			len_sect = MIN(len_sect, range->source_sect - at);
		} else if (at - range->source_sect < range->len_sect) {
			*area = range->destination;
			area->off_sect += at - range->source_sect;
			return MIN(len_sect, range->source_sect + range->len_sect - at);
		}
	}
	return len_sect;
}

/* Maps @seg from @done_sect on, as far as all of its stripes stay contiguous. */
static int64_t segment_map(const struct mir *mir, const struct mir_seg *seg, uint64_t done_sect,
			   struct mir_seg *out)
{
	uint64_t area_sect = (seg->len_sect - done_sect) / seg->area_count, moving = 0;

	*out = *seg;
	out->area = dm_pool_alloc(mir->mem, seg->area_count * sizeof(*out->area));
	if (!out->area)
		return -ENOMEM;
	for (uint32_t i = 0; i < seg->area_count; i++) {
		out->area[i] = seg->area[i];
		out->area[i].off_sect += done_sect / seg->area_count;
		area_sect = area_map(mir->move, &out->area[i], area_sect);
		moving += !out->area[i].is_staying;
	}
	out->start_sect += done_sect;
	out->len_sect = area_sect * seg->area_count;
	return (int64_t)(area_sect * moving);
}

int64_t move_map(const struct mir *mir, const struct mir_sub *sub, struct mir_sub *moved)
{
	size_t room = sub->seg_count + 2 * (size_t)mir->move->range_count;
	int64_t moved_sect = 0;

	*moved = *sub;
	moved->seg_count = 0;
	moved->seg = dm_pool_alloc(mir->mem, room * sizeof(*moved->seg));
	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++) {
		for (uint64_t done = 0; done < seg->len_sect;) {
			int64_t sect = -ENOMEM;

			/* Only segments that overlap on their PV could need more room. */
			if (moved->seg && moved->seg_count < room)
				sect = segment_map(mir, seg, done, &moved->seg[moved->seg_count]);
			if (sect < 0)
				return sect;
			moved_sect += sect;
			done += moved->seg[moved->seg_count++].len_sect;
		}
	}
	return moved_sect;
}

void move_regions(const struct mir *mir, struct bits *regions)
{
	const struct mir_sub *leg;

	if (!mir->has_temporary_leg)
		return;
	leg = &mir->leg[mir->leg_count - 1];
	for_each_sub_area(area, leg)
		if (!area->is_staying)
			bits_set_range(regions, seg->start_sect / mir->region_size_sect,
				       howmany(seg->start_sect + seg->len_sect,
					       mir->region_size_sect));
}

/* ---- reading ---- */

/* Pairs the extents of @list with those of @to. Returns whether their numbers agree. */
static bool ranges_pair(const struct mir_src *src, const char *list, const struct mir_sub *to,
			struct move *move)
{
	const struct dm_config_node *pv = mir_src_pv(src, move->source_pv);
	const struct mir_seg *seg = to->seg;
	uint64_t done = 0;

	for (list = strchr(list, ':'); pv && list; list = strchr(list + 1, ':')) {
		struct extent_range from = extent_range_parse(list + 1, UINT32_MAX);
		uint64_t base = (uint64_t)dm_config_find_int64(pv->child, "pe_start", 0);
		uint64_t at = base + (uint64_t)from.start * src->extent_sect;
		uint64_t end = base + (uint64_t)from.end * src->extent_sect;

		while (at < end) {
			struct move_range *range = &move->range[move->range_count++];

			if (done == to->len_sect || seg->area_count != 1)
				return false;
			range->source_sect = at;
			range->len_sect = MIN(end - at, seg->start_sect + seg->len_sect - done);
			range->destination = seg->area[0];
			range->destination.off_sect += done - seg->start_sect;
			at += range->len_sect;
			done += range->len_sect;
			seg += done == seg->start_sect + seg->len_sect;
		}
	}
	return done == to->len_sect;
}

static int destination_read(struct mir_src *src, const char *name, struct move *move)
{
	const char *list = mir_src_tag_suffix(mir_src_lv(src, name), MOVE_TAG_FROM);
	struct mir_sub to;
	int r = mir_src_sub(src, name, &to);

	move->destination_lv = name;
	move->has_failed = mir_src_has_word(mir_src_lv(src, name), "tags", MOVE_TAG_FAILED);
	if (r == -ENOMEM)
		return r;
	if (r || !list)
		return 0;
	(void)snprintf(move->source_pv, sizeof(move->source_pv), "%s", list);
	move->extent_count = to.len_sect / src->extent_sect;
	move->range = dm_pool_alloc(src->mem, (strlen(list) + to.seg_count) * sizeof(*move->range));
	if (!move->range)
		return -ENOMEM;
	if (!ranges_pair(src, list, &to, move))
		move->range_count = 0;
	return 0;
}

/* Returns the mask of the moving legs. Drops the ranges unless they fit one leg and the log. */
static int ranges_check(const struct mir *mir, struct move *move)
{
	uint64_t left_sect = 0;
	struct mir_sub moved;
	uint32_t legs = 0;

	for (uint32_t i = 0; i < move->range_count; i++)
		left_sect += move->range[i].len_sect;
	for (uint32_t i = 0; i < mir_sub_count(mir); i++) {
		int64_t sect = move_map(mir, mir_sub_at(mir, i), &moved);

		if (sect < 0)
			return -ENOMEM;
		left_sect -= (uint64_t)sect;
		if (sect && i < mir->leg_count)
			legs |= 1U << i;
	}
	if (!left_sect && !(legs & (legs - 1)) && !(legs && mir->leg_count == MIR_LEGS_MAX))
		return (int)legs;
	move->range_count = 0;
	return 0;
}

/* The leg has the UUID of the mirror, because it can outlast the destination LV. */
static int leg_append(struct mir_src *src, struct mir *mir, uint32_t source)
{
	struct mir_sub *leg = &mir->leg[mir->leg_count];

	if (move_map(mir, &mir->leg[source], leg) < 0)
		return -ENOMEM;
	memcpy(leg->uuid, mir->lv_uuid, sizeof(leg->uuid));
	leg->lv_name = mir_src_join(src, mir->lv_name, MOVE_SUFFIX);
	leg->dm_name = mir_src_join(src, mir->dm_name, MOVE_SUFFIX);
	leg->dm_uuid = mir_src_join(src, mir->dm_uuid, "-" MIR_LEG_LAYER);
	leg->is_read_only = false;
	mir->leg_count++;
	mir->has_temporary_leg = true;
	return leg->lv_name && leg->dm_name && leg->dm_uuid ? 0 : -ENOMEM;
}

int move_read(struct mir_src *src, struct mir *mir)
{
	const struct dm_config_node *lv = mir_src_lv(src, mir->lv_name);
	const char *name = mir_src_join(src, mir->lv_name, MOVE_SUFFIX);
	struct move *move = dm_pool_zalloc(src->mem, sizeof(*move));
	int legs;

	if (!name || !move || (mir_src_lv(src, name) && destination_read(src, name, move)))
		return -ENOMEM;
	move->has_failed |= move->destination_lv && mir_src_has_word(lv, "tags", MOVE_TAG_FAILED);
	move->tag = mir_src_has_word(lv, "tags", MOVE_TAG_PLAIN) ? MOVE_TAG_PLAIN : MOVE_TAG;
	if (!move->destination_lv && !mir_src_has_word(lv, "tags", move->tag))
		return 0;
	mir->move = move;
	mir->mem = src->mem;
	legs = ranges_check(mir, move);
	if (legs > 0)
		return leg_append(src, mir, (uint32_t)__builtin_ctz((uint32_t)legs));
	/* dm-mirror needs two legs. */
	return !legs && mir->leg_count == 1 ? leg_append(src, mir, 0) : legs;
}
