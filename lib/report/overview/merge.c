/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/overview/merge.h"

#include <inttypes.h>
#include <stdlib.h>

#include "lib/report/overview/forecast.h"

#define EVENTS_MAX	100U
#define EVENT_SKEW_S	3U

/* Each node that runs a mirror records its events, by its own clock. */
static bool is_recorded(const json_t *times, uint64_t time_s)
{
	for (uint64_t i = 0; i <= 2ULL * EVENT_SKEW_S; i++)
		if (doc_get(times, merge_key("%" PRIu64, time_s + i - EVENT_SKEW_S).text))
			return true;
	return false;
}

static json_t *events_merge(const struct merge *merge)
{
	json_auto_t *by_age = json_object();
	json_auto_t *seen = json_object();
	json_t *events;

	DOC_EACH_MEMBER(report, merge->reports) {
		json_auto_t *own = json_object();

		DOC_EACH(event, doc_get(report, "events")) {
			struct merge_key what = merge_key("%s %s", doc_text(event, "subject"),
							  doc_text(event, "text"));
			uint64_t time_s = doc_number(event, "time");

			if (is_recorded(doc_get(seen, what.text), time_s))
				continue;
			doc_set_add(doc_child(own, what.text), merge_key("%" PRIu64, time_s).text);
			doc_set(by_age, merge_key("%" PRIu64 " %zu", ~time_s,
						  ~json_object_size(by_age)).text,
				json_incref(event));
		}
		(void)json_object_update_recursive(seen, own);
	}
	events = doc_sorted(by_age);
	while (json_array_size(events) > EVENTS_MAX)
		(void)json_array_remove(events, json_array_size(events) - 1);
	return events;
}

static json_t *vgs_list(const struct merge *merge)
{
	json_auto_t *by_name = json_object();

	DOC_EACH_MEMBER(vg, merge->vgs) {
		struct merge_key key = merge_key("%s %s", doc_text(vg, "name"), DOC_KEY(vg));

		doc_copy(doc_child(by_name, key.text), vg, "name", "uuid", "seqno",
			 "mirror_free_bytes", "used_percent", "fence_after", NULL);
	}
	return doc_sorted(by_name);
}

static struct merge merge_of(json_t *indexes)
{
	return (struct merge){
		.reports = doc_child(indexes, "reports"), .nodes = doc_child(indexes, "nodes"),
		.vgs = doc_child(indexes, "vgs"), .arrays = doc_child(indexes, "arrays"),
		.pv_arrays = doc_child(indexes, "pvs"), .mirrors = doc_child(indexes, "mirrors"),
		.problems = doc_child(indexes, "problems"), .causes = doc_child(indexes, "causes"),
		.stores = doc_child(indexes, "stores"), .pv_ids = doc_child(indexes, "ids"),
		.sources = doc_child(indexes, "sources"),
	};
}

static void ages_mention(json_t *view)
{
	DOC_EACH(node, doc_get(view, "nodes"))
		if (doc_get(node, "age_seconds"))
			doc_printf(view, "summary", "%s; %s is busy, and its report is %" PRIu64
				   " s old", doc_text(view, "summary"), doc_text(node, "name"),
				   doc_number(node, "age_seconds"));
}

/* With one of these, the view may be wrong, or a fault may not be handled as predicted. */
static bool is_doubt(const json_t *problem)
{
	static const enum finding_id ids[] = {
		FINDING_DAEMON_DOWN, FINDING_NODE_LOST, FINDING_LOCKS_BLOCKED, FINDING_LINK_DOWN,
		FINDING_NO_VG, FINDING_VG_STOPPED, FINDING_VG_MISSING, FINDING_METADATA_FORKED,
		FINDING_METADATA_UNREADABLE, FINDING_STOPPED, FINDING_PLAIN_LVM, FINDING_IO_HUNG,
		FINDING_TABLE_MISMATCH, FINDING_SCRUB, FINDING_WITNESS, FINDING_COMMIT_WAITING,
		FINDING_LOG_FAILED, FINDING_PV_MARKED_MISSING, FINDING_PV_SHORT,
		FINDING_FENCING_MISSING, FINDING_PORT_BLOCKED,
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(ids); i++)
		if (doc_is(problem, "kind", finding_kind(ids[i])))
			return true;
	return severity_of(doc_text(problem, "severity")) == SEVERITY_UNKNOWN;
}

