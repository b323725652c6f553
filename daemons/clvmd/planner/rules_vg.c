/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rules_vg.c - when a VG's metadata is read, and when LVM runs on it. Plain LVM commits without an
 * event, so the probes of the PVs stand in for one.
 */
#include <errno.h>
#include <string.h>

#include "daemons/clvmd/planner/rules.h"

#define SEARCH_DELAY_MS		2000U	/* the reloads come first */
#define SEARCH_GAP_MS		3000U
#define SEARCH_LEGS_MS		15000U
#define RECHECK_MS		30000U
#define BACKSTOP_MS		300000U
#define PER_LV_MS		1000U
#define LVS_PER_S		100U	/* that even a slow node reads */
#define MARKS_READS		3U	/* a commit of the marks costs this many searches */
#define TABLES_PAUSES		10U	/* activations leave the reads a tenth of the time */
#define METADATA_DELAY_MS	200U	/* for the probes of the other PVs */
#define TABLES_GAP_MS		5000U
#define MARKS_DELAY_MS		500U
#define ANSWER_MS		1000U	/* a question stays open until the marks suffice */
#define WRITE_PROBES_MS		2000U	/* until a PV whose probe hangs is listed */
#define TURN_MS			2000U	/* for each lower node */
#define COMMITS_QUIET_MS	6000U	/* longer than between two probes */
#define YIELD_MAX_MS		20000U
#define METADATA_HUNG_MS	10000U
#define AUTOSTART_DELAY_MS	2000U	/* the LUNs of an array appear one by one */
#define LIST_HUNG_MS		60000U
#define LIST_PAUSES		50U
#define HUNG_PER_LV_MS		100U

static uint64_t hash_text(uint64_t hash, const char *text)
{
	return cm_hash64(hash, text, strlen(text));
}

static void sync_note(struct model_lv *lv)
{
	if (lv_is_active(lv) && lv->log.is_active)
		lv->was_synced = lv->log.is_copied && !legs_behind(&lv->legs);
	if (lv_may_have_devices(lv))
		return;
	if (lv->listed_ms > lv->changed_ms)
		lv->was_synced = lv->listing.is_synced;
	lv->vg->sum.has_inactive_mirror |= lv->listing.legs > 1 || lv->listing.snapshot_count;
}

void vg_summarize(struct plan *plan, struct model_lv *lv)
{
	const struct cml_legs_status *legs = &lv->legs;
	struct vg_summary *sum = &lv->vg->sum;
	uint64_t id;

	if (lv->listed_ms && lv->listing.legs < lv->listing.legs_wanted)
		plan->redundancy_input += hash_text(lv->listing.legs, lv->listing.name);
	if (lv->listed_ms && lv->listing.legs_untagged)
		plan->redundancy_input += hash_text(0, lv->dm_uuid);
	sync_note(lv);
	if (lv->question.ask && lv_may_have_devices(lv))
		sum->questions += hash_text(lv->question.ask, lv->dm_uuid);
	if (!lv_is_active(lv))
		return;
	id = hash_text(0, lv->dm_uuid);
	sum->has_origin |= lv->is_origin;
	sum->tables += hash_add(id, lv->serial);
	if (legs_lost(lv))
		sum->lost_legs += hash_add(id, legs_lost(lv));
	if (!legs->states.gen || !legs->is_committed)
		return;
	if (legs_behind(legs)) {
		sum->stale_rank = MIN(lv->log.rank, sum->has_stale ? sum->stale_rank : UINT32_MAX);
		sum->has_stale = true;
	}
	sum->leg_states += hash_add(hash_add(cm_hash64(id, &legs->set, sizeof(legs->set)),
					     legs_behind(legs) | legs->states.offline << LEGS_MAX),
				    (uint64_t)legs->states.current << 32 | legs->states.live);
}

/* LVM takes longer with each LV, so this keeps its share of the processor constant. */
static uint64_t lvm_period_ms(const struct model_vg *vg, uint64_t least_ms)
{
	return MIN(least_ms + (uint64_t)vg->sum.lv_count * PER_LV_MS, BACKSTOP_MS);
}

/* The work in the last run of @job. Any more time than the VG's size explains was a hung PV. */
static uint64_t cost_ms(const struct model_vg *vg, const struct job *job)
{
	return MIN(job->took_ms, vg->sum.lv_count / LVS_PER_S * 1000ULL);
}

struct pv_survey {
	uint64_t absent;	/* a hash of the PVs that are not where LVM had them; 0 = none */
	uint64_t labels, stamps, sizes;
	bool has_text_read;	/* a probe has seen the metadata that was last read */
};

