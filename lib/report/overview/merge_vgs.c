/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_vgs.c - the started VGs, and the problems of those that are stopped or missing. */
#include <string.h>

#include "lib/report/overview/merge.h"

#define NAMES_SHOWN	4

void merge_newest_vgs(json_t *newest, const json_t *report)
{
	DOC_EACH_MEMBER(vg, doc_get(report, "vgs"))
		if (doc_number(vg, "seqno") > doc_number(doc_get(newest, DOC_KEY(vg)), "seqno"))
			doc_set(newest, DOC_KEY(vg), json_incref(vg));
}

/* For the VG @name, or with NULL for any. It is empty unless Pacemaker has a resource for it. */
static struct merge_key resource_advice(const struct merge *merge, const char *name)
{
	json_auto_t *ids = json_object();
	json_auto_t *sorted = NULL;

	DOC_EACH_MEMBER(report, merge->reports)
		DOC_EACH_MEMBER(of_vg, doc_get(doc_get(report, "setup"), "resources"))
			if (!name || !strcmp(name, DOC_KEY(of_vg)))
				(void)json_object_update(ids, of_vg);
	sorted = doc_sorted(ids);
	if (!json_array_size(sorted))
		return (struct merge_key){ "" };
	return merge_key("let Pacemaker start %s: check pcs status, and enable the resource or its "
			 "group if it is disabled", doc_list(sorted, NAMES_SHOWN).text);
}

/* After a power failure, for example, nothing may have started, and so nothing can fail. */
static void no_vg_report(struct merge *merge)
{
	struct merge_key advice = resource_advice(merge, NULL);

	if (json_object_size(merge->vgs) || merge->has_unknown)
		return;
	DOC_EACH_MEMBER(report, merge->reports) {
		json_t *problem;

		if (!doc_flag(report, "lists_all_vgs"))
			continue;
		problem = problem_get(merge, FINDING_NO_VG, "");
		problem_describe(problem, "nodes", "no shared VG is started",
				 *advice.text ? advice.text : NULL);
		problem_add(problem, "nodes", DOC_KEY(report));
	}
}

/* Is the newest that any node knows of this VG its removal or export? */
static bool has_ended(const struct merge *merge, const char *uuid)
{
	const json_t *newest = NULL;

	DOC_EACH_MEMBER(report, merge->reports) {
		const json_t *vg = doc_get(doc_get(report, "shared_vgs"), uuid);

		if (vg && (!newest || doc_number(vg, "age_ms") < doc_number(newest, "age_ms")))
			newest = vg;
	}
	return !doc_get(newest, "name");
}

/* The names of the @unseen PVs that work in @report, and that the newest metadata still has. */
static json_t *working_pvs(const struct merge *merge, const json_t *report, const char *uuid,
			   json_t *unseen)
{
	const json_t *pvs = doc_get(doc_get(doc_get(report, "vgs"), uuid), "pvs");
	json_t *names = json_array();

	DOC_EACH_MEMBER(id, unseen) {
		const json_t *newest = doc_get(doc_get(doc_get(merge->vgs, uuid), "pvs"),
					       DOC_KEY(id));
		const json_t *pv = doc_get(pvs, DOC_KEY(id));

		if (newest && !doc_flag(newest, "offline") && doc_is(pv, "reach", "ok"))
			doc_append(names, json_incref(doc_get(pv, "device") ?: id));
	}
	return names;
}

/* A PV that no node sees is the problem of its array. */
static void unseen_judge(struct merge *merge, const char *node, const char *uuid, const json_t *vg)
{
	DOC_EACH_MEMBER(report, merge->reports) {
		json_auto_t *names = working_pvs(merge, report, uuid, doc_get(vg, "unseen"));
		struct merge_key text;
		json_t *problem;

		if (!json_array_size(names))
			continue;
		text = merge_key("VG %s lacks the PV%s that %s sees as %s", doc_text(vg, "name"),
				 json_array_size(names) > 1 ? "s" : "", DOC_KEY(report),
				 doc_list(names, NAMES_SHOWN).text);
		problem = problem_get(merge, FINDING_VG_MISSING, text.text);
		problem_describe(problem, "nodes", text.text,
				 "before the VG starts there, restore the storage paths, or the "
				 "entries in the devices file (lvm lvmdevices --adddev)");
		problem_add(problem, "nodes", node);
		return;
	}
}

/* @vg is in the list of @node, which has not started it. */
static void unstarted_judge(struct merge *merge, const char *node, const char *uuid,
			    const json_t *vg)
{
	bool is_started = doc_get(merge->vgs, uuid);
	const char *name = doc_text(vg, "name");
	struct merge_key advice = resource_advice(merge, name);
	json_t *problem;

	if (!*name || (!is_started && has_ended(merge, uuid)))
		return;
	if (doc_flag(vg, "missing")) {
		problem = problem_get(merge, FINDING_VG_MISSING, name);
		problem_describe(problem, "nodes",
				 merge_key("no PV of VG %s is visible", name).text,
				 *advice.text ?
				 merge_key("restore its storage, and %s; if the VG is gone for "
					   "good: cmirrorctl dismiss %s", advice.text, name).text :
				 finding_advice(FINDING_VG_MISSING, name, NULL).text);
		problem_add(problem, "nodes", node);
	} else if (is_started) {
		unseen_judge(merge, node, uuid, vg);
	} else {
		problem = problem_get(merge, FINDING_VG_STOPPED, advice.text);
		problem_describe(problem, "vgs", "not started on any node",
				 *advice.text ? advice.text : NULL);
		problem_add(problem, "vgs", name);
	}
}

static void unstarted_report(struct merge *merge)
{
	if (!json_object_size(merge->vgs) || merge->has_unknown)
		return;
	DOC_EACH_MEMBER(report, merge->reports)
		if (!doc_flag(report, "lists_all_vgs"))
			return;
	DOC_EACH_MEMBER(report, merge->reports)
		DOC_EACH_MEMBER(vg, doc_get(report, "shared_vgs"))
			if (!doc_get(doc_get(report, "vgs"), DOC_KEY(vg)))
				unstarted_judge(merge, DOC_KEY(report), DOC_KEY(vg), vg);
}

void merge_vgs(struct merge *merge)
{
	DOC_EACH_MEMBER(report, merge->reports)
		merge_newest_vgs(merge->vgs, report);
	no_vg_report(merge);
	unstarted_report(merge);
}
