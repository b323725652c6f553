/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_problems.c - collects the problems, and puts them in words and in order. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "lib/report/overview/merge.h"

#define NAMES_SHOWN	4

struct merge_key merge_key(const char *fmt, ...)
{
	struct merge_key key;
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(key.text, sizeof(key.text), fmt, args);
	va_end(args);
	return key;
}

struct merge_key merge_node_key(const json_t *object, const char *key)
{
	return merge_key("%" PRIu64, doc_number(object, key));
}

static json_t *problem_raise(struct merge *merge, const char *kind, const char *cause,
			     enum severity severity)
{
	json_t *problem = doc_child(merge->problems, merge_key("%s %s", kind, cause).text);

	doc_set_text(problem, "kind", kind);
	doc_set_number(problem, "severity", MAX(doc_number(problem, "severity"), severity));
	return problem;
}

json_t *problem_get(struct merge *merge, enum finding_id id, const char *cause)
{
	return problem_raise(merge, finding_kind(id), cause, finding_severity(id));
}

json_t *problem_of_finding(struct merge *merge, const json_t *finding, const char *cause)
{
	return problem_raise(merge, doc_text(finding, "kind"), cause,
			     severity_of(doc_text(finding, "severity")));
}

json_t *problem_of_lv(struct merge *merge, enum finding_id id, const char *lv, const char *text,
		      const char *advice)
{
	json_t *problem = problem_get(merge, id,
				      merge_key("%.*s %s", (int)strcspn(lv, "/"), lv, text).text);

	if (!doc_get(problem, "text") || strverscmp(lv, doc_text(problem, "example")) < 0) {
		struct finding_advice usual = finding_advice(id, lv, NULL);

		problem_describe(problem, "lvs", text, advice ?: usual.text);
		doc_set_text(problem, "example", lv);
	}
	problem_add(problem, "lvs", lv);
	return problem;
}

void problem_describe(json_t *problem, const char *subject, const char *text, const char *advice)
{
	doc_set_text(problem, "subject", subject);
	doc_set_text(problem, "text", text);
	doc_set_text(problem, "advice", advice ?:
		     finding_advice(finding_of(doc_text(problem, "kind")), NULL, NULL).text);
}

void problem_add(json_t *problem, const char *set, const char *name)
{
	if (problem)
		doc_set_add(doc_child(problem, set), name);
}

static const char *plural(size_t count)
{
	return count == 1 ? "" : "s";
}

static void text_compose(json_t *entry, const json_t *problem, const json_t *arrays)
{
	const json_t *lvs = doc_get(entry, "lvs");
	struct doc_list nodes = doc_list(doc_get(entry, "nodes"), NAMES_SHOWN);
	const char *text = doc_text(problem, "text");
	json_auto_t *vgs = doc_sorted(doc_get(problem, "vgs"));
	size_t snapshots = json_object_size(doc_get(problem, "snapshots"));
	size_t count = json_array_size(lvs) - snapshots;

	if (doc_is(problem, "subject", "lvs")) {
		doc_printf(entry, "text", "%s%s%s%s%s: %s", doc_list(lvs, 1).text,
			   *nodes.text ? " on " : "", nodes.text,
			   doc_get(entry, "array") ? ", array " : "", doc_text(entry, "array"),
			   text);
		return;
	}
	if (doc_is(problem, "subject", "arrays"))
		doc_printf(entry, "text", "array%s %s: %s", plural(json_array_size(arrays)),
			   doc_list(arrays, NAMES_SHOWN).text, text);
	else if (doc_is(problem, "subject", "vgs"))
		doc_printf(entry, "text", "VG%s %s: %s", plural(json_array_size(vgs)),
			   doc_list(vgs, NAMES_SHOWN).text, text);
	else
		doc_printf(entry, "text", "%s: %s", nodes.text, text);
	if (count)
		doc_printf(entry, "text", "%s; affects %zu mirror%s", doc_text(entry, "text"),
			   count, plural(count));
	if (snapshots)
		doc_printf(entry, "text", "%s%s %zu snapshot%s", doc_text(entry, "text"),
			   count ? " and" : "; affects", snapshots, plural(snapshots));
}

