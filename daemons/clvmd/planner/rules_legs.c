/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_legs.c - probes each PV, and looks at its legs only if that contradicts their states. */
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/planner/rules.h"

#define PROBE_MS	5000U
#define PROBE_FAST_MS	2000U
#define SETTLE_MS	1000U	/* after a failure, the reloads come first */
#define ASK_LIMIT_MS	20000U
#define COMPARE_GAP_MS	100U

uint32_t legs_awaited(const struct model_lv *lv)
{
	if (!lv_is_active(lv) || !lv->legs.states.gen)
		return 0;
	return leg_set_all(&lv->legs.set) & ~lv->legs.states.live & ~lv->legs.states.offline;
}

uint32_t legs_lost(const struct model_lv *lv)
{
	/* The last current leg never fails, but its PV can return on another device too. */
	if (lv_is_active(lv) && (lv->legs.is_cut_off || lv->reload.failures))
		return leg_set_all(&lv->legs.set) & ~lv->legs.states.offline;
	/* These were missing at a forced start, and the administrator needs to read them. */
	return (lv_is_active(lv) ? lv->legs.states.diverged & ~lv->legs.set.logs : 0) |
	       (legs_awaited(lv) & ~lv->failed.reachable);
}

uint32_t legs_in_comparison(const struct model_lv *lv)
{
	uint32_t legs = legs_awaited(lv) & lv->failed.reachable & lv->failed.compares;

	for_each_leg(nr, legs & ~lv->legs.to_compare)
		if (lv->legs.unreached_by[nr])
			legs &= ~leg_bit(nr);
	return legs;
}

uint32_t legs_rolled_back(const struct model_lv *lv)
{
	uint32_t legs = 0;

	for (uint32_t i = 0; i < lv->area_count; i++)
		if (lv->area[i].pv->is_rolled_back)
			legs |= lv->area[i].images;
	return legs;
}

uint32_t legs_live_on(const struct model_lv *lv, const struct model_pv *pv)
{
	uint32_t logs = legs_are_several(lv->legs.set.logs) ? lv->legs.set.logs : 0;

	for (uint32_t i = 0; lv_is_active(lv) && i < lv->area_count; i++)
		if (lv->area[i].pv == pv)
			return (lv->area[i].images | (lv->area[i].logs & logs)) &
			       lv->legs.states.live;
	return 0;
}

/* The first PV of a failed leg, if all its PVs have answered since the failure. */
static struct model_pv *leg_tester(const struct model_lv *lv, uint32_t nr)
{
	struct model_pv *first = NULL;

	for (uint32_t i = lv->area_count; i--;) {
		if (!((lv->area[i].images | lv->area[i].logs) & leg_bit(nr)))
			continue;
		first = lv->area[i].pv;
		if (first->found.is_unreadable || first->sum.is_hung ||
		    first->found_ms < lv->failed.gen_ms + SETTLE_MS)
			return NULL;
	}
	return first;
}

/* A test holds only while the failures, the extents and the PV labels stay the same. */
static uint64_t test_basis(const struct model_lv *lv)
{
	const struct leg_states *states = &lv->legs.states;
	uint64_t hash = hash_add(legs_awaited(lv), lv->listed_ms ? lv->listing.extents : 0);

	/* Writes advance the generation too, and must not restart a comparison. */
	for_each_leg(nr, legs_awaited(lv)) {
		uint64_t left_gen = states->left_gen[nr];

		hash = hash_add(hash, left_gen && left_gen != UINT64_MAX ? left_gen : states->gen);
	}
	hash = hash_add(hash_add(hash, lv->generation), legs_rolled_back(lv) & legs_awaited(lv));
	for (uint32_t i = 0; i < lv->area_count; i++)
		hash = cm_hash64(hash, lv->area[i].pv->label, MODEL_UUID_BYTES);
	return hash;
}

