/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_risks.c - the mirrors that would not survive some array, or could not start now. */
#include <string.h>

#include "lib/device/array_id.h"
#include "lib/report/overview/forecast.h"

#define LVS_LISTED	20U
/* These have problems of their own. */
#define REPORTED	(CAUSE_BIT(UNFINISHED) | CAUSE_BIT(NO_QUORUM) | CAUSE_BIT(INVALID))

struct review {
	struct merge *merge;
	struct forecast forecast;
	name_set *troubled;	/* the LVs that any other problem names */
	name_set *violating;	/* those that violate the policy */
	uint32_t *seen;		/* for each LV, the causes that were dealt with */
};

static const struct {
	enum finding_id id;
	const char *advice;	/* of FINDING_NOT_REDUNDANT, which is the default */
} risks[CAUSE_END] = {
	[CAUSE_NO_COPY] = { .id = FINDING_LEGS_SHARE_ARRAY },
	[CAUSE_NO_LOG] = { .id = FINDING_LOG_AT_RISK },
	[CAUSE_FIRST_LEG] = { .id = FINDING_LOG_AT_RISK },
	[CAUSE_MERGE] = { .id = FINDING_STORE_AT_RISK },
	[CAUSE_NO_METADATA] = { .id = FINDING_METADATA_AT_RISK },
	[CAUSE_QUEUEING] = { .id = FINDING_QUEUEING },
	[CAUSE_MODE] = { .advice = "set activation_mode to degraded in lvm.conf on all nodes" },
	[CAUSE_UNRECORDED] = { .advice = "activate it once with lvchange -ay" },
	[CAUSE_NO_WITNESS] = { .advice = "start all nodes, or set proxy_witness in cmirror.conf" },
	[CAUSE_NO_HEARTBEAT] = { .advice = "put the heartbeat regions on three different arrays" },
};

/* A mirror runs only once it is finished, so a listing that says both has an outdated layout. */
static bool must_survive(const struct forecast *f, size_t nr)
{
	const struct survival_lv *lv = &f->cluster.lv[nr];

	return (lv->is_mirror && !(lv->is_unfinished && lv->active_on)) ||
	       set_has(f->lv[nr].vg->bare_stores, basename(f->lv[nr].name));
}

static struct problem *risk_report(struct review *r, size_t nr, enum finding_id id,
				   enum cause cause)
{
	const struct forecast_lv *lv = &r->forecast.lv[nr];
	struct finding_advice advice = finding_advice(id, lv->name, risks[cause].advice ?:
						      "if this lasts, see cmirrorctl status");
	bool is_skipped = set_has(lv->vg->exempt, basename(lv->name)) &&
			  strstr(advice.text, "--apply");

	return problem_of_lv(r->merge, id, lv->name,
			     id == FINDING_LEGS_SHARE_PV ? "one PV holds a part of every leg" :
			     merge_key("if the array fails, %s", cause_text(cause)).text,
			     merge_key("%s%s", is_skipped ? "delete its tag cmirror_exempt; " : "",
				       advice.text).text);
}

/* Also enters it in the LV's risks. */
static bool risk_is_accepted(struct review *r, const struct forecast_lv *lv, enum finding_id id)
{
	bool is_accepted = vg_accepts(lv->vg, basename(lv->name), id);

	if (!lv->volume->risks)
		lv->volume->risks = merge_set_new(r->merge);
	doc_set_text(lv->volume->risks, finding_kind(id), is_accepted ? "accepted" : "open");
	return is_accepted;
}

/* Returns NULL if it is accepted, or already a violation of the policy. */
static struct problem *layout_report(struct review *r, size_t nr, enum cause cause)
{
	const struct forecast_lv *lv = &r->forecast.lv[nr];
	enum finding_id id = risks[cause].id ?: FINDING_NOT_REDUNDANT;

	if (cause == CAUSE_NO_COPY && !r->forecast.cluster.lv[nr].is_mirror)
		id = FINDING_STORE_AT_RISK;
	else if (cause == CAUSE_NO_COPY && lv->volume->listed->has_legs_on_one_pv)
		id = FINDING_LEGS_SHARE_PV;
	if (risk_is_accepted(r, lv, id) ||
	    (set_has(r->violating, lv->name) &&
	     (id == FINDING_LOG_AT_RISK || id == FINDING_LEGS_SHARE_ARRAY)))
		return NULL;
	return risk_report(r, nr, id, cause);
}

static void layouts_judge(struct review *r, const struct view_array *array)
{
	struct forecast *f = &r->forecast;

	forecast_array(f, array, true);
	for (size_t nr = 0; nr < f->cluster.lv_count; nr++) {
		uint32_t causes = f->fate[nr].own & ~REPORTED & ~r->seen[nr];

		r->seen[nr] |= causes;
		for (enum cause cause = 0; causes >> cause; cause++)
			if ((causes >> cause & 1) && f->lv[nr].volume && must_survive(f, nr))
				problem_add(layout_report(r, nr, cause), SUBJECT_ARRAYS,
					    array->name);
	}
}

