/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_tables.c - when a mirror's table is checked for errors, reloaded or refreshed. */
#include "daemons/clvmd/planner/rules.h"

#define RELOAD_RETRY_MS		1000U
#define CLEANUP_DELAY_MS	1000U	/* LVM may still be removing its share */
#define ERRORS_DELAY_MS		1000U	/* the reloads come first */
#define ERRORS_POLL_MS		2000U
#define ERRORS_BACKSTOP_MS	60000U
#define REFRESH_MS		2000U
#define REFRESH_MAX_MS		30000U
#define REFRESH_QUIET_MS	10000U	/* without a wish for another, the last one has helped */
#define LIMITS_GAP_MS		3000U
#define HEAL_MS			10000U
#define HEAL_MAX_MS		600000U
#define REWRITE_MS		10000U
#define REWRITE_MAX_MS		120000U

/* The job looks again before it reloads, so a rule that is late does no harm. */
void rule_reload(struct plan *plan, struct model_lv *lv)
{
	struct job *job = &lv->reload;
	uint64_t input = hash_add(lv->generation, lv->event_nr);
	bool is_repeated = job->result || lv->legs.is_cut_off;
	/* The module reports its write errors, and its writers should not wait behind forks. */
	bool has_news = input != job->input && (!lv->uses_module || lv->errors.kind);

	if (!lv_is_active(lv) || !lv->data_dev || !plan->model->has_cmirrord)
		return;
	if (!lv->has_reload_marker &&
	    !(lv->legs.set.count && (lv->legs.needs_table || is_repeated || has_news)))
		return;
	if (job_start_at(&plan->schedule, job, is_repeated ? job->started_ms + RELOAD_RETRY_MS : 0))
		job->input = input;
}

void rule_queue_limits(struct plan *plan, struct model_lv *lv)
{
	uint64_t input = lv->vg->cache_gains;

	/* Each of these may have given the data device another table. */
	if (lv->is_origin)
		input += hash_add(hash_add(lv->generation, lv->legs.states.current),
				  lv->reload.ended_ms + lv->refresh.ended_ms);
	if (input && lv_is_active(lv) && !lv->is_changing)
		(void)job_follow(&plan->schedule, &lv->queue_limits, input,
				 (struct cadence){ 0, LIMITS_GAP_MS, NEVER });
}

/* lvm lvchange -an removes the legs in the table, but finds neither other legs nor log copies. */
void rule_cleanup(struct plan *plan, struct model_lv *lv)
{
	if (lv_is_active(lv) && !lv->dev && !*lv->record.origin && *lv->record.log_uuid)
		(void)job_follow(&plan->schedule, &lv->cleanup, lv->generation,
				 (struct cadence){ CLEANUP_DELAY_MS, 0, NEVER });
	else
		lv->cleanup.changed_ms = lv->cleanup.input = lv->cleanup.failures = 0;
}

/* 0 if the status of the table cannot be read: the kernel would wait for cmirrord. */
static uint64_t errors_input(const struct plan *plan, const struct model_lv *lv)
{
	if (!lv_is_active(lv) || !lv->log.is_active || lv->has_reload_marker)
		return 0;
	return hash_add(hash_add(lv->generation, lv->event_nr),
			plan->schedule.now_ms / ERRORS_BACKSTOP_MS);
}

void rule_errors(struct plan *plan)
{
	struct cadence cadence = { ERRORS_DELAY_MS, 0, plan->has_errors ? ERRORS_POLL_MS : NEVER };
	struct model_lv *lv;

	if (!job_follow(&plan->schedule, &plan->model->errors, plan->errors_input, cadence))
		return;
	dm_list_iterate_items(lv, &plan->model->lvs) {
		uint64_t input = errors_input(plan, lv);

		lv->errors.asked = lv->errors.kind || input != lv->errors.input ? input : 0;
	}
}

/* Only on evidence from after the last run and its pause. */
static void paced_start(struct plan *plan, struct job *job, uint64_t evidence_ms, uint64_t next_ms,
			bool option)
{
	if (evidence_ms > job->ended_ms && evidence_ms >= next_ms &&
	    job_start_at(&plan->schedule, job, 0))
		job->option = option;
}

static bool log_wants_refresh(struct model_lv *lv)
{
	/* A reload does the same. If it does not help, the next poll says so. */
	if (lv->legs.needs_table || lv->legs.pin == CML_PIN_READY)
		lv->log.wants_refresh = false;
	/* A reload that cannot join: the refresh checks the single log. */
	if (lv_is_active(lv) && !lv->log.is_active && lv->record.log_count == 1 &&
	    lv->has_reload_error)
		return true;
	return lv->log.wants_refresh;
}

/*
 * cmirrord does not know of an error that no write has met. dm-mirror avoids such a leg until it
 * has another table, even where the other legs lack data.
 */
void rule_refresh(struct plan *plan, struct model_lv *lv)
{
	uint64_t input = errors_input(plan, lv), next_ms = lv->refresh_pace.next_ms;

	if (!input)
		lv->errors.input = lv->errors.kind = ERRORS_NONE;
	plan->errors_input += input;
	plan->has_errors |= lv->errors.kind != ERRORS_NONE;
	if (log_wants_refresh(lv))
		paced_start(plan, &lv->refresh, plan->model->logs_ms, next_ms, false);
	else if (lv->uses_module && lv->reload.started_ms >= lv->errors.seen_ms)
		return;		/* it may find that the whole leg has failed */
	else if (lv->errors.kind == ERRORS_BAD_SECTORS)
		paced_start(plan, &lv->rewrite, lv->errors.seen_ms, lv->rewrite_pace.next_ms,
			    false);
	else if (lv->errors.kind == ERRORS_READ)
		paced_start(plan, &lv->refresh, lv->errors.seen_ms,
			    MAX(next_ms, lv->heal_pace.next_ms), true);
	else if (lv->errors.kind)
		paced_start(plan, &lv->refresh, lv->errors.seen_ms, next_ms, false);
}

/* What is wanted again within @quiet_ms has not helped, and is done ever more rarely. */
static void pace_advance(struct pace *pace, const struct job *job, uint32_t first_ms,
			 uint32_t max_ms, uint32_t quiet_ms)
{
	if (job->started_ms > pace->next_ms + quiet_ms)
		pace->wait_ms = 0;
	pace->wait_ms = MIN(pace->wait_ms ? pace->wait_ms * 2 : first_ms, max_ms);
	pace->next_ms = job->ended_ms + pace->wait_ms;
}

void refresh_ended(struct model_lv *lv)
{
	const struct job *job = &lv->refresh;

	if (job->result) {	/* it was refused, and has paused no writer */
		lv->refresh_pace = lv->heal_pace = (struct pace){ job->ended_ms + REFRESH_MS, 0 };
		return;
	}
	pace_advance(&lv->refresh_pace, job, REFRESH_MS, REFRESH_MAX_MS, REFRESH_QUIET_MS);
	/* A bad sector fails every read. One new table is worthwhile, but not one per read. */
	if (job->option)
		pace_advance(&lv->heal_pace, job, HEAL_MS, HEAL_MAX_MS, lv->heal_pace.wait_ms);
}

void rewrite_ended(struct model_lv *lv)
{
	pace_advance(&lv->rewrite_pace, &lv->rewrite, REWRITE_MS, REWRITE_MAX_MS,
		     lv->rewrite_pace.wait_ms);
}
