/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_domains.c - tags and flags of PVs that do not fit their VG. */
#include "lib/report/overview/merge.h"

static void vg_problem(struct merge *merge, enum finding_id id, const struct reported_vg *vg,
		       const char *name, const char *text)
{
	struct problem *problem = problem_get(merge, id, merge_key("%s %s", vg->name, name).text);

	problem_describe(merge, problem, SUBJECT_VGS, text,
			 finding_advice(id, vg->name, name).text);
	problem_add(problem, SUBJECT_VGS, vg->name);
}

/* A log on a third disk needs no domain. */
static bool holds_leg(const struct merge *merge, const struct view_pv *wanted)
{
	EACH_NAMED(mirror, &merge->mirrors)
		EACH_OF(leg, mirror, leg)
			EACH_OF(pv, leg, pv)
				if (*pv == wanted && leg->from->role != ROLE_LOG)
					return true;
	return false;
}

static void pv_judge(struct merge *merge, const struct view_pv *pv, bool uses_domains)
{
	const struct reported_pv *listed = pv->listed;
	const char *device = pv->device ?: pv->uuid;
	/* Otherwise the array has a problem of its own. */
	bool is_ok = pv->array->state == ARRAY_OK;

	if (uses_domains && !listed->domain && holds_leg(merge, pv))
		vg_problem(merge, FINDING_DOMAIN_MISSING, pv->vg, device,
			   merge_key("%s holds a leg, and is in no domain", device).text);
	if (listed->has_two_domains)
		vg_problem(merge, FINDING_DOMAIN_MISSING, pv->vg, device,
			   merge_key("%s has the tags of two domains", device).text);
	if (listed->is_offline && is_ok)
		vg_problem(merge, FINDING_ARRAY_OFFLINE, pv->vg, device,
			   merge_key("%s is offline, so new legs avoid it or start offline",
				     device).text);
	else if (listed->is_marked_missing && is_ok)
		vg_problem(merge, FINDING_PV_MARKED_MISSING, pv->vg, device,
			   merge_key("%s works, but is marked as missing", device).text);
	if (listed->has_damaged_metadata)
		vg_problem(merge, FINDING_METADATA_DAMAGED, pv->vg, device,
			   merge_key("the metadata on %s is damaged", device).text);
}

static void vg_judge(struct merge *merge, const struct reported_vg *vg)
{
	name_set *used = merge_set_new(merge);

	EACH_OF(pv, vg, pv)
		doc_set_add(used, pv->domain ?: "");
	DOC_EACH_MEMBER(domain, vg->domains)
		if (!set_has(used, DOC_KEY(domain)))
			vg_problem(merge, FINDING_DOMAIN_UNUSED, vg, DOC_KEY(domain),
				   merge_key("no PV is in the domain %s", DOC_KEY(domain)).text);
	EACH_OF(pv, merge, pv)
		if (pv->vg == vg)
			pv_judge(merge, pv, json_object_size(used));
}

void merge_domains(struct merge *merge)
{
	EACH_OF(vg, merge, vg)
		vg_judge(merge, *vg);
}
