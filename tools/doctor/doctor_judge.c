/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/doctor/doctor_judge.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/pacemaker.h"
#include "lib/report/report.h"
#include "tools/doctor/doctor_heartbeat.h"
#include "tools/doctor/doctor_queueing.h"

/* From the ground up: the first problem is the one to begin with. */
static const struct {
	const char *name;
	void (*run)(struct judge *j);
} checks[] = {
	{ "corosync", check_corosync },	{ "quorum", check_quorum },
	{ "fencing", check_fencing },	{ "dlm", check_dlm },
	{ "lvm-version", check_lvm_version },
	{ "lvm.conf", check_lvm_conf },	{ "lvmlockd", check_lvmlockd },
	{ "vgs", check_vgs },		{ "cmirror.conf", check_conf },
	{ "machine-id", check_machine_id }, { "cmirrord", check_cmirrord },
	{ "clvmd", check_clvmd },	{ "nodes", check_nodes },
	{ "versions", check_versions },	{ "module", check_module },
	{ "memory", check_memory },	{ "run", check_run },
	{ "commands", check_commands },	{ "boot", check_boot },
	{ "mirrors", check_mirrors },	{ "mounts", check_mounts },
	{ "logs", check_logs },		{ "witness", check_witness },
	{ "snapshots", check_snapshots }, { "queueing", check_queueing },
	{ "health", check_health },
};

int doctor_judge(const struct facts *facts, struct findings *findings)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(checks); i++) {
		struct judge j = { facts, findings, checks[i].name, findings->count };

		if (!judge_skips_without_corosync(&j))
			checks[i].run(&j);
		CM_ASSERT(findings->count > j.first || findings->is_short);
	}
	return findings->is_short ? -ENOMEM : 0;
}

int doctor_examine(struct findings *findings)
{
	struct facts facts = { .of = { { .state = FACT_STUCK } } };
	int r = facts_gather(&facts) ?: doctor_judge(&facts, findings);

	facts_free(&facts);
	return r;
}

bool finding_is_risk(const struct finding *finding)
{
	return finding_class(finding->id) == CLASS_RISK;
}

enum verdict findings_worst(const struct findings *findings)
{
	enum verdict worst = VERDICT_OK;

	for (size_t i = 0; i < findings->count; i++)
		if (findings->at[i].verdict > worst)
			worst = findings->at[i].verdict;
	return worst;
}

void findings_free(struct findings *findings)
{
	free(findings->at);
	*findings = (struct findings){ .count = 0 };
}

/* ---- saying ---- */

/* Words of other programs and other nodes go to a terminal. */
static void text_set(char *to, size_t size, const char *text)
{
	size_t i;

	for (i = 0; text[i] && i < size - 1; i++)
		to[i] = text[i] < ' ' || text[i] > '~' ? '?' : text[i];
	to[i] = '\0';
}

/* Returns NULL if memory is short. */
static struct finding *finding_add(struct judge *j, enum verdict verdict, const char *text,
				   const char *cure)
{
	struct findings *all = j->findings;
	struct finding *finding = realloc(all->at, (all->count + 1) * sizeof(*finding));

	if (!finding) {
		all->is_short = true;
		return NULL;
	}
	all->at = finding;
	finding += all->count++;
	*finding = (struct finding){ .check = j->check, .verdict = verdict };
	text_set(finding->text, sizeof(finding->text), text);
	text_set(finding->cure, sizeof(finding->cure), cure);
	return finding;
}