/* A plain sum would not change if a fault moved from one PV to another between two probes. */
static struct pv_survey pvs_survey(const struct model_vg *vg)
{
	struct pv_survey survey = { .has_text_read = !vg->newest_stamp };
	const struct model_pv *pv;

	dm_list_iterate_items(pv, &vg->pvs) {
		uint64_t label = hash_text(hash_add(pv->dev, pv->found.is_unreadable),
					   pv->found.label);

		label = hash_add(label, pv->sum.is_hung);
		survey.labels += label;
		survey.stamps += hash_add(hash_text(0, pv->uuid), pv->found.stamp);
		survey.sizes += hash_add(hash_text(0, pv->uuid), pv->found.size_sect);
		survey.has_text_read |= pv->found.stamp == vg->newest_stamp;
		if (*pv->uuid &&
		    (pv->is_missing || (pv->found_ms && strcmp(pv->found.label, pv->uuid) != 0)))
			survey.absent += label;
	}
	return survey;
}

/* Only LVM knows its filters, so only it can say which device is a PV now. */
static void search_plan(struct plan *plan, struct model_vg *vg, const struct pv_survey *pvs)
{
	struct cadence cadence = { vg->search.ended_ms ? SEARCH_DELAY_MS : 0,
				   SEARCH_GAP_MS + cost_ms(vg, &vg->search), BACKSTOP_MS };
	uint64_t input = hash_add(1 + plan->model->disk_changes, vg->lockspace);

	if (vg->sum.lost_legs || pvs->absent || vg->is_in_doubt ||
	    (vg->search.ended_ms && !*vg->uuid)) {
		input = hash_add(input + vg->sum.lost_legs + pvs->absent, plan->model->uevents);
		input += vg->is_in_doubt ? hash_add(1, pvs->stamps) : 0;
		cadence.period_ms = lvm_period_ms(vg, vg->sum.lost_legs ? SEARCH_LEGS_MS :
									  RECHECK_MS);
	}
	(void)job_follow(&plan->schedule, &vg->search, input, cadence);
}

static void metadata_plan(struct plan *plan, struct model_vg *vg, const struct pv_survey *pvs)
{
	/* Health waits for the log of a mirror that may have stopped out of sync. */
	bool is_new = MAX(vg->stamps_ms, vg->search.ended_ms) > vg->metadata.started_ms ||
		      vg->last_unsynced_stop > vg->read_stop;
	/* The extents of a snapshot that plain LVM has removed are at risk until it is seen. */
	uint64_t pause_ms = vg->sum.has_origin ? 0 : cost_ms(vg, &vg->metadata);
	uint64_t gap_ms = is_new ? pause_ms : TABLES_GAP_MS + TABLES_PAUSES * pause_ms;
	/* Nothing announces a change of an inactive log, or a restore between two probes. */
	bool is_polled = vg->sum.has_inactive_mirror || !pvs->has_text_read;
	uint64_t period_ms = is_polled ? lvm_period_ms(vg, RECHECK_MS) : NEVER;

	if (job_follow(&plan->schedule, &vg->metadata,
		       hash_add(pvs->labels + pvs->stamps + pvs->sizes + vg->sum.tables,
				vg->search.ended_ms + vg->last_stop),
		       (struct cadence){ METADATA_DELAY_MS, gap_ms, period_ms }))
		vg->read_stop = vg->last_stop;
}

bool vg_read_is_stuck(const struct model_vg *vg, uint64_t now_ms)
{
	uint64_t limit_ms = METADATA_HUNG_MS + (uint64_t)vg->sum.lv_count * HUNG_PER_LV_MS;
	const struct job *job = &vg->metadata;

	/* With -EAGAIN it has read everything, and only has to verify a table again. */
	return (job->result < 0 && job->result != -EAGAIN) ||
	       (job->state != JOB_IDLE && now_ms > MAX(job->started_ms, job->heard_ms) + limit_ms);
}

