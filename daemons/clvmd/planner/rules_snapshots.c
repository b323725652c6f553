/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_snapshots.c - what dmeventd does for LVM's snapshots, and the guards against plain LVM. */
#include "daemons/clvmd/planner/rules.h"

#define MERGE_GAP_MS	10000U	/* each attempt reads the metadata */
#define REPEAT_MS 3000U
#define FIND_STORE_MS 5000U

/* Only the server's node decides, and only on usage from after the last extension. */
void rule_extend(struct plan *plan, struct model_lv *lv)
{
	const struct store_usage *usage = &lv->store.usage;
	const struct lvm_settings *lvm;
	struct model_lv *origin;

	if (!lv->store.is_served_here ||
	    (!usage->is_full &&
	     usage->used_sect * 100 <= usage->store_sect * AUTOEXTEND_THRESHOLD_MIN))
		return;
	origin = model_lv_find(plan->model, lv->store.origin);
	if (!origin || lv->store.seen_ms <= origin->extend.ended_ms)
		return;
	/* Writes wait for the job, so neither the settings nor earlier failures delay it. */
	if (usage->is_full) {
		if (!origin->extend.option)
			origin->extend.failures = 0;
	} else {
		lvm = plan_settings(plan);
		if (!lvm || !autoextend_size_sect(&lvm->autoextend, usage))
			return;
	}
	if (job_start_at(&plan->schedule, &origin->extend, 0))
		origin->extend.option = usage->is_full;
}

void rule_store(struct plan *plan, struct model_lv *lv)
{
	bool is_unusable = lv->store.is_invalid && lv->dev;
	const struct lvm_settings *lvm;

	if (lv->store.is_unreadable)
		(void)job_start_at(&plan->schedule, &lv->find_store,
				   lv->find_store.ended_ms + FIND_STORE_MS);
	if (!is_unusable || (lv->unmount.failures && lv->unmount.state == JOB_IDLE))
		lv->unmount.input = 0;
	if (!is_unusable || lv->unmount.input)
		return;
	lvm = plan_settings(plan);
	if (lvm && lvm->is_monitoring)
		lv->unmount.input = job_start_at(&plan->schedule, &lv->unmount, 0);
}

/* Only an observation from after the last run counts, which may have ended the condition. */
void rule_local_store(struct plan *plan, struct model_lv *lv)
{
	struct job *job = &lv->held_store;	/* input: the invalidation is on disk */

	if (!lv->store.is_invalid || (job->failures && job->state == JOB_IDLE))
		job->input = 0;
	if (!lv->store.local_ms)
		return;
	(void)job_follow(&plan->schedule, &plan->model->local_stores, lv->store.local_ms,
			 (struct cadence){ 0, 0, NEVER });
	if (lv->store.is_invalid && !job->input)
		job->input = job_start_at(&plan->schedule, job, 0);
	else if (lv->store.is_held && lv->store.local_ms > job->ended_ms)
		(void)job_start_at(&plan->schedule, job, 0);
	if (lv->store.is_merged && lv->store.seen_ms > lv->end_merge.ended_ms)
		(void)job_start_at(&plan->schedule, &lv->end_merge, 0);
	if (lv->store.has_merge_failed && lv->store.seen_ms > lv->restart_merge.ended_ms)
		(void)job_start_at(&plan->schedule, &lv->restart_merge,
				   lv->restart_merge.ended_ms + MERGE_GAP_MS);
}

/*
 * A snapshot has no lock in LVM, so plain lvremove or vgreduce can free its extents while the
 * server still writes to them. And lvmlockd may purge the origins' locks when it restarts.
 */
void rule_origin(struct plan *plan, struct model_lv *lv)
{
	if (!lv_is_active(lv) || !lv->is_origin || lv->is_changing)
		return;
	if (lv->is_lock_outdated)
		(void)job_start_at(&plan->schedule, &lv->relock, lv->relock.ended_ms + REPEAT_MS);
	/* Metadata from before our own last change would lack a new snapshot too. */
	if (lv->listed_ms > lv->changed_ms && lv->listing.is_understood &&
	    lv->listing.snapshot_count < MAX(lv->snapshot_count, 1))
		(void)job_start_at(&plan->schedule, &lv->prune, lv->prune.ended_ms + REPEAT_MS);
}
