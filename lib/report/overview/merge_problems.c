/* SPDX-License-Identifier: GPL-2.0-only */
/* merge_problems.c - collects the problems, and puts them in words and in order. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "lib/report/overview/merge.h"

static struct problem *problem_raise(struct merge *merge, const char *kind, const char *cause,
				     enum severity severity)
{
	struct merge_key key = merge_key("%s %s", kind, cause);
	struct problem *problem = dm_hash_lookup(merge->problem_by_cause, key.text);

	if (!problem) {
		*POOL_ARRAY(merge->mem, problem, 1) = (struct problem){
			.kind = kind, .id = finding_of(kind), .snapshots = merge_set_new(merge),
			.risks = merge_set_new(merge), .example = "",
		};
		for (enum subject subject = 0; subject < SUBJECT_END; subject++)
			problem->names[subject] = merge_set_new(merge);
		index_set(merge->problem_by_cause, key.text, problem);
		*merge->problems_end = problem;
		merge->problems_end = &problem->next;
	}
	problem->severity = MAX(problem->severity, severity);
	return problem;
}

struct problem *problem_get(struct merge *merge, enum finding_id id, const char *cause)
{
	return problem_raise(merge, finding_kind(id), cause, finding_severity(id));
}

struct problem *problem_of_finding(struct merge *merge, const struct reported_finding *finding,
				   const char *cause)
{
	return problem_raise(merge, finding->kind, cause, finding->severity);
}

struct problem *problem_of_lv(struct merge *merge, enum finding_id id, const char *lv,
			      const char *text, const char *advice)
{
	struct problem *problem = problem_get(merge, id,
		merge_key("%.*s %s", (int)strcspn(lv, "/"), lv, text).text);

	if (!problem->text || strverscmp(lv, problem->example) < 0) {
		struct finding_advice usual = finding_advice(id, lv, NULL);

		problem_describe(merge, problem, SUBJECT_LVS, text, advice ?: usual.text);
		problem->example = lv;
	}
	problem_add(problem, SUBJECT_LVS, lv);
	return problem;
}

void problem_describe(struct merge *merge, struct problem *problem, enum subject subject,
		      const char *text, const char *advice)
{
	problem->subject = subject;
	problem->text = merge_text(merge, "%s", text);
	problem->advice = merge_text(merge, "%s", advice ?:
				     finding_advice(problem->id, NULL, NULL).text);
}

void problem_add(struct problem *problem, enum subject subject, const char *name)
{
	if (problem)
		doc_set_add(problem->names[subject], name);
}

/* ---- words ---- */

static const char *plural(size_t count)
{
	return count == 1 ? "" : "s";
}

static const char *lv_text(struct merge *merge, const struct problem *problem)
{
	struct doc_list nodes = set_list(problem->names[SUBJECT_NODES], NAMES_SHOWN);
	json_auto_t *arrays = doc_sorted(problem->names[SUBJECT_ARRAYS]);

	return merge_text(merge, "%s%s%s%s%s: %s", set_list(problem->names[SUBJECT_LVS], 1).text,
			  *nodes.text ? " on " : "", nodes.text,
			  json_array_size(arrays) ? ", array " : "",
			  doc_string(json_array_get(arrays, 0)), problem->text);
}

static const char *other_text(struct merge *merge, const struct problem *problem)
{
	static const char *const nouns[] = { [SUBJECT_ARRAYS] = "array", [SUBJECT_VGS] = "VG" };
	name_set *names = problem->names[problem->subject];
	size_t snapshots = json_object_size(problem->snapshots);
	size_t mirrors = json_object_size(problem->names[SUBJECT_LVS]) - snapshots;
	const char *text = merge_text(merge, "%s: %s", set_list(names, NAMES_SHOWN).text,
				      problem->text);

	if (problem->subject != SUBJECT_NODES)
		text = merge_text(merge, "%s%s %s", nouns[problem->subject],
				  plural(json_object_size(names)), text);
	if (mirrors)
		text = merge_text(merge, "%s; affects %zu mirror%s", text, mirrors,
				  plural(mirrors));
	if (snapshots)
		text = merge_text(merge, "%s%s %zu snapshot%s", text,
				  mirrors ? " and" : "; affects", snapshots, plural(snapshots));
	return text;
}

static void problem_word(struct merge *merge, struct problem *problem)
{
	problem->text = problem->subject == SUBJECT_LVS ? lv_text(merge, problem) :
							  other_text(merge, problem);
	if (json_object_size(problem->names[SUBJECT_LVS]) > 1 && *problem->example &&
	    strstr(problem->advice, problem->example))
		problem->advice = merge_text(merge, "%s (likewise for the others)",
					     problem->advice);
}

static const char *healthy_summary(struct merge *merge)
{
	size_t mirrors = 0, assumed = 0;
	const char *text;

	EACH_OF(volume, &merge->mirrors, volume)
		mirrors += volume->is_mirror;
	EACH_OF(array, merge, array)
		assumed += array->is_assumed;
	text = merge_text(merge, "%zu node%s, %zu array%s, %zu mirror%s", merge->node_count,
			  plural(merge->node_count), merge->array_count, plural(merge->array_count),
			  mirrors, plural(mirrors));
	if (assumed)
		text = merge_text(merge, "%s; %zu array%s only assumed (cmirrorctl domain)", text,
				  assumed, plural(assumed));
	if (merge->unprotected)
		text = merge_text(merge, "%s; %zu LV%s unmirrored or with an accepted risk", text,
				  merge->unprotected, plural(merge->unprotected));
	return text;
}

static void summarize(struct merge *merge)
{
	merge->summary = merge->ranked_count ? merge->ranked[0]->text : healthy_summary(merge);
	if (merge->ranked_count > 1)
		merge->summary = merge_text(merge, "%s (and %zu more)", merge->summary,
					    merge->ranked_count - 1);
	EACH_NODE_BY_ID(node, merge)
		if (node->age_s)
			merge->summary = merge_text(merge, "%s; %s is busy, and its report is %"
						    PRIu64 " s old", merge->summary, node->name,
						    node->age_s);
}

/* ---- order ---- */

static void ranked_add(struct merge *merge, enum severity severity, bool of_lvs)
{
	EACH_PROBLEM(problem, merge)
		if (problem->severity == severity && !problem_is_notice(problem) &&
		    of_lvs == (problem->subject == SUBJECT_LVS))
			merge->ranked[merge->ranked_count++] = problem;
}

void merge_problems(struct merge *merge)
{
	POOL_ARRAY(merge->mem, merge->ranked, dm_hash_get_num_entries(merge->problem_by_cause));
	EACH_PROBLEM(problem, merge)
		problem_word(merge, problem);
	/* Within a severity, problems of nodes and arrays precede their effects on LVs. */
	for (enum severity severity = SEVERITY_CRITICAL; severity != SEVERITY_OK; severity--) {
		ranked_add(merge, severity, false);
		ranked_add(merge, severity, true);
	}
	summarize(merge);
}