/* What the problem is about. Its other names are causes or effects. */
static void subject_add(json_t *entry, const json_t *problem)
{
	const char *set = doc_get(problem, "subject") ? doc_text(problem, "subject") : "nodes";

	doc_printf(entry, "subject", "%.*s", (int)strlen(set) - 1, set);
	doc_set(entry, "names", doc_sorted(doc_get(problem, set)));
}

static json_t *entry_of(const json_t *problem)
{
	json_auto_t *arrays = doc_sorted(doc_get(problem, "arrays"));
	const char *advice = doc_text(problem, "advice"), *example = doc_text(problem, "example");
	json_t *entry = json_object();

	doc_copy(entry, problem, "kind", "severity", "text", "advice", NULL);
	doc_set_text(entry, "severity",
		     severity_word((enum severity)doc_number(problem, "severity")));
	doc_set_text(entry, "class",
		     finding_class_word(finding_class(finding_of(doc_text(problem, "kind")))));
	doc_set(entry, "array", json_incref(json_array_get(arrays, 0)));
	doc_set(entry, "nodes", doc_sorted(doc_get(problem, "nodes")));
	doc_set(entry, "lvs", doc_sorted(doc_get(problem, "lvs")));
	if (doc_get(problem, "risks")) {
		doc_set(entry, "risks", doc_sorted(doc_get(problem, "risks")));
		doc_copy(entry, problem, "accepted", NULL);
	}
	subject_add(entry, problem);
	text_compose(entry, problem, arrays);
	if (json_array_size(doc_get(entry, "lvs")) > 1 && *example && strstr(advice, example))
		doc_printf(entry, "advice", "%s (likewise for the others)", advice);
	return entry;
}

static void healthy_summarize(json_t *view)
{
	size_t nodes = json_array_size(doc_get(view, "nodes"));
	size_t arrays = json_array_size(doc_get(view, "arrays"));
	size_t mirrors = json_array_size(doc_get(view, "mirrors"));
	size_t unprotected = doc_number(view, "unprotected"), uncertain = 0;

	doc_printf(view, "summary", "%zu node%s, %zu array%s, %zu mirror%s", nodes, plural(nodes),
		   arrays, plural(arrays), mirrors, plural(mirrors));
	DOC_EACH(array, doc_get(view, "arrays"))
		uncertain += doc_is(array, "basis", "unknown") ||
			     doc_is(array, "basis", "presumed");
	if (uncertain)
		doc_printf(view, "summary", "%s; %zu array%s only assumed (cmirrorctl domain)",
			   doc_text(view, "summary"), uncertain, plural(uncertain));
	if (unprotected)
		doc_printf(view, "summary", "%s; %zu LV%s unmirrored or with an accepted risk",
			   doc_text(view, "summary"), unprotected, plural(unprotected));
}

void merge_problems(struct merge *merge, json_t *view)
{
	json_auto_t *in_order = json_object();
	json_t *notices = doc_set(view, "notices", json_array());
	const json_t *worst;
	size_t count;

	DOC_EACH_MEMBER(problem, merge->problems) {
		if (doc_flag(problem, "accepted") || !doc_number(problem, "severity")) {
			doc_append(notices, entry_of(problem));
			continue;
		}
		/* Within a severity, problems of nodes and arrays precede their effects on LVs. */
		doc_set(in_order, merge_key("%" PRIu64 " %d %zu",
					    SEVERITY_CRITICAL - doc_number(problem, "severity"),
					    doc_is(problem, "subject", "lvs"),
					    json_object_size(in_order)).text, entry_of(problem));
	}
	count = json_object_size(in_order);
	worst = json_array_get(doc_set(view, "problems", doc_sorted(in_order)), 0);
	doc_set_text(view, "health", worst ? doc_text(worst, "severity") : "ok");
	if (count > 1)
		doc_printf(view, "summary", "%s (and %zu more)", doc_text(worst, "text"),
			   count - 1);
	else if (count)
		doc_set_text(view, "summary", doc_text(worst, "text"));
	else
		healthy_summarize(view);
}
