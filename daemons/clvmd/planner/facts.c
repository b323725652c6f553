/* SPDX-License-Identifier: GPL-2.0-only */
/* facts.c - enters what jobs have found in the model. */
#include <string.h>

#include "daemons/clvmd/planner/rules.h"

static void seqno_note(struct model_pv *pv, uint64_t seqno)
{
	if (seqno < pv->seqno)
		pv->is_rolled_back = true;
	else if (seqno > pv->seqno && !pv->sum.has_failed_leg)
		pv->is_rolled_back = false;
	pv->seqno = seqno;
}

static void pv_probed(struct model_pv *pv, const struct fact *fact, uint64_t at_ms)
{
	if (pv->found.stamp && fact->probe.stamp && pv->found.stamp != fact->probe.stamp)
		pv->vg->commit_ms = at_ms;
	if (!fact->probe.is_unreadable)
		memcpy(pv->label, fact->probe.label, sizeof(pv->label));
	if (fact->probe.seqno)
		seqno_note(pv, fact->probe.seqno);
	if (fact->probe.size_sect && fact->probe.size_sect < pv->found.size_sect)
		pv->is_rolled_back = true;
	pv->found = fact->probe;
	pv->found_ms = at_ms;
}

/* A missing PV keeps its device, because that is where it usually returns. */
static void pv_listed(struct model_vg *vg, const struct fact *fact, uint64_t at_ms)
{
	struct model_pv *pv = model_pv_get(vg, fact->dev, fact->uuid);

	if (!pv)
		return;
	memcpy(pv->uuid, fact->uuid, sizeof(pv->uuid));
	pv->is_missing = !fact->dev;
	pv->listed_ms = at_ms;
}

static void vg_listed(struct model_vg *vg, const struct fact *fact, uint64_t at_ms)
{
	struct model_pv *pv;

	memcpy(vg->uuid, fact->uuid, sizeof(vg->uuid));
	vg->pvs_hash = fact->pvs_hash;
	dm_list_iterate_items(pv, &vg->pvs)
		if (pv->listed_ms != at_ms)
			pv->uuid[0] = '\0';
}

static void copies_read(struct model_vg *vg, const struct fact *fact)
{
	vg->newest_stamp = fact->copies.newest_stamp;
	vg->is_in_doubt = fact->copies.are_in_doubt;
	vg->has_leftovers = fact->copies.have_leftovers;
}

static void policy_read(struct model_vg *vg, const struct fact *fact)
{
	vg->is_policy_known = true;
	vg->deadline_s = fact->policy.deadline_s;
	vg->may_have_holds = fact->policy.may_have_holds;
}

static void pv_found_offline(struct model_vg *vg, const struct fact *fact)
{
	struct model_pv *pv;

	dm_list_iterate_items(pv, &vg->pvs)
		if (!strcmp(pv->uuid, fact->uuid))
			pv->is_offline = fact->is_offline;
}

static void lv_listed(struct model *model, const struct job *job, const struct fact *fact)
{
	struct model_lv *lv = model_lv_get(model, job->object, fact->uuid);

	if (!lv)
		return;
	if (!lv_may_have_devices(lv))	/* the VG may have been renamed */
		lv->vg = job->object;
	lv->listing = fact->listing;
	lv->listed_ms = job->started_ms;
}

static void unlisted_forget(struct model *model, const struct job *job)
{
	struct model_lv *lv;

	dm_list_iterate_items(lv, &model->lvs)
		if (lv->vg == job->object && lv->listed_ms != job->started_ms)
			lv->listed_ms = lv->listing.verified = 0;
}

static void store_read(struct lv_store *store, struct lv_store status, uint64_t at_ms)
{
	status.seen_ms = at_ms;
	status.local_ms = store->local_ms;
	status.is_held = store->is_held;
	status.held_for_ms = store->held_for_ms;
	status.held_ms = store->held_ms;
	memcpy(status.name, store->name, sizeof(status.name));
	memcpy(status.origin, store->origin, sizeof(status.origin));
	*store = status;
}

void planner_fact(struct model *model, const struct job *job, const struct fact *fact)
{
	struct model_lv *lv = model_lv_find(model, fact->uuid);

	switch (fact->type) {
	case FACT_PROBE:
		pv_probed(job->object, fact, job->started_ms);
		break;
	case FACT_PV:
		pv_listed(job->object, fact, job->started_ms);
		break;
	case FACT_VG:
		vg_listed(job->object, fact, job->started_ms);
		break;
	case FACT_COPIES:
		copies_read(job->object, fact);
		break;
	case FACT_POLICY:
		policy_read(job->object, fact);
		break;
	case FACT_OFFLINE_PV:
		pv_found_offline(job->object, fact);
		break;
	case FACT_LV:
		lv_listed(model, job, fact);
		break;
	case FACT_LVS_END:
		unlisted_forget(model, job);
		break;
	case FACT_LEG:
		if (lv)
			leg_tested(lv, fact, job->started_ms);
		break;
	case FACT_STORE:
		if (lv && lv->store.local_ms)
			store_read(&lv->store, fact->store, job->started_ms);
		break;
	case FACT_ERRORS:
		if (!lv)
			break;
		lv->errors.kind = fact->errors;
		lv->errors.input = lv->errors.asked;
		lv->errors.seen_ms = job->started_ms;
		break;
	case FACT_SHARED:
		if (lv)
			lv->healing.shared_ms = job->started_ms;
		break;
	case FACT_SETTINGS:
		model->lvm = fact->settings;
	}
}
