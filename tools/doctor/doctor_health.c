/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_health.c - the problems of the cluster view, so that the doctor never says less. */
#include "lib/daemon/paths.h"
#include "lib/report/overview/overview.h"
#include "tools/doctor/doctor_judge.h"

int look_health(FILE *out)
{
	json_auto_t *view = NULL;
	struct cm_errmsg err;

	if (overview_get(CLVMD_SOCKET, 0, &view, &err)) {
		(void)fprintf(out, "%s\n", err.text);
		return 1;
	}
	(void)fprintf(out, "summary=%s\n", doc_text(view, "summary"));
	DOC_EACH(vg, doc_get(view, "vgs"))
		if (doc_get(vg, "fence_after") && !doc_number(vg, "fence_after"))
			(void)fprintf(out, "\nnever_fences=%s\n", doc_text(vg, "name"));
	DOC_EACH(problem, doc_get(view, "problems"))
		(void)fprintf(out, "\nproblem=%s\nseverity=%s\ntext=%s\nadvice=%s\n",
			      doc_text(problem, "kind"), doc_text(problem, "severity"),
			      doc_text(problem, "text"), doc_text(problem, "advice"));
	return 0;
}

enum verdict verdict_of(enum severity severity)
{
	return severity == SEVERITY_CRITICAL ? VERDICT_PROBLEM : VERDICT_WARNING;
}

static void problem_say(struct judge *j, const struct object *problem)
{
	judge_say(j, verdict_of(severity_of(object_get(problem, "severity"))), "%s\n%s",
		  object_get(problem, "text"), object_get(problem, "advice"));
}

void check_logs(struct judge *j)
{
	if (!judge_needs(j, SOURCE_CLVMD, "clvmd") || !judge_needs(j, SOURCE_HEALTH, "clvmd"))
		return;
	FACT_EACH(mirror, j->facts, SOURCE_CLVMD, "mirror")
		if (object_number(mirror, "log_format") == 1)
			judge_warning(j, "%s/%s uses log format 1, so its writes wait when a leg "
				      "fails: %s\nclvmd upgrades it once all nodes run this "
				      "release and its module, unless cmirror.conf sets "
				      "log_format = 1", object_get(mirror, "vg"),
				      object_get(mirror, "lv"),
				      object_get(mirror, "format_reason"));
	FACT_EACH(problem, j->facts, SOURCE_HEALTH, "problem")
		if (finding_of(object_get(problem, "problem")) == FINDING_LOG_AT_RISK)
			problem_say(j, problem);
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
	if (fact_next(j->facts, SOURCE_HEALTH, "problem", NULL))
		judge_skip(j, "see above, and cmirrorctl cluster");
	judge_ok(j, "%s", fact_get(j->facts, SOURCE_HEALTH, "summary"));
}