void rule_failed_legs(struct plan *plan, struct model_lv *lv)
{
	uint32_t awaited = legs_awaited(lv);
	uint64_t basis = awaited ? test_basis(lv) : lv->legs.states.gen;

	if (lv->failed.basis != basis) {
		/* An earlier monitor's report may still stand. */
		lv->failed.is_report_due |= awaited && !lv->failed.gen;
		lv->failed.basis = basis;
		lv->failed.gen_ms = plan->schedule.now_ms;
	}
	lv->failed.gen = lv->legs.states.gen;
	for (uint32_t i = 0; i < lv->area_count; i++) {
		uint32_t legs = lv->area[i].images | lv->area[i].logs;
		uint32_t written = lv->legs.states.gen ? legs_written(&lv->legs.states) : legs;
		struct model_pv *pv = lv->area[i].pv;

		pv->sum.has_written_leg |= (legs & written) != 0;
		pv->sum.has_dropped_leg |= (legs & ~written) &&
					   (lv->vg->deadline_s || pv->guard.dev ||
					    (legs & lv->legs.states.offline));
		pv->sum.has_live_leg |= legs_live_on(lv, pv) != 0;
		pv->sum.has_failed_leg |= (legs & awaited) != 0;
	}
	for_each_leg(nr, awaited) {
		struct model_pv *pv = leg_tester(lv, nr);

		if (pv)
			pv->sum.has_leg_to_test = true;
		else
			lv->failed.reachable &= ~leg_bit(nr);
	}
	lv->failed.reachable &= awaited;
	lv->failed.reported &= awaited;
	lv->failed.is_report_due |= lv->failed.reachable != lv->failed.reported;
	plan->has_report |= lv->failed.is_report_due;
	if (lv->legs.to_compare & lv->failed.reachable)
		(void)job_start_at(&plan->schedule, &lv->compare,
				   lv->compare.ended_ms + COMPARE_GAP_MS);
}

void rule_probe(struct plan *plan, struct model_pv *pv)
{
	/* Plain LVM can free a snapshot's extents, which only the metadata shows. */
	bool is_watched = pv->sum.has_failed_leg || pv->vg->sum.has_origin || pv->vg->deadline_s;
	uint64_t every_ms = is_watched ? PROBE_FAST_MS : PROBE_MS;
	struct job *next = pv->found.is_unreadable ? &pv->fail_legs : &pv->test_legs;
	bool is_urgent = !pv->probe.ended_ms ||
			 plan->model->probes_request_ms > pv->probe.started_ms;

	if (!pv->dev)
		return;
	if ((pv->found.is_unreadable ? pv->sum.has_live_leg : pv->sum.has_leg_to_test) &&
	    pv->found_ms > next->started_ms)
		(void)job_start_at(&plan->schedule, next, 0);
	/* In step, so that one commit shows on all PVs at once. */
	(void)job_start_at(&plan->schedule, &pv->probe,
			   is_urgent ? 0 : (pv->probe.ended_ms / every_ms + 1) * every_ms);
}

struct candidate {
	const struct model_lv *lv;
	uint32_t nr;
	bool is_known;		/* to work, also by cmirrord */
};

static int candidate_compare(const void *left, const void *right)
{
	const struct candidate *a = left, *b = right;
	uint64_t a_ms = a->lv->failed.tested_ms[a->nr], b_ms = b->lv->failed.tested_ms[b->nr];

	return a->is_known != b->is_known ? a->is_known - b->is_known :
					    (a_ms > b_ms) - (a_ms < b_ms);
}

void legs_test_each(const struct model *model, const struct model_pv *pv, leg_test_fn *test,
		    void *ctx)
{
	struct candidate *all = calloc((size_t)pv->area_count * LEGS_MAX + 1, sizeof(*all));
	const struct model_lv *lv;
	bool is_confirmed[2] = { false, false };
	size_t count = 0;

	if (!all)
		return;
	dm_list_iterate_items(lv, &model->lvs)
		for_each_leg(nr, legs_awaited(lv))
			if (leg_tester(lv, nr) == pv)
				all[count++] = (struct candidate){
					lv, nr, (lv->failed.reachable & leg_bit(nr)) &&
						lv->legs.unreached_by[nr] != model->nodeid };
	qsort(all, count, sizeof(*all), candidate_compare);
	for (const struct candidate *leg = all; leg < all + count; leg++)
		if (!is_confirmed[leg->is_known])
			is_confirmed[leg->is_known] = test(ctx, leg->lv, leg->nr) == leg->is_known;
	free(all);
}

