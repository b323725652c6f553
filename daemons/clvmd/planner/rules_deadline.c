/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rules_deadline.c - guards, holds, and the time from which a PV that hangs counts as missing.
 * LVM scans the PVs of all VGs, so one VG with a deadline and a prompt PV is enough to hide any.
 */
#include "daemons/clvmd/planner/rules.h"

#define HIDDEN		1U	/* as a hide_ms, which has always passed */
#define UNDECIDED	(NEVER / 4)	/* a hide_ms that never passes; commands wait */
#define GUARDS_GAP_MS	200U
#define HUNG_MS		3000U
#define SOON_HUNG_MS	1000U	/* with a deadline, commands only wait for such a PV */
#define LUNS_MS		8000U	/* by then, the array's other LUNs are listed too */
#define SLOW_MS		1000U	/* a commit makes dozens of requests to each PV */
#define STUCK_MS	30000U
#define SCAN_GAP_MS	10000U
#define WATCHED_MS	5000U

void rule_guards(struct plan *plan, struct model_lv *lv)
{
	uint64_t input = hash_add(lv->serial, lv->vg->deadline_s);
	bool is_concerned = lv->vg->deadline_s || lv->guards.input;
	/* A new table may have guards for a deadline that the monitor has not read yet. */
	bool is_known = lv->vg->deadline_s ||
			(lv->vg->is_policy_known && lv->listed_ms > lv->changed_ms);

	for (uint32_t i = 0; i < lv->area_count; i++) {
		is_concerned |= lv->area[i].pv->guard.dev || lv->area[i].pv->map;
		input = hash_add(input, lv->area[i].pv->map);
		input = hash_add(input, 2U * lv->area[i].pv->sum.is_hung + !*lv->area[i].pv->uuid);
	}
	if (is_concerned && is_known && lv_is_active(lv) && !lv->is_changing &&
	    !lv->are_tables_stale)
		(void)job_follow(&plan->schedule, &lv->guards, input,
				 (struct cadence){ 0, GUARDS_GAP_MS, NEVER });
}

/* Since when a request to it has been waiting; NEVER if none is. */
static uint64_t waiting_since_ms(const struct model *model, const struct model_pv *pv)
{
	uint64_t since_ms = pv->probe.state == JOB_IDLE ? NEVER : pv->probe.started_ms;

	if (pv->write_probe.state != JOB_IDLE)
		since_ms = MIN(since_ms, pv->write_probe.started_ms);
	if (!pv->guard.age_s)
		return since_ms;
	return MIN(since_ms, model->guards_ms - MIN(model->guards_ms, pv->guard.age_s * 1000));
}

bool pv_is_hung(struct plan *plan, const struct model_pv *pv)
{
	return schedule_is_due(&plan->schedule, waiting_since_ms(plan->model, pv) + HUNG_MS);
}

static bool still_crawls(const struct model_pv *pv)
{
	return pv->hide_ms == HIDDEN && pv->vg->deadline_s &&
	       pv->write_probe.took_ms >= pv->vg->deadline_s * 1000ULL;
}

/* The probes run in step, so a node that is only busy delays all of them. */
static bool reads_slowly(const struct model_pv *slow)
{
	const struct model_pv *pv;

	dm_list_iterate_items(pv, &slow->vg->pvs)
		if (pv->dev && !pv->found.is_unreadable && !pv->sum.is_hung && pv->probe.ended_ms &&
		    pv->probe.took_ms + SLOW_MS <= slow->probe.took_ms)
			return true;
	return false;
}

/* An array can answer reads while writes hang. A commit would find that out under the VG lock. */
static void write_probes_plan(struct plan *plan, struct model_vg *vg)
{
	uint64_t suspects = 0;
	struct model_pv *pv;

	dm_list_iterate_items(pv, &vg->pvs)
		if (vg->deadline_s && (pv->sum.has_failed_leg || pv->guard.age_s > 1))
			suspects += hash_add(pv->dev, pv->sum.has_failed_leg);
	dm_list_iterate_items(pv, &vg->pvs) {
		struct job *job = &pv->write_probe;

		if (!pv->dev || !*pv->uuid || pv->found.is_unreadable || pv->is_offline)
			job->took_ms = 0;
		else if (still_crawls(pv))
			(void)job_start_at(&plan->schedule, job, 0);
		else if (!suspects)
			job->input = 0;
		else
			(void)job_follow(&plan->schedule, job, suspects,
					 (struct cadence){ 0, 0, NEVER });
	}
}

