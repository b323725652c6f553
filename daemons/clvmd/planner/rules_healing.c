/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_healing.c - activates inactive mirrors until their legs catch up, or a merge ends. */
#include <string.h>

#include "daemons/clvmd/planner/rules.h"

#define DELAY_MS	15000U	/* a user's own activation comes first, as after a boot */
#define CANCEL_MS	45000U	/* more for a merge, which lvremove can cancel until then */
#define TURN_MS		10000U	/* for each lower node */
#define RETRY_MS	15000U	/* doubles with each attempt, to about an hour */
#define DOUBLINGS_MAX	8U
#define STALL_MS	30000U
#define AT_ONCE		4U

bool lv_is_left_stale(const struct model_lv *lv)
{
	return lv->listed_ms && lv->listing.stale && lv->vg->lockspace &&
	       (lv->is_temporary || !lv_may_have_devices(lv));
}

bool lv_needs_healing(const struct model_lv *lv)
{
	if (lv_may_have_devices(lv))
		return lv->listed_ms && lv->is_temporary;
	return lv->listed_ms && lv->vg->lockspace &&
	       (lv->listing.stale || lv->listing.is_unsynced || lv->listing.has_merge);
}

void heal_ended(struct model_lv *lv)
{
	lv->healing.attempts = MIN(lv->healing.attempts + 1, DOUBLINGS_MAX);
}

static void begin_plan(struct plan *plan, struct model_lv *lv, bool has_room)
{
	bool is_healable = lv_needs_healing(lv) &&
			   (!lv->listing.stale || lv->listing.stale == STALE_HEALABLE ||
			    lv->listing.has_merge);
	uint64_t at_ms;

	if (!is_healable)
		lv->healing.attempts = 0;
	if (!is_healable || lv_may_have_devices(lv) || !plan->model->is_quorate) {
		lv->healing.ready_ms = 0;
		return;
	}
	if (!lv->healing.ready_ms)
		lv->healing.ready_ms = plan->schedule.now_ms;
	at_ms = lv->healing.ready_ms + DELAY_MS + (uint64_t)plan->model->rank * TURN_MS;
	if (lv->listing.has_merge && lv->listing.stale != STALE_HEALABLE)
		at_ms += CANCEL_MS;
	if (lv->heal.ended_ms)
		at_ms = MAX(at_ms, lv->heal.ended_ms + (RETRY_MS << lv->healing.attempts));
	at_ms = MAX(at_ms, lv->healing.shared_ms + RETRY_MS);
	if (has_room)
		(void)job_start_at(&plan->schedule, &lv->heal, at_ms);
}

static bool is_copying(const struct model_lv *lv)
{
	const struct leg_states *states = &lv->legs.states;

	if (lv->listing.has_merge || (lv->is_origin && !*lv->record.log_uuid))
		return lv->listing.has_merge;
	if (lv->record.move || (states->live & ~states->current) || legs_in_comparison(lv))
		return true;
	return !lv->log.is_copied && states->live == leg_set_all(&lv->legs.set);
}

/* A mirrored store is active for as long as its origin is. */
static void store_plan(struct plan *plan, struct model_lv *lv)
{
	struct model_lv *origin = model_lv_find(plan->model, lv->record.origin);
	uint64_t until_ms = NEVER;

	if (plan->model->logs_ms <= lv->changed_ms || is_copying(lv)) {
		lv->healing.stalled_ms = 0;
	} else {
		lv->healing.stalled_ms = lv->healing.stalled_ms ?: plan->schedule.now_ms;
		until_ms = lv->healing.stalled_ms + (legs_awaited(lv) ? STALL_MS : 0);
	}
	if (origin)
		origin->healing.store_ms = MAX(origin->healing.store_ms, until_ms);
}

static void end_plan(struct plan *plan, struct model_lv *lv)
{
	uint64_t at_ms;

	if (!lv->is_temporary || !lv_is_active(lv) || !plan->model->is_quorate ||
	    plan->model->logs_ms <= lv->changed_ms || is_copying(lv)) {
		lv->healing.stalled_ms = 0;
		return;
	}
	if (!lv->healing.stalled_ms)
		lv->healing.stalled_ms = plan->schedule.now_ms;
	at_ms = lv->healing.stalled_ms + (legs_awaited(lv) ? STALL_MS : 0);
	at_ms = MAX(at_ms, lv->healing.store_ms);
	if (lv->end_heal.ended_ms)
		at_ms = MAX(at_ms, lv->end_heal.ended_ms + RETRY_MS);
	(void)job_start_at(&plan->schedule, &lv->end_heal, at_ms);
}

/* Its copy is over, and a guest may keep it for months. */
static bool is_held_open(const struct model_lv *lv)
{
	return lv->healing.stalled_ms && lv->end_heal.failures;
}

void rule_healing(struct plan *plan)
{
	struct model *model = plan->model;
	const struct model_vg *vg;
	struct model_lv *lv;
	uint64_t alarms = 1;
	uint32_t count = 0;

	dm_list_iterate_items(lv, &model->lvs) {
		count += lv->is_temporary && lv_may_have_devices(lv) && !is_held_open(lv) &&
			 !lv->record.move;
		if (*lv->record.origin)
			store_plan(plan, lv);
	}
	dm_list_iterate_items(lv, &model->lvs) {
		begin_plan(plan, lv, count < AT_ONCE);
		if (!*lv->record.origin)
			end_plan(plan, lv);
		lv->healing.store_ms = 0;
		if (lv_needs_healing(lv))
			alarms += cm_hash64(hash_add(lv->listing.stale, lv->is_temporary),
					    lv->listing.name, strlen(lv->listing.name));
	}
	/* An earlier monitor's alarms stand until their VG has been read. */
	dm_list_iterate_items(vg, &model->vgs)
		alarms += !vg->metadata.ended_ms;
	(void)job_follow(&plan->schedule, &model->stale_alarms, alarms,
			 (struct cadence){ 0, 0, NEVER });
}
