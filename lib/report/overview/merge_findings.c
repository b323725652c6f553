/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_findings.c - assigns each finding of each node to the problem that is its cause. */
#include <string.h>

#include "lib/daemon/alarm.h"
#include "lib/report/overview/merge.h"

static json_t *cause_in(const struct merge *merge, const json_t *pvs)
{
	DOC_EACH(pv, pvs)
		if (doc_get(merge->causes, doc_string(pv)))
			return doc_get(merge->causes, doc_string(pv));
	return NULL;
}

static json_t *storage_cause(const struct merge *merge, const json_t *finding, const json_t *mirror)
{
	if (doc_get(finding, "pvs"))
		return cause_in(merge, doc_get(finding, "pvs"));
	DOC_EACH(leg, doc_get(mirror, "legs"))
		if (!doc_is(leg, "state", "current") && !doc_is(leg, "state", "inactive") &&
		    cause_in(merge, doc_get(leg, "pvs")))
			return cause_in(merge, doc_get(leg, "pvs"));
	return NULL;
}

/* The DLM grants no lock while a node awaits fencing or quorum is lost. */
static json_t *locks_cause(const struct merge *merge)
{
	DOC_EACH_MEMBER(problem, merge->problems)
		if (doc_is(problem, "kind", "node-lost") || doc_is(problem, "kind", "no-quorum"))
			return problem;
	return NULL;
}

/* The problem whose remedy also ends @finding, or NULL. Held I/O always stays a problem itself. */
static json_t *cause_of(const struct merge *merge, const json_t *finding, const json_t *mirror)
{
	json_t *cause = storage_cause(merge, finding, mirror);
	bool is_offline = doc_is(cause, "kind", "array-offline");

	if (doc_is(finding, "kind", "node-lost"))
		return doc_get(merge->causes, merge_node_key(finding, "node").text);
	if (doc_is(finding, "kind", "locks-blocked"))
		return locks_cause(merge);
	if (doc_is(finding, "kind", ALARM_INACTIVE_STALE))
		return cause;
	if (doc_is(finding, "kind", "leg-offline"))
		return is_offline ? cause : NULL;
	if (doc_is(finding, "kind", "leg-failed") || doc_is(finding, "kind", "log-failed") ||
	    doc_is(finding, "kind", "leg-refused"))
		return is_offline ? NULL : cause;
	return NULL;
}

/* Texts about an LV name its devices and give figures, so they differ for the same cause. */
static struct merge_key group_of(const json_t *finding, const json_t *array)
{
	if (doc_is(finding, "kind", "no-quorum"))
		return merge_key("%s", "");
	/* Their advice differs by the VG or by the cause, and names no LV. */
	if (doc_is(finding, "kind", "policy") || doc_is(finding, "kind", ALARM_INACTIVE_STALE))
		return merge_key("%s", doc_text(finding, "advice"));
	if (!doc_get(finding, "lv") || doc_is(finding, "kind", "warning") ||
	    doc_is(finding, "kind", ALARM_DUPLICATE_PV))
		return merge_key("%s", doc_text(finding, "text"));
	return merge_key("%s %s %s", doc_text(finding, "severity"), doc_text(array, "selector"),
			 merge_node_key(finding, "node").text);
}

static json_t *own_problem(struct merge *merge, const char *node, const json_t *finding)
{
	const json_t *pv = json_array_get(doc_get(finding, "pvs"), 0);
	const json_t *array = doc_get(merge->pv_arrays, doc_string(pv));
	json_t *problem = problem_of_finding(merge, finding, group_of(finding, array).text);
	const char *lv = doc_text(finding, "lv");

	/* The text and the advice are those of the LV that is named first. */
	if (!doc_get(problem, "text") || strverscmp(lv, doc_text(problem, "example")) < 0) {
		problem_describe(problem, *lv ? "lvs" : "nodes", doc_text(finding, "text"),
				 doc_text(finding, "advice"));
		doc_set_text(problem, "example", lv);
	}
	problem_add(problem, "arrays", doc_text(array, "name"));
	problem_add(problem, "nodes", node);
	return problem;
}

static void finding_assign(struct merge *merge, const char *node, const json_t *finding)
{
	const json_t *mirror = doc_get(merge->mirrors, doc_text(finding, "lv"));
	json_t *problem;

	/* The nodes that run the mirror know its leg states. */
	if (doc_is(finding, "kind", ALARM_INACTIVE_STALE) && doc_get(mirror, "sync_percent"))
		return;
	problem = cause_of(merge, finding, mirror) ?: own_problem(merge, node, finding);
	problem_add(problem, "lvs", doc_text(finding, "lv"));
	DOC_EACH(lv, doc_get(finding, "more"))
		problem_add(problem, "lvs", doc_string(lv));
}

void merge_findings(struct merge *merge)
{
	DOC_EACH_MEMBER(report, merge->reports)
		DOC_EACH(finding, doc_get(report, "findings"))
			finding_assign(merge, DOC_KEY(report), finding);
}
