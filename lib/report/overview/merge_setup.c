/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * merge_setup.c - the findings about how the nodes are set up. The administrator can accept each
 * for its subject, which is a node id, the key of a setting, or a VG.
 */
#include <inttypes.h>

#include "lib/report/overview/merge.h"

static struct problem *problem_raise(struct merge *merge, const struct reported_finding *finding,
				     const char *subject)
{
	struct merge_key risk = merge_key("%s:%s", finding->kind, subject);
	bool is_accepted = set_has(merge->accepted_risks, risk.text);
	struct problem *problem = problem_of_finding(merge, finding,
		merge_key("%d %s", is_accepted, finding->text).text);

	problem_describe(merge, problem, SUBJECT_NODES, finding->text, finding->advice);
	doc_set_add(problem->risks, risk.text);
	problem->is_accepted = is_accepted;
	return problem;
}

static struct problem *row_raise(struct merge *merge, enum finding_id id, const char *subject,
				 const char *text)
{
	struct finding_advice advice = finding_advice(id, NULL, subject);

	return problem_raise(merge, &(struct reported_finding){ .kind = finding_kind(id),
		.severity = finding_severity(id), .text = text, .advice = advice.text }, subject);
}

/* A port also seems closed while its node is failing, which has a problem of its own. */
static void findings_take(struct merge *merge, const struct view_node *node)
{
	struct merge_key id = merge_key("%" PRIu64, node->id);

	EACH_OF(finding, node->report, setup_finding) {
		const struct view_node *other = node_with_id(merge, finding->nodeid);

		if (!finding->nodeid || (other && other->state == NODE_UP))
			problem_add(problem_raise(merge, finding, id.text), SUBJECT_NODES,
				    node->name);
	}
}

/* @values maps each value of @key to the set of nodes that have it. */
static void setting_judge(struct merge *merge, const char *key, json_t *values)
{
	struct problem *problem;
	const char *text = NULL;

	DOC_EACH_MEMBER(nodes, values)
		text = merge_text(merge, "%s%s %s on %s", text ?: key, text ? ", and" : " is",
				  DOC_KEY(nodes), set_list(nodes, NAMES_SHOWN).text);
	problem = row_raise(merge, finding_of_setting(key), key, text);
	DOC_EACH_MEMBER(nodes, values)
		(void)json_object_update(problem->names[SUBJECT_NODES], nodes);
}

static void room_judge(struct merge *merge, const struct reported_vg *vg)
{
	struct problem *problem = row_raise(merge, FINDING_VG_FULL, vg->name, merge_key(
		"%" PRIu64 "%% of its space for mirrors and snapshots is in use",
		vg->used_percent).text);

	problem->subject = SUBJECT_VGS;
	problem_add(problem, SUBJECT_VGS, vg->name);
}

/* All nodes go by the order of the ids, so that they word a problem alike. */
void merge_setup(struct merge *merge)
{
	json_auto_t *settings = json_object();

	merge->accepted_risks = merge_set_new(merge);
	EACH_OF(vg, merge, vg)
		(void)json_object_update(merge->accepted_risks, (*vg)->accepted_setup);
	EACH_NODE_BY_ID(node, merge) {
		if (!node->report)
			continue;
		findings_take(merge, node);
		EACH_OF(setting, node->report, setting)
			if (setting->value)
				doc_set_add(doc_child(doc_child(settings, setting->key),
						      setting->value), node->name);
	}
	DOC_EACH_MEMBER(values, settings)
		if (json_object_size(values) > 1)
			setting_judge(merge, DOC_KEY(values), values);
	EACH_OF(vg, merge, vg)
		if ((*vg)->is_nearly_full)
			room_judge(merge, *vg);
}
