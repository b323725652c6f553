/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_risks.c - the mirrors that would not survive some array, or could not start now. */
#include <stdlib.h>
#include <string.h>

#include "lib/device/array_id.h"
#include "lib/report/overview/forecast.h"

#define LVS_LISTED	20U
/* These have problems of their own. */
#define REPORTED	(CAUSE_BIT(UNFINISHED) | CAUSE_BIT(NO_QUORUM) | CAUSE_BIT(INVALID))

struct review {
	struct merge *merge;
	struct forecast forecast;
	json_t *troubled;	/* VG/LV -> the kinds of the problems that name it */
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

static const json_t *vg_lists(const struct forecast_lv *lv, const char *key)
{
	return doc_get(doc_get(lv->vg, key), basename(lv->name));
}

/* A mirror runs only once it is finished, so a listing that says both has an outdated layout. */
static bool must_survive(const struct forecast *f, size_t nr)
{
	const struct survival_lv *lv = &f->cluster.lv[nr];

	return (lv->is_mirror && !(lv->is_unfinished && lv->active_on)) ||
	       vg_lists(&f->lv[nr], "bare_stores");
}

static json_t *risk_report(struct review *r, size_t nr, enum finding_id id, enum cause cause)
{
	const struct forecast_lv *lv = &r->forecast.lv[nr];
	struct finding_advice advice = finding_advice(id, lv->name, risks[cause].advice ?:
						      "if this lasts, see cmirrorctl status");
	bool is_skipped = vg_lists(lv, "exempt") && strstr(advice.text, "--apply");

	return problem_of_lv(r->merge, id, lv->name,
			     id == FINDING_LEGS_SHARE_PV ? "one PV holds a part of every leg" :
			     merge_key("if the array fails, %s", cause_text(cause)).text,
			     merge_key("%s%s", is_skipped ? "delete its tag cmirror_exempt; " : "",
				       advice.text).text);
}

/* Enters it in the LV's risks. */
static bool risk_is_accepted(const struct forecast_lv *lv, enum finding_id id)
{
	bool is_accepted = doc_get(vg_lists(lv, "accepted"), finding_kind(id));

	doc_set_text(doc_child(lv->entry, "risks"), finding_kind(id),
		     is_accepted ? "accepted" : "open");
	return is_accepted;
}

/* NULL if it is accepted, or already a violation of the policy. */
static json_t *layout_report(struct review *r, size_t nr, enum cause cause)
{
	const struct forecast_lv *lv = &r->forecast.lv[nr];
	enum finding_id id = risks[cause].id ?: FINDING_NOT_REDUNDANT;
	const json_t *kinds = doc_get(r->troubled, lv->name);

	if (cause == CAUSE_NO_COPY && !r->forecast.cluster.lv[nr].is_mirror)
		id = FINDING_STORE_AT_RISK;
	else if (cause == CAUSE_NO_COPY && doc_flag(lv->listed, "one_pv"))
		id = FINDING_LEGS_SHARE_PV;
	if (risk_is_accepted(lv, id) ||
	    (doc_get(kinds, finding_kind(FINDING_POLICY)) &&
	     (id == FINDING_LOG_AT_RISK || id == FINDING_LEGS_SHARE_ARRAY)))
		return NULL;
	return risk_report(r, nr, id, cause);
}

static void layouts_judge(struct review *r, const json_t *array)
{
	struct forecast *f = &r->forecast;

	forecast_array(f, array, true);
	for (size_t nr = 0; nr < f->cluster.lv_count; nr++) {
		uint32_t causes = f->fate[nr].own & ~REPORTED & ~r->seen[nr];

		r->seen[nr] |= causes;
		for (enum cause cause = 0; causes >> cause; cause++)
			if ((causes >> cause & 1) && f->lv[nr].entry && must_survive(f, nr))
				problem_add(layout_report(r, nr, cause), "arrays",
					    doc_text(array, "name"));
	}
}

static const char *ids_of(const struct review *r, const json_t *pv)
{
	return doc_text(r->merge->pv_ids, doc_string(pv));
}

static bool all_legs_report(const struct review *r, const json_t *legs, const char *ids)
{
	size_t count = 0;

	DOC_EACH(leg, legs) {
		bool reports = false;

		if (doc_is(leg, "role", "log") || doc_is(leg, "role", "move"))
			continue;
		DOC_EACH(pv, doc_get(leg, "pvs"))
			reports |= array_ids_match(ids, ids_of(r, pv));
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
	const json_t *legs = doc_get(lv->entry, "legs");
	bool is_shared = false;

	if (r->seen[nr] & CAUSE_BIT(NO_COPY))
		return;
	DOC_EACH(pv, doc_get(json_array_get(legs, 0), "pvs"))
		is_shared |= all_legs_report(r, legs, ids_of(r, pv));
	if (!is_shared)
		return;
	r->seen[nr] |= CAUSE_BIT(NO_COPY);
	if (!risk_is_accepted(lv, FINDING_LEGS_SHARE_ARRAY))
		problem_of_lv(r->merge, FINDING_LEGS_SHARE_ARRAY, lv->name,
			      "the legs are in different domains, but report the same array",
			      "correct the domains with cmirrorctl domain; if a gateway stands for "
			      "several arrays, run cmirrorctl accept-risk");
}

/* The resource of LVM-activate that runs this LV, if it refuses a VG with a missing PV. */
static const char *strict_resource_of(const struct merge *merge, const char *name)
{
	DOC_EACH_MEMBER(report, merge->reports)
		DOC_EACH(resource, doc_get(doc_get(report, "setup"), "strict_resources")) {
			const char *lv = *doc_text(resource, "lv") ? doc_text(resource, "lv") :
								     basename(name);

			if (!strcmp(name, merge_key("%s/%s", doc_text(resource, "vg"), lv).text))
				return doc_text(resource, "id");
		}
	return NULL;
}

static void resource_judge(struct review *r, size_t nr)
{
	const struct forecast_lv *lv = &r->forecast.lv[nr];
	const char *id = strict_resource_of(r->merge, lv->name);

	if (!id || !lv->entry || !r->forecast.cluster.lv[nr].is_mirror)
		return;
	r->seen[nr] |= CAUSE_BIT(MODE);
	if (!risk_is_accepted(lv, FINDING_NOT_REDUNDANT))
		problem_of_lv(r->merge, FINDING_NOT_REDUNDANT, lv->name,
			      "if an array fails, Pacemaker cannot start or move it",
			      merge_key("set partial_activation=true for the resource %s",
					id).text);
}

/* Whatever else keeps a mirror from surviving, health is not OK. */
static void states_judge(struct review *r, json_t *array)
{
	struct forecast *f = &r->forecast;

	forecast_array(f, array, false);
	doc_set(array, "if_lost", forecast_describe(f, LVS_LISTED));
	for (size_t nr = 0; nr < f->cluster.lv_count && !r->merge->has_unknown; nr++) {
		enum cause cause = cause_worst(f->fate[nr].own & ~REPORTED & ~r->seen[nr]);

		if (cause && f->cluster.lv[nr].is_mirror && !doc_get(r->troubled, f->lv[nr].name))
			problem_add(risk_report(r, nr, FINDING_NOT_REDUNDANT, cause), "arrays",
				    doc_text(array, "name"));
	}
}

static void starts_judge(struct review *r)
{
	struct forecast *f = &r->forecast;

	forecast_run(f, NULL, 0, false);
	for (size_t nr = 0; nr < f->cluster.lv_count && !r->merge->has_unknown; nr++) {
		enum cause cause = cause_worst(f->fate[nr].own & ~REPORTED);

		if (cause && f->cluster.lv[nr].is_mirror && !f->cluster.lv[nr].active_on)
			problem_of_lv(r->merge, FINDING_CANNOT_START, f->lv[nr].name,
				      merge_key("cannot be activated: %s", cause_text(cause)).text,
				      NULL);
	}
}

size_t merge_risks(struct merge *merge)
{
	json_auto_t *troubled = json_object();
	struct review r = { .merge = merge, .troubled = troubled };
	size_t unprotected = 0;

	DOC_EACH_MEMBER(problem, merge->problems)
		DOC_EACH_MEMBER(lv, doc_get(problem, "lvs"))
			doc_set_add(doc_child(troubled, DOC_KEY(lv)), doc_text(problem, "kind"));
	forecast_open(&r.forecast, merge);
	r.seen = calloc(r.forecast.cluster.lv_count + 1, sizeof(*r.seen));
	CM_ASSERT(r.seen);
	DOC_EACH_MEMBER(array, merge->arrays)
		layouts_judge(&r, array);
	DOC_EACH_MEMBER(array, merge->arrays)
		states_judge(&r, array);
	starts_judge(&r);
	for (size_t nr = 0; nr < r.forecast.cluster.lv_count; nr++) {
		declaration_judge(&r, nr);
		resource_judge(&r, nr);
		unprotected += r.seen[nr] != 0;
	}
	free(r.seen);
	forecast_close(&r.forecast);
	return unprotected;
}