/* The longest deadline of a VG whose commands could go on without the hung PVs; or 0. */
static uint32_t usable_deadline_s(const struct model *model)
{
	const struct model_vg *vg;
	const struct model_pv *pv;
	uint32_t deadline_s = 0;

	dm_list_iterate_items(vg, &model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			if (pv->dev && !pv->sum.is_hung && !pv->found.is_unreadable)
				deadline_s = MAX(deadline_s, vg->deadline_s);
	return deadline_s;
}

static uint64_t hide_ms_of(struct plan *plan, const struct model_pv *pv, uint32_t usable_s)
{
	uint64_t since_ms = waiting_since_ms(plan->model, pv);
	uint32_t deadline_s = pv->vg->deadline_s ?: usable_s;
	uint64_t patience_ms = MAX(deadline_s * 1000ULL, LUNS_MS);
	bool is_dropped = pv->area_count ? pv->sum.has_dropped_leg && !pv->sum.has_written_leg :
					   pv->is_offline;

	/* A failed leg must be able to return to an array that meets the deadline. */
	if (is_dropped && !pv->sum.has_failed_leg && reads_slowly(pv))
		return HIDDEN;
	if (pv->sum.is_hung && (is_dropped || pv->guard.abandoned))
		return since_ms + LUNS_MS;
	if (pv->guard.abandoned || still_crawls(pv))
		return HIDDEN;
	if (!deadline_s)
		return pv->sum.is_hung ? NEVER : 0;
	if (!schedule_is_due(&plan->schedule, since_ms + SOON_HUNG_MS))
		return 0;
	if (usable_s)
		return MAX(since_ms, plan->model->all_hung_ms) + patience_ms;
	/* If one array returns soon, a command that has not started can go on without the other. */
	return schedule_is_due(&plan->schedule, plan->model->usable_ms + patience_ms) ? NEVER :
											UNDECIDED;
}

static void reader_abandon(const struct plan *plan, struct job *job)
{
	if (job->state != JOB_IDLE && job->started_ms + HUNG_MS < plan->schedule.now_ms)
		job->state = JOB_ABANDONED;
}

/* These may have read the PV before it was listed. One that commits must keep its VG lock. */
static void readers_abandon(struct plan *plan, struct model_vg *vg)
{
	struct model_vg *any;

	reader_abandon(plan, &vg->metadata);
	reader_abandon(plan, &plan->model->shared_vgs);
	reader_abandon(plan, &plan->model->redundancy);
	dm_list_iterate_items(any, &plan->model->vgs)
		reader_abandon(plan, &any->search);
}

/* The next run leaves the PV out, and can then learn that it is offline. */
static void stuck_read_abandon(struct plan *plan, const struct model_pv *pv)
{
	uint64_t since_ms = waiting_since_ms(plan->model, pv);
	struct job *job = &pv->vg->metadata;

	if (job->started_ms < since_ms + HUNG_MS &&
	    schedule_is_due(&plan->schedule, since_ms + STUCK_MS))
		reader_abandon(plan, job);
}

/* Returns the earliest time at which one of its PVs is hidden. */
static uint64_t hiding_plan(struct plan *plan, struct model_vg *vg, uint32_t usable_s,
			    uint64_t *input)
{
	uint64_t now_ms = plan->schedule.now_ms, earliest_ms = NEVER;
	struct model_pv *pv;

	dm_list_iterate_items(pv, &vg->pvs) {
		uint64_t hide_ms = hide_ms_of(plan, pv, usable_s);

		/* It stays hidden while it hangs, also if its mirrors are stopped. */
		if (hide_ms && (hide_ms <= now_ms || (pv->hide_ms && pv->hide_ms <= now_ms)))
			hide_ms = HIDDEN;
		if (hide_ms == HIDDEN && pv->hide_ms != HIDDEN)
			readers_abandon(plan, vg);
		if (pv->sum.is_hung)
			stuck_read_abandon(plan, pv);
		if (pv->hide_ms == HIDDEN && vg->deadline_s)
			pv->hidden_ms = now_ms;
		pv->hide_ms = hide_ms;
		plan->model->hung_pvs += pv->sum.is_hung ? hash_add(1, pv->dev) : 0;
		if (!hide_ms)
			continue;
		(void)schedule_is_due(&plan->schedule, hide_ms);
		*input += hash_add(pv->dev + plan->model->tick_ms, hide_ms == HIDDEN);
		if (pv->sum.is_hung)
			earliest_ms = MIN(earliest_ms, hide_ms);
	}
	return earliest_ms;
}

void rule_deadline(struct plan *plan)
{
	struct model *model = plan->model;
	uint32_t usable_s = usable_deadline_s(model);
	bool has_deadline = false;
	struct model_vg *vg;
	uint64_t input = 0;

	if (usable_s)
		model->usable_ms = plan->schedule.now_ms;
	else
		model->all_hung_ms = plan->schedule.now_ms;
	model->hung_pvs = 0;
	model->hide_ms = NEVER;
	dm_list_iterate_items(vg, &model->vgs) {
		uint64_t hide_ms = hiding_plan(plan, vg, usable_s, &input);

		model->hide_ms = MIN(model->hide_ms, hide_ms);
		write_probes_plan(plan, vg);
		has_deadline |= vg->deadline_s != 0;
	}
	(void)job_follow(&plan->schedule, &model->hide_pvs, input + has_deadline,
			 (struct cadence){ 0, 0, has_deadline ? WATCHED_MS : NEVER });
	if (model->hung_pvs)
		(void)job_follow(&plan->schedule, &model->hide_luns, model->hung_pvs,
				 (struct cadence){ 0, 0, SCAN_GAP_MS });
	else
		model->hide_luns.input = 0;
	if (model->are_holds_due && model->guards_ms > model->holds.ended_ms)
		(void)job_start_at(&plan->schedule, &model->holds, 0);
}