static bool all_legs_report(const struct volume *mirror, const char *ids)
{
	size_t count = 0;

	EACH_OF(leg, mirror, leg) {
		bool reports = false;

		if (leg->from->role != ROLE_DATA)
			continue;
		EACH_OF(pv, leg, pv)
			reports |= array_ids_match(ids, (*pv)->ids);
		if (!reports)
			return false;
		count++;
	}
	return count > 1;
}

/* The forecast believes the declared domains. Only the administrator can tell a gateway. */
static void declaration_judge(struct review *r, size_t nr)
{
	const struct forecast_lv *lv = &r->forecast.lv[nr];
	bool is_shared = false;

	if (r->seen[nr] & CAUSE_BIT(NO_COPY) || !lv->volume || !lv->volume->leg_count)
		return;
	EACH_OF(pv, lv->volume->leg, pv)
		is_shared |= all_legs_report(lv->volume, (*pv)->ids);
	if (!is_shared)
		return;
	r->seen[nr] |= CAUSE_BIT(NO_COPY);
	if (!risk_is_accepted(r, lv, FINDING_LEGS_SHARE_ARRAY))
		problem_of_lv(r->merge, FINDING_LEGS_SHARE_ARRAY, lv->name,
			      "the legs are in different domains, but report the same array",
			      "correct the domains with cmirrorctl domain; if a gateway stands for "
			      "several arrays, run cmirrorctl accept-risk");
}

/* Returns the resource of LVM-activate that runs this LV, if it refuses a VG with a missing PV. */
static const char *strict_resource_of(const struct merge *merge, const char *name)
{
	EACH_REPORTER(node, merge)
		EACH_OF(resource, node->report, strict_resource)
			if (!strcmp(name, merge_key("%s/%s", resource->vg, *resource->lv ?
						    resource->lv : basename(name)).text))
				return resource->id;
	return NULL;
}

static void resource_judge(struct review *r, size_t nr)
{
	const struct forecast_lv *lv = &r->forecast.lv[nr];
	const char *id = strict_resource_of(r->merge, lv->name);

	if (!id || !lv->volume || !r->forecast.cluster.lv[nr].is_mirror)
		return;
	r->seen[nr] |= CAUSE_BIT(MODE);
	if (!risk_is_accepted(r, lv, FINDING_NOT_REDUNDANT))
		problem_of_lv(r->merge, FINDING_NOT_REDUNDANT, lv->name,
			      "if an array fails, Pacemaker cannot start or move it",
			      merge_key("set partial_activation=true for the resource %s",
					id).text);
}

/* Whatever else keeps a mirror from surviving, health is not OK. */
static void states_judge(struct review *r, struct view_array *array)
{
	struct forecast *f = &r->forecast;

	forecast_array(f, array, false);
	array->if_lost = doc_append(r->merge->sets, forecast_describe(f, LVS_LISTED));
	for (size_t nr = 0; nr < f->cluster.lv_count && !r->merge->has_unknown; nr++) {
		enum cause cause = cause_worst(f->fate[nr].own & ~REPORTED & ~r->seen[nr]);

		if (cause && f->cluster.lv[nr].is_mirror && !set_has(r->troubled, f->lv[nr].name))
			problem_add(risk_report(r, nr, FINDING_NOT_REDUNDANT, cause),
				    SUBJECT_ARRAYS, array->name);
	}
}

static void starts_judge(struct review *r)
{
	struct forecast *f = &r->forecast;

	forecast_run(f, 0, false);
	for (size_t nr = 0; nr < f->cluster.lv_count && !r->merge->has_unknown; nr++) {
		enum cause cause = cause_worst(f->fate[nr].own & ~REPORTED);

		if (cause && f->cluster.lv[nr].is_mirror && !f->cluster.lv[nr].active_on)
			problem_of_lv(r->merge, FINDING_CANNOT_START, f->lv[nr].name,
				      merge_key("cannot be activated: %s", cause_text(cause)).text,
				      NULL);
	}
}

void merge_risks(struct merge *merge)
{
	struct review r = {
		.merge = merge, .troubled = merge_set_new(merge), .violating = merge_set_new(merge),
	};

	EACH_PROBLEM(problem, merge) {
		(void)json_object_update(r.troubled, problem->names[SUBJECT_LVS]);
		if (problem->id == FINDING_POLICY)
			(void)json_object_update(r.violating, problem->names[SUBJECT_LVS]);
	}
	forecast_open(&r.forecast, merge);
	POOL_ARRAY(merge->mem, r.seen, r.forecast.cluster.lv_count);
	EACH_OF(array, merge, array)
		layouts_judge(&r, array);
	EACH_OF(array, merge, array)
		states_judge(&r, array);
	starts_judge(&r);
	for (size_t nr = 0; nr < r.forecast.cluster.lv_count; nr++) {
		declaration_judge(&r, nr);
		resource_judge(&r, nr);
		merge->unprotected += r.seen[nr] != 0;
	}
}