/* Returns a new array of the reasons why a prediction may be wrong. */
static json_t *doubts_of(const struct merge *merge, const json_t *view)
{
	json_t *doubts = json_array();

	DOC_EACH(problem, doc_get(view, "problems"))
		if (is_doubt(problem))
			doc_append(doubts, json_incref(doc_get(problem, "text")));
	DOC_EACH_MEMBER(report, merge->reports)
		if (!json_object_get(report, "activation_mode"))
			doc_append(doubts, json_sprintf("%s: clvmd cannot read lvm.conf",
							DOC_KEY(report)));
	return doubts;
}

/* what-if waits until clvmd has read a change. A view cannot, so it has that doubt too. */
static void doubts_add(const struct merge *merge, json_t *view)
{
	json_t *doubts = doc_set(view, "doubts", doubts_of(merge, view));

	DOC_EACH_MEMBER(vg, merge->vgs)
		if (doc_flag(vg, "is_outdated"))
			doc_append(doubts, json_sprintf(OUTDATED_VG_FORMAT, doc_text(vg, "name")));
}

static json_t *view_make(struct merge *merge, const json_t *answers, uint64_t time_s)
{
	json_t *view = json_object();

	doc_set_number(view, "format", OVERVIEW_FORMAT);
	doc_set_number(view, "time", time_s);
	doc_set_text(view, "node", doc_text(json_array_get(answers, 0), "name"));
	/* Members keep the order in which they were first set. */
	doc_copy(view, NULL, "health", "summary", "problems", "notices", NULL);
	merge_nodes(merge, answers);
	doc_set(view, "nodes", doc_sorted(merge->nodes));
	merge_vgs(merge);
	merge_arrays(merge);
	doc_set(view, "arrays", doc_sorted(merge->arrays));
	doc_set(view, "vgs", vgs_list(merge));
	merge_volumes(merge, view);
	merge_array_states(merge);
	merge_refusals(merge);
	merge_findings(merge);
	merge_setup(merge, view);
	merge_domains(merge);
	doc_set_number(view, "unprotected", merge_risks(merge));
	merge_problems(merge, view);
	doubts_add(merge, view);
	ages_mention(view);
	doc_set(view, "load", merge_load(merge));
	doc_set(view, "events", events_merge(merge));
	return view;
}

json_t *overview_merge(const json_t *answers, uint64_t time_s)
{
	json_auto_t *indexes = json_object();
	struct merge merge = merge_of(indexes);

	return view_make(&merge, answers, time_s);
}

json_t *overview_what_if(const json_t *answers, char *const *losses, struct cm_errmsg *err)
{
	json_auto_t *indexes = json_object();
	struct merge merge = merge_of(indexes);
	json_auto_t *view = view_make(&merge, answers, 0);
	json_t *doc;

	cm_err_set(err, "%s", doc_text(view, "summary"));
	doc = json_object_size(merge.vgs) ? what_if_answer(&merge, losses, err) : NULL;
	if (doc)
		doc_set(doc, "doubts", doubts_of(&merge, view));
	return doc;
}

/* What a busy node has not found out in time is no evidence of a working path. */
static bool has_gaps(const struct merge *merge)
{
	DOC_EACH_MEMBER(report, merge->reports) {
		if (!doc_flag(report, "lists_all_vgs") || !doc_get(report, "mirror_count") ||
		    !doc_get(report, "quorum"))
			return true;
		DOC_EACH_MEMBER(vg, doc_get(report, "vgs"))
			DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
				if (doc_is(pv, "reach", "unknown"))
					return true;
	}
	return false;
}

static json_t *recent_reports_drop(const json_t *answers)
{
	json_t *fresh = json_array();

	DOC_EACH(answer, answers) {
		json_t *copy = doc_append(fresh, json_copy(answer));

		if (doc_is(answer, "error", "slow"))
			(void)json_object_del(copy, "report");
	}
	return fresh;
}

struct eviction_verdict overview_eviction(const json_t *answers, const json_t *probes)
{
	json_auto_t *indexes = json_object();
	struct merge merge = merge_of(indexes);
	json_auto_t *fresh = recent_reports_drop(answers);
	json_auto_t *view = view_make(&merge, fresh, 0);
	struct eviction_verdict verdict;
	struct forecast forecast;

	forecast_open(&forecast, &merge);
	DOC_EACH_MEMBER(vg, doc_get(probes, "vgs"))
		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
			if (doc_is(pv, "reach", "ok"))
				forecast_set_reached(&forecast, doc_text(view, "node"),
						     DOC_KEY(pv));
	verdict = forecast_eviction(&forecast, doc_text(view, "node"));
	forecast_close(&forecast);
	verdict.is_partial |= has_gaps(&merge);
	return verdict;
}
