/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_vgs.c - the started VGs, and the problems of those that are stopped or missing. */
#include <string.h>

#include "lib/report/overview/merge.h"

/* Of equally new descriptions, the first stays. */
static void vg_take(struct merge *merge, const struct reported_vg *vg)
{
	EACH_OF(known, merge, vg) {
		if (strcmp((*known)->uuid, vg->uuid) != 0)
			continue;
		if (vg->seqno > (*known)->seqno)
			*known = vg;
		return;
	}
	if (vg->seqno)
		merge->vg[merge->vg_count++] = vg;
}

/* Returns NULL unless Pacemaker has a resource for the VG @name, or with NULL for any VG. */
static const char *resource_advice(struct merge *merge, const char *name)
{
	name_set *ids = merge_set_new(merge);

	EACH_REPORTER(node, merge)
		EACH_OF(vg, node->report, resource_vg)
			if (!name || !strcmp(name, vg->name))
				(void)json_object_update(ids, vg->ids);
	if (!json_object_size(ids))
		return NULL;
	return merge_text(merge, "let Pacemaker start %s: check pcs status, and enable the "
			  "resource or its group if it is disabled",
			  set_list(ids, NAMES_SHOWN).text);
}

/* After a power failure, for example, nothing may have started, and so nothing can fail. */
static void no_vg_report(struct merge *merge)
{
	EACH_REPORTER(node, merge) {
		struct problem *problem;

		if (!node->report->lists_all_vgs)
			continue;
		problem = problem_get(merge, FINDING_NO_VG, "");
		problem_describe(merge, problem, SUBJECT_NODES, "no shared VG is started",
				 resource_advice(merge, NULL));
		problem_add(problem, SUBJECT_NODES, node->name);
	}
}

/* Is the newest that any node knows of this VG its removal or export? */
static bool has_ended(const struct merge *merge, const char *uuid)
{
	const struct known_vg *newest = NULL;

	EACH_REPORTER(node, merge)
		EACH_OF(vg, node->report, known_vg)
			if (!strcmp(vg->uuid, uuid) && (!newest || vg->age_ms < newest->age_ms))
				newest = vg;
	return !newest || !newest->name;
}

/* Returns the names of the PVs that @vg lacks, that work in @report, and that the VG still has. */
static json_t *working_pvs(const struct merge *merge, const struct node_report *report,
			   const struct known_vg *vg)
{
	json_t *names = json_array();

	DOC_EACH_MEMBER(id, vg->unseen) {
		const char *uuid = DOC_KEY(id);
		const struct reported_pv *newest = vg_pv(vg_with_uuid(merge, vg->uuid), uuid);
		const struct reported_pv *pv = vg_pv(report_vg(report, vg->uuid), uuid);

		if (newest && !newest->is_offline && pv && pv->reach == REACH_OK)
			doc_append(names, json_string(pv->device ?: pv->uuid));
	}
	return names;
}

/* A PV that no node sees is the problem of its array. */
static void unseen_judge(struct merge *merge, const char *node, const struct known_vg *vg)
{
	EACH_REPORTER(other, merge) {
		json_auto_t *names = working_pvs(merge, other->report, vg);
		struct problem *problem;
		const char *text;

		if (!json_array_size(names))
			continue;
		text = merge_text(merge, "VG %s lacks the PV%s that %s sees as %s", vg->name,
				  json_array_size(names) > 1 ? "s" : "", other->name,
				  doc_list(names, NAMES_SHOWN).text);
		problem = problem_get(merge, FINDING_VG_MISSING, text);
		problem_describe(merge, problem, SUBJECT_NODES, text,
				 "before the VG starts there, restore the storage paths, or the "
				 "entries in the devices file (lvm lvmdevices --adddev)");
		problem_add(problem, SUBJECT_NODES, node);
		return;
	}
}

static void missing_report(struct merge *merge, const char *node, const char *name)
{
	struct problem *problem = problem_get(merge, FINDING_VG_MISSING, name);
	const char *start = resource_advice(merge, name);

	problem_describe(merge, problem, SUBJECT_NODES,
			 merge_key("no PV of VG %s is visible", name).text,
			 start ? merge_key("restore its storage, and %s; if the VG is gone for "
					   "good: cmirrorctl dismiss %s", start, name).text :
				 finding_advice(FINDING_VG_MISSING, name, NULL).text);
	problem_add(problem, SUBJECT_NODES, node);
}

static void stopped_report(struct merge *merge, const char *name)
{
	const char *start = resource_advice(merge, name);
	struct problem *problem = problem_get(merge, FINDING_VG_STOPPED, start ?: "");

	problem_describe(merge, problem, SUBJECT_VGS, "not started on any node", start);
	problem_add(problem, SUBJECT_VGS, name);
}

/* @vg is in the list of @node, which has not started it. */
static void unstarted_judge(struct merge *merge, const char *node, const struct known_vg *vg)
{
	bool is_started = vg_with_uuid(merge, vg->uuid);

	if (!vg->name || !*vg->name || (!is_started && has_ended(merge, vg->uuid)))
		return;
	if (vg->is_missing)
		missing_report(merge, node, vg->name);
	else if (is_started)
		unseen_judge(merge, node, vg);
	else
		stopped_report(merge, vg->name);
}

static void unstarted_report(struct merge *merge)
{
	EACH_REPORTER(node, merge)
		if (!node->report->lists_all_vgs)
			return;
	EACH_REPORTER(node, merge)
		EACH_OF(vg, node->report, known_vg)
			if (!report_vg(node->report, vg->uuid))
				unstarted_judge(merge, node->name, vg);
}

void merge_vgs(struct merge *merge)
{
	size_t most = 0;

	EACH_REPORTER(node, merge)
		most += node->report->vg_count;
	POOL_ARRAY(merge->mem, merge->vg, most);
	EACH_REPORTER(node, merge)
		EACH_OF(vg, node->report, vg)
			vg_take(merge, vg);
	if (merge->has_unknown)
		return;
	if (merge->vg_count)
		unstarted_report(merge);
	else
		no_vg_report(merge);
}
