/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * merge_setup.c - the findings about how the nodes are set up. The administrator can accept each
 * for its subject, which is a node id, the key of a setting, or a VG.
 */
#include <inttypes.h>
#include <string.h>

#include "lib/report/overview/merge.h"

struct review {
	struct merge *merge;
	json_t *accepted;	/* a set of "KIND:SUBJECT" */
};

static json_t *problem_raise(const struct review *r, const json_t *finding, const char *subject)
{
	struct merge_key risk = merge_key("%s:%s", doc_text(finding, "kind"), subject);
	bool is_accepted = doc_get(r->accepted, risk.text);
	json_t *problem = problem_of_finding(r->merge, finding, merge_key("%d %s", is_accepted,
						doc_text(finding, "text")).text);

	problem_describe(problem, "nodes", doc_text(finding, "text"), doc_text(finding, "advice"));
	problem_add(problem, "risks", risk.text);
	doc_set(problem, "accepted", json_boolean(is_accepted));
	return problem;
}

static json_t *finding_make(enum finding_id id, const char *name, const char *text)
{
	json_t *finding = json_object();

	doc_set_text(finding, "kind", finding_kind(id));
	doc_set_text(finding, "severity", severity_word(finding_severity(id)));
	doc_set_text(finding, "text", text);
	doc_set_text(finding, "advice", finding_advice(id, NULL, name).text);
	return finding;
}

static const json_t *setup_of(const struct merge *merge, const json_t *node)
{
	return doc_get(doc_get(merge->reports, doc_text(node, "name")), "setup");
}

/* A port also seems closed while its node is failing, which has a problem of its own. */
static void findings_take(const struct review *r, const json_t *node)
{
	DOC_EACH(finding, doc_get(setup_of(r->merge, node), "findings")) {
		const json_t *other = doc_get(r->merge->nodes,
					      merge_node_key(finding, "node").text);

		if (!doc_get(finding, "node") || doc_is(other, "state", "up"))
			problem_add(problem_raise(r, finding, merge_node_key(node, "id").text),
				    "nodes", doc_text(node, "name"));
	}
}

/* @values maps each value of @key to the set of nodes that have it. */
static void setting_judge(const struct review *r, const char *key, json_t *values)
{
	json_auto_t *finding = finding_make(finding_of_setting(key), key, "");
	json_auto_t *names = json_object();
	json_t *problem;

	DOC_EACH_MEMBER(nodes, values) {
		json_auto_t *sorted = doc_sorted(nodes);
		const char *before = doc_text(finding, "text");

		doc_printf(finding, "text", "%s%s %s on %s", *before ? before : key,
			   *before ? ", and" : " is", DOC_KEY(nodes), doc_list(sorted, 4).text);
		(void)json_object_update(names, nodes);
	}
	problem = problem_raise(r, finding, key);
	DOC_EACH_MEMBER(name, names)
		problem_add(problem, "nodes", DOC_KEY(name));
}

static void settings_judge(const struct review *r, const json_t *nodes)
{
	json_auto_t *keys = json_object();

	DOC_EACH(node, nodes)
		DOC_EACH_MEMBER(value, doc_get(setup_of(r->merge, node), "settings"))
			if (json_is_string(value))	/* or its check was late */
				doc_set_add(doc_child(doc_child(keys, DOC_KEY(value)),
						      doc_string(value)), doc_text(node, "name"));
	DOC_EACH_MEMBER(values, keys)
		if (json_object_size(values) > 1)
			setting_judge(r, DOC_KEY(values), values);
}

static void room_judge(const struct review *r, const json_t *vg)
{
	json_auto_t *finding = finding_make(FINDING_VG_FULL, doc_text(vg, "name"), merge_key(
		"%" PRIu64 "%% of its space for mirrors and snapshots is in use",
		doc_number(vg, "used_percent")).text);
	json_t *problem = problem_raise(r, finding, doc_text(vg, "name"));

	doc_set_text(problem, "subject", "vgs");
	problem_add(problem, "vgs", doc_text(vg, "name"));
}

void merge_setup(struct merge *merge, json_t *view)
{
	json_auto_t *accepted = json_object();
	struct review r = { merge, accepted };

	DOC_EACH_MEMBER(vg, merge->vgs)
		(void)json_object_update(accepted, doc_get(vg, "accepted_setup"));
	doc_set(view, "accepted_risks", doc_sorted(accepted));
	DOC_EACH(node, doc_get(view, "nodes"))
		findings_take(&r, node);
	settings_judge(&r, doc_get(view, "nodes"));
	DOC_EACH_MEMBER(vg, merge->vgs)
		if (doc_flag(vg, "is_nearly_full"))
			room_judge(&r, vg);
}
