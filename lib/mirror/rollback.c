/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/rollback.h"

#include <string.h>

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
	return strstr(text, "\"" STALE_TAG_ROLLBACK);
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

static unsigned int sub_age(const struct mir *mir, const struct leg_view *view,
			    const struct mir_sub *sub)
{
	unsigned int age = 0;

	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++)
		for (const struct mir_area *at = seg->area; at < seg->area + seg->area_count; at++)
			age |= has_lost_writes(mir, view, at->pv_uuid) ? SOME_OLD : SOME_NEW;
	return age;
}

static void start_judge(const struct leg_view *view, struct rollback *rollback)
{
	rollback->bars_start = rollback->snapshot_count || (rollback->legs & view->states.current);
}

void rollback_judge(const struct mir *mir, const struct leg_view *view, struct rollback *rollback)
{
	unsigned int origin = mir->is_plain ? sub_age(mir, view, &mir->self) : 0;

	rollback->legs = rollback->snapshot_count = 0;
	for_each_leg(nr, mir->is_plain ? 0 : mir_real_legs(mir)) {
		unsigned int age = sub_age(mir, view, &mir->leg[nr]);

		origin |= age;
		if ((age & SOME_OLD) && !stale_leg_is_marked(mir, &mir->leg[nr]))
			rollback->legs |= leg_bit(nr);
	}
	/* A store that went back together with its whole origin still fits it. */
	for (uint32_t i = 0; (origin & SOME_NEW) && i < mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &mir->snapshot[i];

		if (!snapshot->is_marked_invalid && snapshot != mir->merging &&
		    (sub_age(mir, view, &snapshot->store) & SOME_OLD))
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
