/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/rules/judge.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/report/report_int.h"
#include "lib/report/rules/rules.h"

#define CHECKS_WITHOUT_COROSYNC \
	(CHECK_BIT(FENCING) | CHECK_BIT(DLM) | CHECK_BIT(LVM_VERSION) | CHECK_BIT(LVM_CONF) | \
	 CHECK_BIT(LVMLOCKD) | CHECK_BIT(VGS) | CHECK_BIT(RUN) | CHECK_BIT(BOOT))

#define CHECK_ROW(id, function, name) { name, check_##function },
static const struct {
	const char *name;
	void (*run)(struct judge *j);
} rows[] = { CHECKS(CHECK_ROW) };

struct findings node_judge(const struct node_facts *facts, uint32_t checks)
{
	struct findings findings = {};

	for (enum check_id check = 0; check < CHECK_COUNT; check++) {
		struct judge j = { facts, &findings, check, findings.finding_count };

		if (!(checks >> check & 1))
			continue;
		if (runs_without_corosync(facts) && !(CHECKS_WITHOUT_COROSYNC >> check & 1))
			judge_skip(&j, "this node runs without corosync, which only mirrors and "
				   "snapshots need");
		else
			rows[check].run(&j);
		CM_ASSERT(findings.finding_count > j.first);
	}
	return findings;
}

void findings_free(struct findings *findings)
{
	free(findings->finding);
	*findings = (struct findings){};
}

const char *check_name(enum check_id check)
{
	return rows[check].name;
}

bool finding_is_risk(const struct finding *finding)
{
	return finding_class(finding->id) == CLASS_RISK;
}

bool finding_is_for_health(const struct finding *finding)
{
	enum finding_id id = finding->id;

	/* The view makes these three from the reports of all nodes. */
	return id != FINDING_NONE && id < FINDING_DOCTOR_FIRST && id != FINDING_NODE_DOWN &&
	       id != FINDING_NODE_LOST && id != FINDING_NO_QUORUM;
}

enum verdict findings_worst(const struct findings *findings)
{
	enum verdict worst = VERDICT_OK;

	EACH_OF(finding, findings, finding)
		worst = MAX(worst, finding->verdict);
	return worst;
}

/* ---- saying ---- */

/* The words of other programs and other nodes go to a terminal. */
#define PRINTABLE_SET(member, text) report_text(member, sizeof(member), text)

static struct finding *finding_add(struct judge *j, enum verdict verdict, const char *text,
				   const char *advice)
{
	struct findings *all = j->findings;
	struct finding *finding = reallocarray(all->finding, all->finding_count + 1,
					       sizeof(*finding));

	CM_ASSERT(finding);
	all->finding = finding;
	finding += all->finding_count++;
	*finding = (struct finding){ .check = j->check, .verdict = verdict };
	PRINTABLE_SET(finding->text, text);
	PRINTABLE_SET(finding->advice, advice);
	return finding;
}

static void CM_PRINTF(3, 0) note(struct judge *j, enum verdict verdict, const char *fmt,
				 va_list args)
{
	char text[FACT_TEXT_BYTES];

	(void)vsnprintf(text, sizeof(text), fmt, args);
	if (j->findings->finding_count == j->first)
		(void)finding_add(j, verdict, text, "");
}

void judge_ok(struct judge *j, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	note(j, VERDICT_OK, fmt, args);
	va_end(args);
}

void judge_skip(struct judge *j, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	note(j, VERDICT_SKIPPED, fmt, args);
	va_end(args);
}

static struct finding *found_add(struct judge *j, const char *kind, enum severity severity,
				 const char *text, const char *advice)
{
	static const enum verdict verdicts[] = {
		[SEVERITY_OK] = VERDICT_NOTICE, [SEVERITY_WARNING] = VERDICT_WARNING,
		[SEVERITY_UNKNOWN] = VERDICT_WARNING, [SEVERITY_CRITICAL] = VERDICT_PROBLEM,
	};
	struct finding *finding = finding_add(j, verdicts[severity], text, advice);

	PRINTABLE_SET(finding->kind, kind);
	finding->severity = severity;
	return finding;
}

