/* SPDX-License-Identifier: GPL-2.0-only */
/* Each row of the table that a node can report has one severity and one advice in every view. */
#include <stdlib.h>
#include <string.h>

#include "lib/report/collect/collect.h"
#include "lib/report/rules/judge.h"
#include "test/lib/tap.h"
#include "tools/ctl/ctl_cluster.h"
#include "tools/notify/message.h"
#include "tools/notify/notifier.h"

#define TEXT	"as recorded"
#define ADVICE	"do what helps"
#define DAY_MS	86400000ULL

static char printed[1 << 14];

static json_t *answers_with(enum finding_id id)
{
	return json_pack("[{si ss s{si sb si sb s[{ss ss ss ss}] s{s{ss si}}}}]", "id", 1,
			 "name", "n1", "report", "format", OVERVIEW_REPORT_FORMAT, "quorate", true,
			 "mirror_count", 0, "lists_all_vgs", true, "findings",
			 "kind", finding_kind(id), "severity", severity_word(finding_severity(id)),
			 "text", TEXT, "advice", ADVICE, "vgs", "V", "name", "vg", "seqno", 1);
}

static bool health_agrees(const json_t *view, enum severity severity)
{
	static const char *const labels[] = { "NOTICE", "WARNING", "UNKNOWN", "CRITICAL" };
	static const enum plugin_state states[] = {
		PLUGIN_OK, PLUGIN_WARNING, PLUGIN_UNKNOWN, PLUGIN_CRITICAL,
	};
	FILE *out = fmemopen(printed, sizeof(printed), "w");
	enum plugin_state state = print_cluster_plugin(out, view);
	char want[128];

	(void)fclose(out);
	(void)snprintf(want, sizeof(want), "\n%s: n1: " TEXT ". Advice: " ADVICE "\n",
		       labels[severity]);
	return state == states[severity] && strstr(printed, want);
}

static bool metrics_agree(const json_t *view, enum finding_id id)
{
	FILE *out = fmemopen(printed, sizeof(printed), "w");
	char want[128];

	print_cluster_metrics(out, view);
	(void)fclose(out);
	(void)snprintf(want, sizeof(want), "cmirror_problems{kind=\"%s\",severity=\"%s\"",
		       finding_kind(id), severity_word(finding_severity(id)));
	return !strstr(printed, want) == (finding_severity(id) == SEVERITY_OK);
}

static bool doctor_agrees(const json_t *view, enum finding_id id)
{
	static const enum verdict verdicts[] = {
		VERDICT_NOTICE, VERDICT_WARNING, VERDICT_WARNING, VERDICT_PROBLEM,
	};
	NODE_FACTS_AUTO *facts = node_facts_new();
	FINDINGS_AUTO findings = {};
	enum severity severity = finding_severity(id);
	unsigned int count = 0;

	facts->status[SECTION_FILES].state = facts->status[SECTION_CLVMD].state = FACT_KNOWN;
	facts->status[SECTION_VIEW].state = FACT_KNOWN;
	facts->files.has_corosync_conf = true;
	conf_defaults(&facts->files.conf);
	view_facts_take(&facts->view, view, NULL);
	findings = node_judge(facts, CHECK_BIT(VGS) | CHECK_BIT(CONF) | CHECK_BIT(LOGS) |
			      CHECK_BIT(MIRRORS) | CHECK_BIT(HEALTH));
	EACH_OF(finding, &findings, finding)
		count += !strcmp(finding->kind, finding_kind(id)) &&
			 !strcmp(finding->advice, ADVICE) &&
			 finding->severity == severity && finding->verdict == verdicts[severity];
	return count == 1;
}

/* A notice is never mailed. */
static bool mail_agrees(const json_t *answers, const json_t *view, enum severity severity)
{
	const struct notify_conf conf = { .mail = "ops@example.com" };
	struct changes changes = {};
	struct notifier notifier;
	TEXT_AUTO *mail = NULL;

	notifier_init(&notifier, "mail", NULL, 0);
	notifier.delay_ms = 30000;
	for (uint64_t day = 1; day <= 2; day++) {
		changes_drop(&changes, changes.change_count);
		changes = notifier_round(&notifier, answers, view, day * DAY_MS,
					 day * DAY_MS / 1000);
	}
	notifier_free(&notifier);
	if (severity == SEVERITY_OK)
		return !changes.change_count;
	mail = changes.change_count ? message_mail(&conf, &changes, view) : NULL;
	changes_drop(&changes, changes.change_count);
	(void)snprintf(printed, sizeof(printed), "%s: n1: " TEXT,
		       severity_label(severity_word(severity)));
	return mail && strstr(mail, printed) && strstr(mail, ADVICE);
}

int main(void)
{
	for (enum finding_id id = FINDING_NONE + 1; id < FINDING_DOCTOR_FIRST; id++) {
		json_auto_t *answers = answers_with(id);
		json_auto_t *view = overview_merge(answers, 0);
		const char *kind = finding_kind(id);

		OK(*finding_advice(id, "vg/x", "y").text, "%s has advice in the table", kind);
		OK(health_agrees(view, finding_severity(id)), "%s in health", kind);
		OK(metrics_agree(view, id), "%s in the metrics", kind);
		OK(doctor_agrees(view, id), "%s for the doctor", kind);
		OK(mail_agrees(answers, view, finding_severity(id)), "%s in a mail", kind);
	}
	return tap_done();
}
