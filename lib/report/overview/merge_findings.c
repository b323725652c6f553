/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_findings.c - assigns each finding of each node to the problem that is its cause. */
#include <inttypes.h>
#include <string.h>

#include "lib/report/overview/merge.h"

static struct problem *storage_cause(const struct merge *merge,
				     const struct reported_finding *finding,
				     const struct volume *mirror)
{
	EACH_OF(uuid, &finding->pvs, item) {
		const struct view_pv *pv = pv_with_uuid(merge, *uuid);

		if (pv && pv->cause)
			return pv->cause;
	}
	if (finding->names_pvs || !mirror)
		return NULL;
	EACH_OF(leg, mirror, leg)
		EACH_OF(pv, leg, pv)
			if ((*pv)->cause && leg->standing != STANDING_CURRENT &&
			    leg->standing != STANDING_INACTIVE)
				return (*pv)->cause;
	return NULL;
}

/* The DLM grants no lock while a node awaits fencing or quorum is lost. */
static struct problem *locks_cause(const struct merge *merge)
{
	EACH_PROBLEM(problem, merge)
		if (problem->id == FINDING_NODE_LOST || problem->id == FINDING_NO_QUORUM)
			return problem;
	return NULL;
}

/* Returns the problem whose remedy also ends @finding, or NULL. Held I/O always stays a problem. */
static struct problem *cause_of(const struct merge *merge, const struct reported_finding *finding,
				const struct volume *mirror)
{
	const struct view_node *node = node_with_id(merge, finding->nodeid);
	struct problem *cause = storage_cause(merge, finding, mirror);
	bool is_offline = cause && cause->id == FINDING_ARRAY_OFFLINE;

	switch (finding->id) {
	case FINDING_NODE_LOST:
		return node ? node->cause : NULL;
	case FINDING_LOCKS_BLOCKED:
		return locks_cause(merge);
	case FINDING_INACTIVE_STALE:
		return cause;
	case FINDING_LEG_OFFLINE:
		return is_offline ? cause : NULL;
	case FINDING_LEG_FAILED:
	case FINDING_LOG_FAILED:
	case FINDING_LEG_REFUSED:
		return is_offline ? NULL : cause;
	default:
		return NULL;
	}
}

/* Texts about an LV name its devices and give figures, so they differ for the same cause. */
static struct merge_key group_of(const struct reported_finding *finding,
				 const struct view_array *array)
{
	enum finding_id id = finding->id;

	if (id == FINDING_NO_QUORUM)
		return merge_key("%s", "");
	/* Their advice differs by the VG or by the cause, and names no LV. */
	if (id == FINDING_POLICY || id == FINDING_INACTIVE_STALE)
		return merge_key("%s", finding->advice);
	if (!finding->lv || id == FINDING_WARNING || id == FINDING_DUPLICATE_PV)
		return merge_key("%s", finding->text);
	return merge_key("%d %s %" PRIu64, finding->severity, array ? array->selector : "",
			 finding->nodeid);
}

static struct problem *own_problem(struct merge *merge, const char *node,
				   const struct reported_finding *finding)
{
	const struct view_pv *pv = finding->pvs.item_count ?
				   pv_with_uuid(merge, finding->pvs.item[0]) : NULL;
	const struct view_array *array = pv ? pv->array : NULL;
	struct problem *problem = problem_of_finding(merge, finding, group_of(finding, array).text);
	const char *lv = finding->lv ?: "";

	/* The text and the advice are those of the LV that is named first. */
	if (!problem->text || strverscmp(lv, problem->example) < 0) {
		problem_describe(merge, problem, *lv ? SUBJECT_LVS : SUBJECT_NODES, finding->text,
				 finding->advice);
		problem->example = lv;
	}
	if (array)
		problem_add(problem, SUBJECT_ARRAYS, array->name);
	problem_add(problem, SUBJECT_NODES, node);
	return problem;
}

static void finding_assign(struct merge *merge, const char *node,
			   const struct reported_finding *finding)
{
	const struct volume *mirror = volume_named(&merge->mirrors, finding->lv ?: "");
	struct problem *problem;

	/* The nodes that run the mirror know its leg states. */
	if (finding->id == FINDING_INACTIVE_STALE && mirror && mirror->running &&
	    mirror->running->live->is_sync_known)
		return;
	problem = cause_of(merge, finding, mirror) ?: own_problem(merge, node, finding);
	problem_add(problem, SUBJECT_LVS, finding->lv ?: "");
	EACH_OF(lv, &finding->more_lvs, item)
		problem_add(problem, SUBJECT_LVS, *lv);
}

void merge_findings(struct merge *merge)
{
	EACH_REPORTER(node, merge)
		EACH_OF(finding, node->report, finding)
			finding_assign(merge, node->name, finding);
}
