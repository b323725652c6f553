/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_nodes.c - the nodes, and why some have sent no report. */
#include <string.h>
#include <sys/param.h>

#include "lib/daemon/pacemaker.h"
#include "lib/report/overview/merge.h"
#include "lib/report/survival.h"

#define OLD_MS 10000U	/* the age of a report is shown from here on, or if it is a stand-in */
#define LOST_TEXT "left the cluster, awaiting fencing"

static const struct absence {
	const char *word;
	enum node_state state;
	enum finding_id id;
	const char *reason, *advice;
} absences[] = {
	{ "invalid", NODE_UNKNOWN, FINDING_NODE_UNKNOWN, "clvmd sent no usable report",
	  "run cmirrorctl health there, and see journalctl -u clvmd" },
	{ "silent", NODE_UNKNOWN, FINDING_NODE_UNKNOWN, "no answer", NULL },
	{ "slow", NODE_UNKNOWN, FINDING_NODE_UNKNOWN, "too busy to report in time",
	  "ask again; if this lasts, check the load of that node" },
	{ "late", NODE_UNKNOWN, FINDING_NODE_UNKNOWN, "its report was not read in time",
	  "ask on a node that is less busy" },
	{ "busy", NODE_UNKNOWN, FINDING_DAEMON_SILENT, "clvmd is busy or hangs",
	  "ask on another node; if this lasts, run cmirrorctl doctor on this one" },
	{ "refused", NODE_UNKNOWN, FINDING_NODE_UNKNOWN, "clvmd is from an incompatible release",
	  "upgrade the node with the older release, or stop its cmirrord and clvmd" },
	{ "stopped", NODE_UNKNOWN, FINDING_DAEMON_DOWN, "clvmd is not running", NULL },
	{ "no-cluster", NODE_UNKNOWN, FINDING_DAEMON_DOWN, "clvmd is not running, and there is no "
	  "cluster", "build one with cmirrorctl setup; on a single node: systemctl start clvmd" },
	{ "no-quorum", NODE_UNKNOWN, FINDING_NO_QUORUM, "waits for quorum",
	  NO_QUORUM_AT_BOOT_ADVICE },
	{ "lost", NODE_UNKNOWN, FINDING_NODE_LOST, LOST_TEXT, NULL },
	{ "apart", NODE_UNKNOWN, FINDING_NODE_UNKNOWN, "outside this partition",
	  "start the node, or restore the cluster network" },
	{ "own-standby", NODE_UNKNOWN, FINDING_NODE_UNKNOWN, STANDBY_TEXT,
	  "ask on another node, or " STANDBY_ADVICE },
	{ "standby", NODE_DOWN, FINDING_NODE_DOWN, STANDBY_TEXT, STANDBY_ADVICE },
	{ "off", NODE_DOWN, FINDING_NODE_DOWN, "not in the cluster", NULL },
};

static const struct absence *absence_find(const char *word)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(absences); i++)
		if (!strcmp(absences[i].word, word))
			return &absences[i];
	return absences;
}

static struct view_node *node_add(struct merge *merge, const json_t *doc, uint64_t id,
				  const char *name)
{
	struct view_node *node = node_with_id(merge, id) ?: &merge->node[merge->node_count++];
	size_t place = (size_t)(node - merge->node);

	*node = (struct view_node){
		.doc = doc, .name = name, .id = id,
		.bit = place < SURVIVAL_NODES_MAX ? 1ULL << place : 0,
	};
	return node;
}

/* Only the node that runs the agent knows why the fencing of the node @id fails. */
static void fence_error_note(struct merge *merge, struct problem *problem, uint64_t id)
{
	EACH_REPORTER(node, merge) {
		const struct reported_peer *peer = report_peer(node->report, id);

		if (peer && *peer->fence_error)
			problem_describe(merge, problem, SUBJECT_NODES,
					 merge_text(merge, LOST_TEXT "; " FENCE_ERROR_FORMAT,
						    peer->fence_error), FENCE_ERROR_ADVICE);
	}
}

static void absence_note(struct merge *merge, struct view_node *node, const char *word)
{
	const struct absence *absence = absence_find(word);
	struct problem *problem = problem_get(merge, absence->id, absence->word);

	node->state = absence->state;
	node->reason = absence->reason;
	merge->has_unknown |= node->state == NODE_UNKNOWN;
	if (!problem->text)
		problem_describe(merge, problem, SUBJECT_NODES, absence->reason, absence->advice ?:
				 finding_advice(absence->id, NULL, "clvmd").text);
	problem_add(problem, SUBJECT_NODES, node->name);
	if (absence->id == FINDING_NODE_LOST) {
		node->cause = problem;
		fence_error_note(merge, problem, node->id);
	}
}

static bool has_reported(const struct merge *merge, const char *name)
{
	EACH_REPORTER(node, merge)
		if (!strcmp(node->name, name))
			return true;
	return false;
}

static void answer_take(struct merge *merge, const struct node_answer *answer, bool is_strict)
{
	bool is_stand_in = !strcmp(answer->error, "slow");
	bool counts = answer->report && !(is_strict && is_stand_in) &&
		      !has_reported(merge, answer->name);
	struct view_node *node = node_add(merge, answer->doc, answer->id, answer->name);

	if (!counts) {
		absence_note(merge, node, answer->error);
		return;
	}
	node->report = answer->report;
	if (is_stand_in || answer->age_ms >= OLD_MS)
		node->age_s = MAX(howmany(answer->age_ms, 1000), 1);
	merge->has_unknown |= !node->report->has_mirror_count;
}

/* Tells by what the others know why a node is not in clvmd's group. */
static const char *outsider_word(const struct merge *merge, uint64_t id)
{
	bool is_lost = false, is_quorate = false;

	EACH_REPORTER(node, merge) {
		const struct reported_peer *peer = report_peer(node->report, id);

		if (peer && peer->is_member)
			return peer->is_standby ? "standby" : "stopped";
		is_lost |= peer && peer->is_lost;
		is_quorate |= node->report->is_quorate;
	}
	if (!is_quorate)
		return "apart";
	return is_lost ? "lost" : "off";
}

void merge_nodes(struct merge *merge, const json_t *answers, bool is_strict)
{
	size_t count = json_array_size(answers), most = count;
	struct node_answer *answer;

	POOL_ARRAY(merge->mem, answer, count);
	for (size_t i = 0; i < count; i++) {
		answer[i] = node_answer_decode(merge->mem, json_array_get(answers, i));
		most += answer[i].report ? answer[i].report->peer_count : 0;
	}
	merge->asker = count ? answer->name : "";
	POOL_ARRAY(merge->mem, merge->node, most);
	for (size_t i = 0; i < count; i++)
		answer_take(merge, &answer[i], is_strict);
	EACH_REPORTER(node, merge)
		EACH_OF(peer, node->report, peer)
			if (!node_with_id(merge, peer->id))
				absence_note(merge,
					     node_add(merge, peer->doc, peer->id, peer->name),
					     outsider_word(merge, peer->id));
}