static void CM_PRINTF(3, 0) note(struct judge *j, enum verdict verdict, const char *fmt,
				 va_list args)
{
	char text[FINDING_BYTES];

	(void)vsnprintf(text, sizeof(text), fmt, args);
	if (j->findings->count == j->first)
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

static enum verdict verdict_of(enum severity severity)
{
	return severity == SEVERITY_CRITICAL ? VERDICT_PROBLEM : VERDICT_WARNING;
}

struct risk {
	char text[KIND_BYTES + SUBJECT_BYTES];
};

static struct risk risk_of(const struct judge *j, enum finding_id id, const char *subject)
{
	struct risk risk;

	(void)snprintf(risk.text, sizeof(risk.text), "%s:%s", finding_kind(id),
		       subject ?: id < FINDING_DOCTOR_FIRST ? judge_nodeid(j) : "all");
	return risk;
}

void judge_raise_for(struct judge *j, enum finding_id id, const char *subject, const char *fmt, ...)
{
	struct risk risk = risk_of(j, id, subject);
	char *text, *cure, accepted[FINDING_BYTES];
	struct finding *finding;
	va_list args;
	int len;

	va_start(args, fmt);
	len = vasprintf(&text, fmt, args);
	va_end(args);
	if (len < 0) {
		j->findings->is_short = true;
		return;
	}
	cure = strchr(text, '\n');
	CM_ASSERT(cure);
	*cure++ = '\0';
	(void)snprintf(accepted, sizeof(accepted), "accepted: %s", text);
	if (finding_class(id) == CLASS_RISK &&
	    fact_find(j->facts, SOURCE_HEALTH, "accepted", risk.text))
		finding = finding_add(j, VERDICT_OK, accepted, "");
	else
		finding = finding_add(j, verdict_of(finding_severity(id)), text, cure);
	free(text);
	if (!finding)
		return;
	finding->id = id;
	text_set(finding->kind, sizeof(finding->kind), finding_kind(id));
	text_set(finding->risk, sizeof(finding->risk), risk.text);
}

void judge_own_finding(void *j, enum finding_id id, const char *text, const char *advice)
{
	judge_raise(j, id, "%s\n%s", text, advice);
}

void judge_relay(struct judge *j, const char *name, const struct object *entry)
{
	enum severity severity = severity_of(object_get(entry, "severity"));
	const char *advice = object_get(entry, "advice");
	char text[FINDING_BYTES];
	struct finding *finding;

	(void)snprintf(text, sizeof(text), "%s%s%s", name ?: "", name ? ": " : "",
		       object_get(entry, "text"));
	finding = finding_add(j, verdict_of(severity), text,
			      *advice ? advice : "see cmirrorctl cluster");
	if (finding)
		text_set(finding->kind, sizeof(finding->kind), object_get(entry, "kind"));
}

/* ---- what checks stand on ---- */

bool judge_needs(struct judge *j, enum source source, const char *who)
{
	if (!fact_is_got(j->facts, source))
		judge_skip(j, "cannot be checked without %s", who);
	return fact_is_got(j->facts, source);
}

bool judge_wants(struct judge *j, enum source source, const char *what)
{
	if (!fact_is_got(j->facts, source))
		judge_raise(j, FINDING_NOT_EXAMINED,
			    "cannot examine %s: %s\ntry again; check dmesg for a hung disk or a "
			    "lack of memory", what, j->facts->of[source].why);
	return fact_is_got(j->facts, source);
}

const struct object *judge_process(const struct judge *j, const char *name)
{
	return fact_find(j->facts, SOURCE_PROCESSES, "process", name);
}

bool judge_is_alone(const struct judge *j)
{
	return fact_is(j->facts, SOURCE_MACHINE, "has_corosync_conf", "0") &&
	       !judge_process(j, "corosync") && !judge_uses_heartbeat(j) &&
	       !fact_is(j->facts, SOURCE_CMIRRORD, "provider", "corosync");
}

bool judge_needs_cluster(struct judge *j)
{
	if (judge_is_alone(j))
		judge_skip(j, "no cluster");
	return !judge_is_alone(j);
}

bool judge_pacemaker_owns_locks(const struct judge *j)
{
	return fact_number(j->facts, SOURCE_MACHINE, "pacemaker_owns_locks");
}

bool judge_is_standby(const struct judge *j)
{
	return fact_number(j->facts, SOURCE_MACHINE, "is_standby");
}

static void missing_tell(struct judge *j, const struct daemon *daemon)
{
	if (daemon->leaves_lockspaces && *fact_get(j->facts, SOURCE_LOCKSPACES, "lockspace"))
		judge_raise(j, FINDING_DAEMON_DOWN,
			    "%s has exited, and left lockspaces in the kernel\nreboot this node: a "
			    "new process cannot take them over", daemon->name);
	else if (judge_is_standby(j) && daemon->source == SOURCE_CMIRRORD)
		judge_raise(j, FINDING_NODE_DOWN, STANDBY_TEXT " on this node\n" STANDBY_ADVICE);
	else if (judge_is_standby(j))
		judge_skip(j, "%s runs only while Pacemaker uses this node", daemon->name);
	else if (judge_pacemaker_owns_locks(j) &&
		 (daemon->source == SOURCE_LVMLOCKD || daemon->source == SOURCE_DLM_CONFIG))
		judge_raise(j, FINDING_DAEMON_DOWN,
			    "%s does not run\nit is a resource of Pacemaker: see pcs status",
			    daemon->name);
	else
		judge_raise(j, FINDING_DAEMON_DOWN,
			    "%s does not run\nsystemctl start %s; if it exits again: journalctl -u "
			    "%s", daemon->name, daemon->unit, daemon->unit);
}

bool judge_daemon(struct judge *j, const struct daemon *daemon)
{
	const struct object *process = judge_process(j, daemon->name);
	const struct fact *fact = &j->facts->of[daemon->source];
	const char *state = process ? object_get(process, "state") : "";

	if (fact->state == FACT_GOT)
		return true;
	if (!process && fact->state != FACT_STUCK && fact_is_got(j->facts, SOURCE_PROCESSES))
		missing_tell(j, daemon);
	else if (*state == 'T' || *state == 't')
		judge_raise(j, FINDING_DAEMON_HUNG,
			    "%s is stopped, by a signal or a debugger\nkill -CONT %s", daemon->name,
			    object_get(process, "pid"));
	else if (*state == 'Z')
		judge_raise(j, FINDING_DAEMON_HUNG,
			    "%s has ended, but its process is still there\nit waits for the DLM or "
			    "a disk: fix that, then systemctl restart %s", daemon->name,
			    daemon->unit);
	else if (fact->state == FACT_STUCK)
		judge_raise(j, FINDING_DAEMON_HUNG, "%s does not answer%s\n%s", daemon->name,
			    *state == 'D' ? ", and waits in the kernel" : "", daemon->cure_stuck);
	else
		judge_raise(j, FINDING_DAEMON_HUNG,
			    "cannot query %s: %s\nif it is not just starting or ending: journalctl "
			    "-u %s", daemon->name, fact->why, daemon->unit);
	return false;
}

/* ---- words ---- */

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

struct lv_name lv_name(const char *dm_name)
{
	struct lv_name cut, name;

	(void)snprintf(cut.text, sizeof(cut.text), "%s", dm_name);
	report_lv_name(cut.text, name.text);
	return name;
}

struct lv_name lv_name_of(const struct object *log)
{
	struct lv_name name = lv_name(object_get(log, "name"));

	if (!*name.text)
		(void)snprintf(name.text, sizeof(name.text), "%s", object_get(log, "log"));
	return name;
}

const char *word_get(const char *words, const char *key, char value[WORD_BYTES])
{
	size_t key_len = strlen(key), len;

	*value = '\0';
	for (; *words && !*value; words += len + (words[len] == ' ')) {
		len = strcspn(words, " ");
		if (len > key_len && !strncmp(words, key, key_len) && words[key_len] == '=')
			(void)snprintf(value, WORD_BYTES, "%.*s", (int)(len - key_len - 1),
				       words + key_len + 1);
	}
	return value;
}
