/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_nodes.c - the nodes, and why some have sent no report. */
#include <string.h>

#include "lib/daemon/pacemaker.h"
#include "lib/report/overview/merge.h"

#define OLD_MS 10000U	/* the age of a report is shown from here on, or if it is a stand-in */

static const struct absence {
	const char *word, *state;
	enum finding_id id;
	const char *reason, *advice;
} absences[] = {
	{ "invalid", "unknown", FINDING_NODE_UNKNOWN, "clvmd sent no usable report",
	  "run cmirrorctl health there, and see journalctl -u clvmd" },
	{ "silent", "unknown", FINDING_NODE_UNKNOWN, "no answer", NULL },
	{ "slow", "unknown", FINDING_NODE_UNKNOWN, "too busy to report in time",
	  "ask again; if this lasts, check the load of that node" },
	{ "late", "unknown", FINDING_NODE_UNKNOWN, "its report was not read in time",
	  "ask on a node that is less busy" },
	{ "busy", "unknown", FINDING_DAEMON_SILENT, "clvmd is busy or hangs",
	  "ask on another node; if this lasts, run cmirrorctl doctor on this one" },
	{ "refused", "unknown", FINDING_NODE_UNKNOWN, "clvmd is from an incompatible release",
	  "upgrade the node with the older release, or stop its cmirrord and clvmd" },
	{ "stopped", "unknown", FINDING_DAEMON_DOWN, "clvmd is not running", NULL },
	{ "no-quorum", "unknown", FINDING_NO_QUORUM, "waits for quorum", NO_QUORUM_AT_BOOT_ADVICE },
	{ "lost", "unknown", FINDING_NODE_LOST, "left the cluster, awaiting fencing", NULL },
	{ "apart", "unknown", FINDING_NODE_UNKNOWN, "outside this partition",
	  "start the node, or restore the cluster network" },
	{ "own-standby", "unknown", FINDING_NODE_UNKNOWN, STANDBY_TEXT,
	  "ask on another node, or " STANDBY_ADVICE },
	{ "standby", "down", FINDING_NODE_DOWN, STANDBY_TEXT, STANDBY_ADVICE },
	{ "off", "down", FINDING_NODE_DOWN, "not in the cluster", NULL },
};

static const struct absence *absence_find(const char *word)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(absences); i++)
		if (!strcmp(absences[i].word, word))
			return &absences[i];
	return absences;
}

static json_t *node_add(struct merge *merge, const json_t *named, const json_t *report)
{
	json_t *node = doc_child(merge->nodes, merge_node_key(named, "id").text);

	doc_copy(node, named, "id", "name", NULL);
	doc_set_text(node, "state", "up");
	doc_set(node, "reason", NULL);
	doc_copy(node, report, "version", "quorate", NULL);
	doc_set(node, "mirrors", json_incref(doc_get(report, "mirror_count")));
	doc_set(node, "age_seconds", NULL);
	if (report && (doc_is(named, "error", "slow") || doc_number(named, "age_ms") >= OLD_MS))
		doc_set_number(node, "age_seconds", (doc_number(named, "age_ms") + 999) / 1000);
	return node;
}

static void absent_add(struct merge *merge, const json_t *named, const char *word)
{
	const struct absence *absence = absence_find(word);
	json_t *problem = problem_get(merge, absence->id, absence->word);
	json_t *node = node_add(merge, named, NULL);

	doc_set_text(node, "state", absence->state);
	doc_set_text(node, "reason", absence->reason);
	merge->has_unknown |= doc_is(node, "state", "unknown");
	problem_describe(problem, "nodes", absence->reason,
			 absence->advice ?: finding_advice(absence->id, NULL, "clvmd").text);
	problem_add(problem, "nodes", doc_text(node, "name"));
	if (!strcmp(word, "lost"))
		doc_set(merge->causes, merge_node_key(node, "id").text, json_incref(problem));
}

/* By what the others know of a node that is not in clvmd's group. */
static const char *outsider_word(const struct merge *merge, const char *id)
{
	bool is_lost = false, is_quorate = false;

	DOC_EACH_MEMBER(report, merge->reports) {
		const json_t *peer = doc_get(doc_get(report, "peers"), id);

		if (doc_flag(peer, "member"))
			return doc_flag(peer, "standby") ? "standby" : "stopped";
		is_lost |= doc_flag(peer, "lost");
		is_quorate |= doc_flag(report, "quorate");
	}
	if (!is_quorate)
		return "apart";
	return is_lost ? "lost" : "off";
}

void merge_nodes(struct merge *merge, const json_t *answers)
{
	DOC_EACH(answer, answers) {
		json_t *report = doc_get(answer, "report");

		if (doc_number(report, "format") != OVERVIEW_REPORT_FORMAT ||
		    !json_is_array(doc_get(report, "findings")) ||
		    doc_get(merge->reports, doc_text(answer, "name"))) {
			absent_add(merge, answer, doc_text(answer, "error"));
			continue;
		}
		node_add(merge, answer, report);
		doc_set(merge->reports, doc_text(answer, "name"), json_incref(report));
		merge->has_unknown |= !doc_get(report, "mirror_count");
	}
	DOC_EACH_MEMBER(report, merge->reports)
		DOC_EACH_MEMBER(peer, doc_get(report, "peers"))
			if (!doc_get(merge->nodes, DOC_KEY(peer)))
				absent_add(merge, peer, outsider_word(merge, DOC_KEY(peer)));
}
