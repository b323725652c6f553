/* SPDX-License-Identifier: GPL-2.0-only */
/* restored_legs.c - see restored_legs.h. */
#include "lib/mirror/restored_legs.h"

#include <string.h>
#include <sys/param.h>

#include "lib/format/legs.h"
#include "lib/mirror/stale_mark.h"

static uint32_t legs_of(const struct mir *mir)
{
	return mir->is_plain ? 1 : mir_real_legs(mir);
}

static const struct mir_sub *leg_at(const struct mir *mir, uint32_t nr)
{
	return mir->is_plain ? &mir->self : &mir->leg[nr];
}

static uint64_t off_at(const struct mir_seg *seg, uint32_t stripe, uint64_t sect)
{
	return seg->area[stripe].off_sect + (sect - seg->start_sect) / seg->area_count;
}

static uint64_t segments_share(const struct mir_seg *a, const struct mir_seg *b, uint64_t *reach)
{
	uint64_t start = MAX(a->start_sect, b->start_sect), shared = 0;
	uint64_t end = MIN(a->start_sect + a->len_sect, b->start_sect + b->len_sect);

	if (start >= end || a->area_count != b->area_count || a->stripe_sect != b->stripe_sect)
		return 0;
	for (uint32_t i = 0; i < a->area_count; i++)
		if (!strcmp(a->area[i].pv_uuid, b->area[i].pv_uuid) &&
		    off_at(a, i, start) == off_at(b, i, start))
			shared += (end - start) / a->area_count;
	if (shared)
		*reach = MAX(*reach, end);
	return shared;
}

/* The sectors that both map to the same place. Raises *@reach to the end of the last one. */
static uint64_t subs_share(const struct mir_sub *a, const struct mir_sub *b, uint64_t *reach)
{
	uint64_t shared = 0;

	for (uint32_t i = 0; i < a->seg_count; i++)
		for (uint32_t k = 0; k < b->seg_count; k++)
			shared += segments_share(&a->seg[i], &b->seg[k], reach);
	return shared;
}

bool restored_keeps_log(const struct mir *restored, const struct mir *present)
{
	if (restored->leg_count != present->leg_count ||
	    restored->log_count != present->log_count ||
	    restored->log.len_sect != present->log.len_sect ||
	    restored->region_size_sect != present->region_size_sect ||
	    (restored->has_log && strcmp(restored->log_uuid, present->log_uuid) != 0))
		return false;
	/* An outdated mark would make a core log start from another leg. */
	if (!restored->has_log && (stale_legs_marked(restored) & ~stale_legs_marked(present)))
		return false;
	for (uint32_t i = 0; i < mir_sub_count(restored); i++) {
		const struct mir_sub *a = mir_sub_at(restored, i), *b = mir_sub_at(present, i);

		if (strcmp(a->uuid, b->uuid) != 0 ||
		    subs_share(a, b, &(uint64_t){ 0 }) != MIN(a->len_sect, b->len_sect))
			return false;
	}
	return true;
}

bool restored_legs_find(const struct mir *restored, const struct mir *present, uint32_t current,
			uint32_t *good)
{
	uint64_t shared[LEGS_MAX] = { 0 }, reach = 0;

	for_each_leg(nr, legs_of(restored)) {
		for_each_leg(other, legs_of(present)) {
			uint64_t sectors = subs_share(leg_at(restored, nr), leg_at(present, other),
						      &reach);

			shared[nr] += current & leg_bit(other) ? sectors : 0;
		}
	}
	*good = 0;
	for_each_leg(nr, legs_of(restored))
		if (shared[nr] == reach)
			*good |= leg_bit(nr);
	return reach;
}