static void risk_set(const struct judge *j, struct finding *finding, const char *subject)
{
	char risk[sizeof(finding->risk)];

	if (!subject && finding->id < FINDING_DOCTOR_FIRST)
		(void)snprintf(risk, sizeof(risk), "%s:%u", finding->kind, own_nodeid(j->facts));
	else
		(void)snprintf(risk, sizeof(risk), "%s:%s", finding->kind, subject ?: "all");
	PRINTABLE_SET(finding->risk, risk);
}

static void acceptance_apply(const struct judge *j, struct finding *finding)
{
	char text[FACT_TEXT_BYTES + sizeof("accepted: ")];

	EACH_OF(accepted, &j->facts->view, accepted) {
		if (!finding_is_risk(finding) || strcmp(accepted->text, finding->risk) != 0)
			continue;
		(void)snprintf(text, sizeof(text), "accepted: %s", finding->text);
		PRINTABLE_SET(finding->text, text);
		finding->verdict = VERDICT_OK;
		*finding->advice = '\0';
		return;
	}
}

struct finding *judge_raise_for(struct judge *j, enum finding_id id, const char *subject,
				const char *fmt, ...)
{
	struct finding_advice usual = finding_advice(id, NULL, NULL);
	char words[4 * FACT_TEXT_BYTES], *advice = words;
	struct finding *finding;
	const char *text;
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(words, sizeof(words), fmt, args);
	va_end(args);
	text = strsep(&advice, "\n");
	CM_ASSERT(advice || *usual.text);
	finding = found_add(j, finding_kind(id), finding_severity(id), text, advice ?: usual.text);
	finding->id = id;
	risk_set(j, finding, subject);
	acceptance_apply(j, finding);
	return finding;
}

void judge_relay(struct judge *j, const struct relayed_finding *from)
{
	(void)found_add(j, from->kind, from->severity, from->text,
			*from->advice ? from->advice : "see cmirrorctl cluster");
}

/* ---- what the checks stand on ---- */

bool judge_needs(struct judge *j, enum fact_section section, const char *source)
{
	if (!fact_is_known(j->facts, section))
		judge_skip(j, "cannot be checked without %s", source);
	return fact_is_known(j->facts, section);
}

bool judge_wants(struct judge *j, enum fact_section section, const char *what)
{
	const struct fact_status *status = &j->facts->status[section];

	if (status->state != FACT_KNOWN && status->state != FACT_UNASKED)
		judge_raise(j, FINDING_NOT_EXAMINED, "cannot examine %s: %s\ntry again; check "
			    "dmesg for a hung disk or a lack of memory", what, status->why);
	return judge_needs(j, section, what);
}

bool judge_needs_cluster(struct judge *j)
{
	if (is_alone(j->facts))
		judge_skip(j, "no cluster");
	return !is_alone(j->facts);
}

bool is_alone(const struct node_facts *facts)
{
	return fact_is_known(facts, SECTION_FILES) && !facts->files.has_corosync_conf &&
	       !daemon_runs(facts, DAEMON_COROSYNC) && !uses_heartbeat(facts) &&
	       !facts->cmirrord.daemon.is_clustered;
}

uint32_t own_nodeid(const struct node_facts *facts)
{
	return facts->corosync.cluster.own_id ?: facts->clvmd.daemon.nodeid;
}

bool lacks_quorum(const struct node_facts *facts)
{
	return facts->corosync.cluster.own_id && !facts->corosync.cluster.is_quorate;
}

bool has_lockspace(const struct node_facts *facts, const char *prefix, const char *name)
{
	EACH_OF(lockspace, &facts->kernel, lockspace)
		if (!strncmp(lockspace->name, prefix, strlen(prefix)) &&
		    (!name || !strcmp(lockspace->name + strlen(prefix), name)))
			return true;
	return false;
}

void names_add(struct names *names, const char *name)
{
	size_t len = strlen(names->text);

	if (len + strlen(name) + sizeof(", , ...") <= sizeof(names->text))
		(void)snprintf(names->text + len, sizeof(names->text) - len, "%s%s",
			       len ? ", " : "", name);
	else if (!strstr(names->text, "..."))
		(void)snprintf(names->text + len, sizeof(names->text) - len, ", ...");
	names->count++;
}