void leg_tested(struct model_lv *lv, const struct fact *fact, uint64_t at_ms)
{
	lv->failed.tested_ms[fact->leg.nr] = at_ms;
	if (!fact->leg.works)
		lv->failed.reachable &= ~leg_bit(fact->leg.nr);
	/* In a later generation the leg may have returned and failed again. */
	if (!fact->leg.works || fact->leg.gen != lv->legs.states.gen || at_ms < lv->failed.gen_ms)
		return;
	lv->failed.reachable |= leg_bit(fact->leg.nr);
	lv->failed.compares &= ~leg_bit(fact->leg.nr);
	if (fact->leg.compares)
		lv->failed.compares |= leg_bit(fact->leg.nr);
	lv->failed.is_report_due = true;
}

void rule_reachable(struct plan *plan)
{
	struct job *job = &plan->model->reachable;
	struct model_lv *lv;

	if (!(plan->has_report || job->failures) || !job_start_at(&plan->schedule, job, 0))
		return;
	dm_list_iterate_items(lv, &plan->model->lvs) {
		lv->failed.is_reporting = legs_awaited(lv) &&
			(lv->failed.is_report_due || (lv->failed.is_reporting && job->failures));
		lv->failed.reported = lv->failed.reachable;
		lv->failed.is_report_due = false;
	}
}

/* While multipath queues, cmirrord sees no error. */
static bool lv_is_cut_off(const struct model_lv *lv)
{
	uint32_t legs = lv->legs.states.gen ? lv->legs.states.current & lv->images : lv->images;

	if (!lv_is_active(lv) || !legs)
		return false;
	for (uint32_t i = 0; i < lv->area_count; i++)
		if (lv->area[i].pv->found.is_unreadable || lv->area[i].pv->sum.is_hung)
			legs &= ~lv->area[i].images;
	return !legs || lv->legs.is_cut_off;
}

void rule_eviction(struct plan *plan)
{
	struct job *job = &plan->model->eviction;
	const struct model_lv *lv;

	plan->model->is_cut_off = false;
	dm_list_iterate_items(lv, &plan->model->lvs) {
		if (!lv_is_cut_off(lv))
			continue;
		plan->model->is_cut_off = true;
		/* This node cannot read the metadata, so only the others may know the limit. */
		(void)job_start_at(&plan->schedule, job, job->ended_ms +
				   (lv->listing.fences ? PROBE_FAST_MS : ASK_LIMIT_MS));
	}
}

bool lv_has_placement(const struct model_lv *lv)
{
	const struct leg_set *set = &lv->legs.set;

	for_each_leg(nr, set->images & ~leg_set_temporary(set))
		if (lv->listing.placement.id[nr] != set->id[nr])
			return false;
	return lv_is_active(lv) && lv->listed_ms && set->count;
}

/* A tag changes without any operation on the mirror. */
static uint64_t domains_input(const struct model_lv *lv)
{
	if (!lv_has_placement(lv))
		return 0;
	return cm_hash64(lv->generation, &lv->listing.placement, sizeof(lv->listing.placement));
}

void rule_domains(struct plan *plan)
{
	struct model *model = plan->model;
	bool sends_all = !model->domains.input || model->domains.result;
	struct model_lv *lv;
	uint64_t input = 0;

	if (!model->has_cmirrord) {
		model->domains.input = 0;
		return;
	}
	dm_list_iterate_items(lv, &model->lvs)
		input += domains_input(lv);
	if (!job_follow(&plan->schedule, &model->domains, input,
			(struct cadence){ 0, PROBE_MS, NEVER }))
		return;
	dm_list_iterate_items(lv, &model->lvs) {
		input = domains_input(lv);
		lv->sends_domains = input && (sends_all || input != lv->domains_input);
		lv->domains_input = input;
	}
}
