/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/rollback.h"

#include <string.h>

#include "lib/metadata/metadata_search.h"
#include "lib/mirror/leg_compare.h"
#include "lib/mirror/stale_mark.h"

/* @pv_uuid may be NULL, for any PV. */
static bool is_tagged(const struct mir *mir, const char *pv_uuid)
{
	size_t len = strlen(STALE_TAG_ROLLBACK);

	for (const char *const *tag = mir_vg_tags(mir); *tag; tag++)
		if (!strncmp(*tag, STALE_TAG_ROLLBACK, len) &&
		    (!pv_uuid || !strcmp(*tag + len, pv_uuid)))
			return true;
	return false;
}

bool rollback_text_is_tagged(const char *text)
{
	return metadata_has_tag_prefix(text, STALE_TAG_ROLLBACK);
}

bool rollback_is_tagged(const struct mir *mir)
{
	return is_tagged(mir, NULL);
}

bool rollback_needs_checkpoint(const struct mir *mir)
{
	return leg_compare_needed(mir) || mir->snapshot_count;
}

/* A record that is as new as one on an untouched PV shows that this LV has lost no write. */
static bool has_lost_writes(const struct mir *mir, const struct leg_view *view, const char *pv_uuid)
{
	uint32_t valid = view->states.gen ? view->states.current & ~view->unreadable : 0;
	uint32_t here = 0, untouched = 0;

	for_each_leg(nr, view->legs.set.logs) {
		const char *holder = leg_record_pv(mir, nr);

		here |= strcmp(holder, pv_uuid) ? 0 : leg_bit(nr);
		untouched |= is_tagged(mir, holder) ? 0 : leg_bit(nr);
	}
	return (here & view->rolled_back) ||
	       (is_tagged(mir, pv_uuid) && !((here & valid) && (untouched & valid)));
}

enum { SOME_OLD = 1, SOME_NEW = 2 };

static unsigned int seg_age(const struct mir *mir, const struct leg_view *view,
			    const struct mir_seg *seg)
{
	unsigned int age = 0;

	for (const struct mir_area *at = seg->area; at < seg->area + seg->area_count; at++)
		age |= has_lost_writes(mir, view, at->pv_uuid) ? SOME_OLD : SOME_NEW;
	return age;
}

/* Of its segments that overlap @range, or of all if that is NULL. */
static unsigned int sub_age(const struct mir *mir, const struct leg_view *view,
			    const struct mir_sub *sub, const struct mir_seg *range)
{
	unsigned int age = 0;

	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++)
		if (!range || (seg->start_sect < range->start_sect + range->len_sect &&
			       range->start_sect < seg->start_sect + seg->len_sect))
			age |= seg_age(mir, view, seg);
	return age;
}

/* The first of @legs that is old only where all of them are, as a mask; or 0. */
static uint32_t best_leg(const struct mir *mir, const struct leg_view *view, uint32_t legs)
{
	for_each_leg(nr, legs) {
		const struct mir_sub *leg = &mir->leg[nr];
		unsigned int others = 0;

		for (const struct mir_seg *seg = leg->seg; seg < leg->seg + leg->seg_count; seg++)
			for_each_leg(other, legs & ~leg_bit(nr))
				if (seg_age(mir, view, seg) & SOME_OLD)
					others |= sub_age(mir, view, &mir->leg[other], seg);
		if (!(others & SOME_NEW))
			return leg_bit(nr);
	}
	return 0;
}

/* The old legs of a mirrored store become stale, like those of any mirror. */
static unsigned int store_age(const struct mir *mir, const struct leg_view *view,
			      const struct mir_snapshot *snapshot)
{
	const struct mir *store = snapshot->mirror;
	unsigned int all = sub_age(mir, view, &snapshot->store, NULL);

	if (!store)
		return all;
	for_each_leg(nr, mir_real_legs(store)) {
		unsigned int age = sub_age(mir, view, &store->leg[nr], NULL);

		if (age == SOME_NEW && !stale_leg_is_marked(store, &store->leg[nr]))
			return age;
		all |= age;
	}
	return all;
}

static void start_judge(const struct leg_view *view, struct rollback *rollback)
{
	rollback->bars_start = rollback->snapshot_count || (rollback->legs & view->states.current);
}

void rollback_judge(const struct mir *mir, const struct leg_view *view, struct rollback *rollback)
{
	unsigned int origin = mir->is_plain ? sub_age(mir, view, &mir->self, NULL) : 0;
	uint32_t legs = mir->is_plain ? 0 : mir_real_legs(mir);
	bool is_origin_whole = false;
	uint32_t current = view->states.current & view->legs.set.images & ~stale_legs_marked(mir);

	rollback->legs = rollback->snapshot_count = 0;
	for_each_leg(nr, legs) {
		unsigned int age = sub_age(mir, view, &mir->leg[nr], NULL);

		origin |= age;
		if (stale_leg_is_marked(mir, &mir->leg[nr]))
			continue;
		is_origin_whole |= age == SOME_NEW;
		if (age & SOME_OLD)
			rollback->legs |= leg_bit(nr);
	}
	/* If all went back, then perhaps to different moments: the others follow one. */
	if (!(current & ~rollback->legs))
		rollback->legs &= ~best_leg(mir, view, current);
	is_origin_whole |= origin == SOME_NEW;
	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &mir->snapshot[i];
		unsigned int store = store_age(mir, view, snapshot);
		/* A snapshot reads both, so both must be untouched, or have gone back together. */
		bool fits = store == SOME_NEW ? is_origin_whole : (store | origin) == SOME_OLD;

		if (!snapshot->is_marked_invalid && !fits)
			rollback->snapshot[rollback->snapshot_count++] = snapshot;
	}
	start_judge(view, rollback);
}

void rollback_read(const struct mir *mir, struct rollback *rollback)
{
	struct leg_view view;

	leg_view_read(mir, &view);
	rollback_judge(mir, &view, rollback);
	/* Even if the other legs are absent: these must not start alone. */
	rollback->legs = leg_view_markable(mir, &view, rollback->legs, 0);
	start_judge(&view, rollback);
}
