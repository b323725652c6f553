/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rules_repair.c - when a lost leg or log is repaired without being asked.
 *
 * While writers wait for a lost part, each refused refresh is evidence of the loss, and the repair
 * is due after repair_delay of such evidence. If the mirror continues without the part, the repair
 * has to be configured. The first job only takes the cluster's lock, and the next one needs newer
 * evidence: a node that gets the lock late then has nothing left to repair.
 */
#include <errno.h>

#include "daemons/clvmd/planner/rules.h"

#define QUIET_MS	10000U	/* without evidence, the part is no longer lost */
#define RETRY_MS	60000U

/* A dying disk may take a minute to refuse, so what counts is when it was @asked_ms. */
static void part_lost(const struct model *model, struct model_lv *lv, uint64_t asked_ms,
		      uint64_t now_ms)
{
	if (!lv->fault.lost_ms || asked_ms > lv->fault.lost_ms + QUIET_MS)
		lv->fault.lost_due_ms = MAX(lv->fault.lost_due_ms,
					    now_ms + model->repair_delay_s * 1000ULL);
	lv->fault.lost_ms = now_ms;
}

void planner_parked(struct model *model, struct model_lv *lv, bool is_new, uint64_t now_ms)
{
	part_lost(model, lv, is_new ? NEVER : 0, now_ms);
}

void repair_job_ended(const struct model *model, const struct job *job)
{
	struct model_lv *lv = job->object;
	uint64_t *due_ms;

	switch (job->kind) {
	case JOB_REFRESH:
		if (!job->result)
			lv->fault.lost_ms = 0;
		else if (job->result == WORK_E_LOST || job->result == -ETIMEDOUT)
			part_lost(model, lv, job->started_ms, job->ended_ms);
		break;
	case JOB_RELOAD:	/* a single log that cannot be opened asks for no refresh */
		if (job->result && lv->has_reload_marker && !lv->legs.states.gen &&
		    !legs_are_several(lv->legs.set.logs))
			part_lost(model, lv, job->started_ms, job->ended_ms);
		break;
	case JOB_REPAIR:
		due_ms = job->option ? &lv->fault.degraded_due_ms : &lv->fault.lost_due_ms;
		*due_ms = MAX(*due_ms, job->ended_ms + RETRY_MS);
		break;
	default:
		break;
	}
}

static bool is_configured(struct plan *plan, struct model_lv *lv)
{
	const struct lvm_settings *lvm;

	if (plan->model->is_repair_delay_set)
		return true;
	lvm = plan_settings(plan);
	if (lvm && !lvm->replaces_legs)
		lv->fault.degraded_due_ms = plan->model->settings.ended_ms + RETRY_MS;
	return lvm && lvm->replaces_legs;
}

void rule_repair(struct plan *plan, struct model_lv *lv)
{
	uint64_t delay_ms = plan->model->repair_delay_s * 1000ULL, now_ms = plan->schedule.now_ms;
	uint32_t failed = legs_awaited(lv);
	struct job *job = &lv->repair;
	bool is_lost, is_degraded;

	if (!lv_may_have_devices(lv))
		lv->fault.lost_ms = lv->fault.lost_due_ms = lv->fault.legs = 0;
	if (failed & ~lv->fault.legs)
		lv->fault.degraded_due_ms = now_ms + delay_ms;
	/* A change hides the states for a moment, which must not restart the delay. */
	if (lv->legs.states.gen ? lv_is_active(lv) : now_ms > lv->failed.gen_ms + QUIET_MS)
		lv->fault.legs = failed;
	if (!delay_ms)
		return;
	is_lost = lv->fault.lost_ms > job->ended_ms && lv->fault.lost_ms >= lv->fault.lost_due_ms;
	if (lv->vg->deadline_s)	/* such a leg works, and only has to stay prompt for a while */
		failed &= ~lv->failed.reachable;
	is_degraded = (failed & ~legs_in_comparison(lv)) && lv->legs_ms > job->ended_ms &&
		      lv->legs_ms >= lv->fault.degraded_due_ms;
	if ((is_lost || (is_degraded && is_configured(plan, lv))) &&
	    job_start_at(&plan->schedule, job, 0))
		job->option = !is_lost;
}
