/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_domains.c - tags and flags of PVs that do not fit their VG. */
#include "lib/report/overview/merge.h"

static void vg_problem(struct merge *merge, enum finding_id id, const json_t *vg, const char *name,
		       const char *text)
{
	const char *vg_name = doc_text(vg, "name");
	json_t *problem = problem_get(merge, id, merge_key("%s %s", vg_name, name).text);

	problem_describe(problem, "vgs", text, finding_advice(id, vg_name, name).text);
	problem_add(problem, "vgs", vg_name);
}

static const char *device_of(const struct merge *merge, const char *uuid)
{
	DOC_EACH(pv, doc_get(doc_get(merge->pv_arrays, uuid), "pvs"))
		if (doc_is(pv, "uuid", uuid) && doc_get(pv, "device"))
			return doc_text(pv, "device");
	return uuid;
}

/* A log on a third disk needs no domain. */
static bool holds_leg(const struct merge *merge, const char *uuid)
{
	json_auto_t *wanted = json_string(uuid);

	DOC_EACH_MEMBER(mirror, merge->mirrors)
		DOC_EACH(leg, doc_get(mirror, "legs"))
			DOC_EACH(pv, doc_get(leg, "pvs"))
				if (json_equal(pv, wanted) && !doc_is(leg, "role", "log"))
					return true;
	return false;
}

static void vg_judge(struct merge *merge, const json_t *vg)
{
	json_auto_t *used = json_object();

	DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
		doc_set_add(used, doc_text(pv, "domain"));
	DOC_EACH_MEMBER(domain, doc_get(vg, "domains"))
		if (!doc_get(used, DOC_KEY(domain)))
			vg_problem(merge, FINDING_DOMAIN_UNUSED, vg, DOC_KEY(domain),
				   merge_key("no PV is in the domain %s", DOC_KEY(domain)).text);
	DOC_EACH_MEMBER(pv, doc_get(vg, "pvs")) {
		const char *device = device_of(merge, DOC_KEY(pv));
		/* Otherwise the array has a problem of its own. */
		bool is_ok = doc_is(doc_get(merge->pv_arrays, DOC_KEY(pv)), "state", "ok");

		if (json_object_size(used) && !doc_get(pv, "domain") &&
		    holds_leg(merge, DOC_KEY(pv)))
			vg_problem(merge, FINDING_DOMAIN_MISSING, vg, device,
				   merge_key("%s holds a leg, and is in no domain", device).text);
		if (doc_flag(pv, "two_domains"))
			vg_problem(merge, FINDING_DOMAIN_MISSING, vg, device,
				   merge_key("%s has the tags of two domains", device).text);
		if (doc_flag(pv, "offline") && is_ok)
			vg_problem(merge, FINDING_ARRAY_OFFLINE, vg, device,
				   merge_key("%s is offline, so new legs avoid it or start offline",
					     device).text);
		else if (doc_flag(pv, "marked_missing") && is_ok)
			vg_problem(merge, FINDING_PV_MARKED_MISSING, vg, device,
				   merge_key("%s works, but is marked as missing", device).text);
		if (doc_flag(pv, "damaged_metadata"))
			vg_problem(merge, FINDING_METADATA_DAMAGED, vg, device,
				   merge_key("the metadata on %s is damaged", device).text);
	}
}

void merge_domains(struct merge *merge)
{
	DOC_EACH_MEMBER(vg, merge->vgs)
		vg_judge(merge, vg);
}