/* The nodes take turns, so that all but the first usually find nothing to do. */
static void marks_plan(struct plan *plan, struct model_vg *vg, const struct pv_survey *pvs)
{
	uint32_t rank = vg->sum.has_stale ? vg->sum.stale_rank : plan->model->rank;
	uint64_t turn_ms = TURN_MS + MARKS_READS * cost_ms(vg, &vg->search);
	struct cadence cadence = { MARKS_DELAY_MS + rank * turn_ms, 0,
				   lvm_period_ms(vg, RECHECK_MS) };
	uint64_t quiet_ms = vg->commit_ms + COMMITS_QUIET_MS;
	struct job *job = &vg->marks;

	if (!vg->has_marks && !vg->sum.has_stale) {
		job->input = job->changed_ms = job->ended_ms = job->failures = 0;
		return;
	}
	if (vg->deadline_s)
		cadence.delay_ms += WRITE_PROBES_MS;
	/* While the metadata keeps changing, a lower node is probably at work. */
	if (rank && job->changed_ms && vg->commit_ms > job->changed_ms)
		cadence.delay_ms += MIN(quiet_ms - job->changed_ms,
					lvm_period_ms(vg, YIELD_MAX_MS));
	(void)job_follow(&plan->schedule, job,
			 hash_add(vg->sum.leg_states + pvs->absent + pvs->sizes, vg->sum.lv_count),
			 cadence);
}

/* The command itself comes first, and then the nodes take turns. */
static void finish_plan(struct plan *plan, struct model_vg *vg, const struct pv_survey *pvs)
{
	struct cadence cadence = { COMMITS_QUIET_MS + plan->model->rank * COMMITS_QUIET_MS, 0,
				   BACKSTOP_MS };

	if (vg->has_leftovers && vg->lockspace && plan->model->is_quorate)
		(void)job_follow(&plan->schedule, &vg->finish, pvs->stamps + pvs->absent + 1,
				 cadence);
	else
		vg->finish.input = vg->finish.changed_ms = 0;
}

/* What a refusal may have waited for: another PV, or another node. */
static void autostart_plan(struct plan *plan, struct model_vg *vg, const struct pv_survey *pvs)
{
	uint64_t input = hash_add(hash_add(vg->lockspace, pvs->absent),
				  plan->model->cluster_changes);

	if (!vg->is_starting)
		vg->autostart.input = vg->autostart.changed_ms = vg->autostart.failures = 0;
	else if (plan->model->is_quorate)
		(void)job_follow(&plan->schedule, &vg->autostart, input,
				 (struct cadence){ AUTOSTART_DELAY_MS, 0, RECHECK_MS });
}

void rule_vg(struct plan *plan, struct model_vg *vg)
{
	struct pv_survey pvs = pvs_survey(vg);

	if (pvs.stamps != vg->stamps) {
		vg->stamps = pvs.stamps;
		vg->stamps_ms = plan->schedule.now_ms;
	}
	plan->redundancy_input += vg->lockspace;
	search_plan(plan, vg, &pvs);
	marks_plan(plan, vg, &pvs);
	if (vg->sum.questions)
		(void)job_follow(&plan->schedule, &vg->answer, vg->sum.questions,
				 (struct cadence){ 0, 0, ANSWER_MS });
	if (!*vg->uuid)
		return;
	metadata_plan(plan, vg, &pvs);
	finish_plan(plan, vg, &pvs);
	autostart_plan(plan, vg, &pvs);
	(void)job_follow(&plan->schedule, &vg->witness, plan->model->witness_generation,
			 (struct cadence){ 0, TABLES_GAP_MS, BACKSTOP_MS });
}

/* No probe watches a VG that is not started here. The job is deferred while there is one. */
void rule_shared_vgs(struct plan *plan)
{
	struct job *job = &plan->model->shared_vgs;
	struct cadence cadence = { job->ended_ms ? SEARCH_DELAY_MS : 0, 0, BACKSTOP_MS };
	const struct model_vg *vg;
	uint64_t input = 1;

	if (plan->model->is_local_provider)
		return;
	dm_list_iterate_items(vg, &plan->model->vgs) {
		input += hash_add(vg->lockspace, vg->pvs_hash);
		if (vg->lockspace && !vg->search.ended_ms)	/* the next boot must know it */
			cadence.delay_ms = 0;
	}
	if (job->result == JOB_DEFERRED)
		cadence.period_ms = MIN(MAX(RECHECK_MS, LIST_PAUSES * job->took_ms), BACKSTOP_MS);
	(void)job_follow(&plan->schedule, job, input, cadence);
}

/* LVM runs without a lock, so a single failure may be due to another command. */
bool vg_list_is_stuck(const struct model *model, uint64_t now_ms)
{
	const struct job *job = &model->shared_vgs;

	return job->failures > 1 || job->result == -ETIMEDOUT ||
	       (job->state != JOB_IDLE && now_ms > job->started_ms + LIST_HUNG_MS);
}
