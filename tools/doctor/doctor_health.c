/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_health.c - the problems of the cluster view, so that the doctor never says less. */
#include <string.h>
#include <time.h>

#include "base/clock.h"
#include "lib/daemon/paths.h"
#include "lib/report/overview/overview.h"
#include "tools/doctor/doctor_judge.h"

static void entry_print(FILE *out, const char *key, const json_t *entry)
{
	const char *kind = doc_text(entry, "kind");

	(void)fprintf(out, "\n%s=%s\nkind=%s\nseverity=%s\ntext=%s\nadvice=%s\n", key, kind, kind,
		      doc_text(entry, "severity"), doc_text(entry, "text"),
		      doc_text(entry, "advice"));
	DOC_EACH(risk, doc_get(entry, "risks"))
		(void)fprintf(out, "%s=1\n", doc_string(risk));
}

int look_health(FILE *out)
{
	json_auto_t *answers = NULL, *view = NULL;
	json_auto_t *doubts = json_array();
	uint64_t start_ms = cm_clock_ms();
	struct cm_errmsg err;

	if (overview_ask(CLVMD_SOCKET, 0, &answers, &err) ||
	    overview_settle(CLVMD_SOCKET, start_ms, &answers, &err) ||
	    overview_ask_changed_vgs(CLVMD_SOCKET, start_ms, start_ms, &answers, doubts, &err)) {
		(void)fprintf(out, "%s\n", err.text);
		return 1;
	}
	view = overview_merge(answers, (uint64_t)time(NULL));
	(void)fprintf(out, "summary=%s\n", doc_text(view, "summary"));
	DOC_EACH(vg, doc_get(view, "vgs"))
		if (doc_get(vg, "fence_after") && !doc_number(vg, "fence_after"))
			(void)fprintf(out, "\nnever_fences=%s\n", doc_text(vg, "name"));
	DOC_EACH(problem, doc_get(view, "problems"))
		entry_print(out, "problem", problem);
	DOC_EACH(notice, doc_get(view, "notices"))
		entry_print(out, doc_flag(notice, "accepted") ? "accepted_notice" : "notice",
			    notice);
	DOC_EACH(risk, doc_get(view, "accepted_risks"))
		(void)fprintf(out, "\naccepted=%s\n", doc_string(risk));
	DOC_EACH(doubt, doubts)
		(void)fprintf(out, "\ndoubt=%s\n", doc_string(doubt));
	return 0;
}

static void problem_say(struct judge *j, const struct object *problem)
{
	for (size_t i = 0; i < j->findings->count; i++)
		if (*j->findings->at[i].risk && *object_get(problem, j->findings->at[i].risk))
			return;		/* its own check has said it */
	judge_relay(j, NULL, problem);
}

/* An outdated view cannot show that all is well. */
static void doubts_say(struct judge *j)
{
	FACT_EACH(doubt, j->facts, SOURCE_HEALTH, "doubt")
		judge_skip(j, "%s", object_get(doubt, "doubt"));
}

void check_logs(struct judge *j)
{
	if (!judge_needs(j, SOURCE_CLVMD, "clvmd") || !judge_needs(j, SOURCE_HEALTH, "clvmd"))
		return;
	FACT_EACH(problem, j->facts, SOURCE_HEALTH, "problem")
		if (finding_of(object_get(problem, "problem")) == FINDING_LOG_AT_RISK)
			problem_say(j, problem);
	doubts_say(j);
	judge_ok(j, "the cluster view has no warning about a log");
}

/* A problem that an earlier check has found is the place to begin, and may explain the faults. */
void check_health(struct judge *j)
{
	bool has_problem = findings_worst(j->findings) == VERDICT_PROBLEM;

	if (!judge_needs_cluster(j) || !judge_needs(j, SOURCE_CLVMD, "clvmd") ||
	    !judge_wants(j, SOURCE_HEALTH, "the cluster"))
		return;
	FACT_EACH(problem, j->facts, SOURCE_HEALTH, "problem") {
		enum finding_id id = finding_of(object_get(problem, "problem"));

		if (id != FINDING_LOG_AT_RISK && (!has_problem || finding_class(id) == CLASS_RISK))
			problem_say(j, problem);
	}
	FACT_EACH(notice, j->facts, SOURCE_HEALTH, "notice")
		problem_say(j, notice);
	if (fact_next(j->facts, SOURCE_HEALTH, "problem", NULL))
		judge_skip(j, "see above, and cmirrorctl cluster");
	doubts_say(j);
	judge_ok(j, "%s", fact_get(j->facts, SOURCE_HEALTH, "summary"));
}
