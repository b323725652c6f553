/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_view.c - repeats the findings of the cluster view, so that the doctor never says less. */
#include <string.h>

#include "lib/report/rules/rules.h"

static enum check_id check_of(const struct relayed_finding *finding)
{
	switch (finding_of(finding->kind)) {
	case FINDING_ARRAY_DOWN:
	case FINDING_ARRAY_UNREACHABLE:
	case FINDING_VG_MISSING:
		return CHECK_VGS;
	case FINDING_SETTINGS_CONFLICT:
	case FINDING_SETTINGS_DIFFER:
		return CHECK_CONF;
	case FINDING_ARRAY_OFFLINE:
	case FINDING_LEG_OFFLINE:
		return CHECK_MIRRORS;
	case FINDING_LOG_AT_RISK:
		return CHECK_LOGS;
	default:
		return CHECK_HEALTH;
	}
}

/* The view has the findings of this node too, after the names of the nodes. */
static bool was_said(const struct judge *j, const struct relayed_finding *from)
{
	EACH_OF(finding, j->findings, finding)
		if (!strcmp(finding->kind, from->kind) && strstr(from->text, finding->text))
			return true;
	return false;
}

bool view_has(const struct node_facts *facts, enum finding_id id)
{
	EACH_OF(finding, &facts->view, finding)
		if (finding_of(finding->kind) == id)
			return true;
	return false;
}

static void view_relay(struct judge *j, bool with_faults)
{
	EACH_OF(finding, &j->facts->view, finding)
		if (check_of(finding) == j->check && !was_said(j, finding) &&
		    (with_faults || finding_class(finding_of(finding->kind)) == CLASS_RISK))
			judge_relay(j, finding);
}

void judge_view(struct judge *j)
{
	view_relay(j, true);
}

/* An outdated view cannot show that all is well. */
static void doubts_say(struct judge *j)
{
	EACH_OF(doubt, &j->facts->view, doubt)
		judge_skip(j, "%s", doubt->text);
}

void check_logs(struct judge *j)
{
	if (!judge_needs(j, SECTION_CLVMD, "clvmd") || !judge_needs(j, SECTION_VIEW, "clvmd"))
		return;
	judge_view(j);
	doubts_say(j);
	judge_ok(j, "the cluster view has no warning about a log");
}

void check_health(struct judge *j)
{
	const struct view_facts *view = &j->facts->view;

	if (!judge_needs_cluster(j) || !judge_needs(j, SECTION_CLVMD, "clvmd") ||
	    !judge_wants(j, SECTION_VIEW, "the cluster"))
		return;
	/* A problem that an earlier check has found may explain the faults. */
	view_relay(j, findings_worst(j->findings) != VERDICT_PROBLEM);
	if (view->finding_count && view->finding[0].severity != SEVERITY_OK)
		judge_skip(j, "see above, and cmirrorctl cluster");
	doubts_say(j);
	judge_ok(j, "%s", view->summary);
}
