/* SPDX-License-Identifier: GPL-2.0-only */
#include <string.h>

#include "daemons/clvmd/planner/rules.h"

#define SETTINGS_AGE_MS	10000U

static void (*const lv_rules[])(struct plan *plan, struct model_lv *lv) = {
	rule_reload, rule_cleanup, rule_failed_legs, rule_repair, rule_refresh, rule_move,
	rule_extend, rule_store, rule_local_store, rule_foreign, rule_origin, rule_queue_limits,
	rule_guards, vg_summarize,
};

static void (*const node_rules[])(struct plan *plan) = {
	rule_no_path, rule_reachable, rule_errors, rule_alarms, rule_healing,
	rule_domains, rule_scrub, rule_shared_vgs, rule_eviction, rule_deadline, rule_purge,
};

const struct lvm_settings *plan_settings(struct plan *plan)
{
	struct job *job = &plan->model->settings;

	if (job->ended_ms && plan->schedule.now_ms < job->ended_ms + SETTINGS_AGE_MS)
		return &plan->model->lvm;
	(void)job_start_at(&plan->schedule, job, 0);
	return NULL;
}

static void pv_summary_begin(struct plan *plan, struct model_pv *pv)
{
	pv->sum = (struct pv_summary){ .is_hung = pv_is_hung(plan, pv) };
}

static void pvs_each(struct plan *plan, void (*rule)(struct plan *plan, struct model_pv *pv))
{
	struct model_vg *vg;
	struct model_pv *pv;

	dm_list_iterate_items(vg, &plan->model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			rule(plan, pv);
}

uint64_t planner_run(struct model *model, uint64_t now_ms)
{
	struct plan plan = { .model = model };
	struct model_vg *vg;
	struct model_lv *lv;

	model_collect(model);
	schedule_begin(&plan.schedule, &model->running, now_ms);
	plan.schedule.before = model->queue_heads;
	pvs_each(&plan, pv_summary_begin);
	dm_list_iterate_items(lv, &model->lvs)
		for (size_t i = 0; i < CM_ARRAY_COUNT(lv_rules); i++)
			lv_rules[i](&plan, lv);
	pvs_each(&plan, rule_probe);
	dm_list_iterate_items(vg, &model->vgs)
		rule_vg(&plan, vg);
	for (size_t i = 0; i < CM_ARRAY_COUNT(node_rules); i++)
		node_rules[i](&plan);
	model->queue_heads = plan.schedule.after;
	return plan.schedule.next_ms;
}

void planner_job_ended(struct model *model, struct job *job, int result, uint64_t now_ms)
{
	job_end(job, result, now_ms);
	if (result == JOB_DEFERRED)
		return;
	if (job->kind == JOB_REFRESH)
		refresh_ended(job->object);
	else if (job->kind == JOB_REWRITE)
		rewrite_ended(job->object);
	else if (job->kind == JOB_HEAL)
		heal_ended(job->object);
	repair_job_ended(model, job);
}
