/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/doctor/doctor_judge.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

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
static void text_set(char to[FINDING_BYTES], const char *text)
{
	size_t i;

	for (i = 0; text[i] && i < FINDING_BYTES - 1; i++)
		to[i] = text[i] < ' ' || text[i] > '~' ? '?' : text[i];
	to[i] = '\0';
}

static void CM_PRINTF(3, 0) say(struct judge *j, enum verdict verdict, const char *fmt,
				va_list args)
{
	struct findings *all = j->findings;
	struct finding *grown, *finding;
	char *text, *cure;

	if (verdict < VERDICT_WARNING && all->count > j->first)
		return;
	grown = realloc(all->at, (all->count + 1) * sizeof(*grown));
	if (grown)
		all->at = grown;
	if (!grown || vasprintf(&text, fmt, args) < 0) {
		all->is_short = true;
		return;
	}
	cure = strchr(text, '\n');
	CM_ASSERT(!cure == (verdict < VERDICT_WARNING));
	if (cure)
		*cure++ = '\0';
	finding = &all->at[all->count++];
	*finding = (struct finding){ .check = j->check, .verdict = verdict };
	text_set(finding->text, text);
	text_set(finding->cure, cure ? cure : "");
	free(text);
}

void judge_say(struct judge *j, enum verdict verdict, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	say(j, verdict, fmt, args);
	va_end(args);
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
		judge_warning(j, "cannot examine %s: %s\ntry again; check dmesg for a hung disk or "
			      "a lack of memory", what, j->facts->of[source].why);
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

static void missing_tell(struct judge *j, const struct daemon *daemon)
{
	if (daemon->leaves_lockspaces && *fact_get(j->facts, SOURCE_LOCKSPACES, "lockspace"))
		judge_problem(j, "%s has exited, and left lockspaces in the kernel\nreboot this "
			      "node: a new process cannot take them over", daemon->name);
	else
		judge_problem(j, "%s does not run\nsystemctl start %s; if it exits again: "
			      "journalctl -u %s", daemon->name, daemon->unit, daemon->unit);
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
		judge_problem(j, "%s is stopped, by a signal or a debugger\nkill -CONT %s",
			      daemon->name, object_get(process, "pid"));
	else if (*state == 'Z')
		judge_problem(j, "%s has ended, but its process is still there\nit waits for the "
			      "DLM or a disk: fix that, then systemctl restart %s", daemon->name,
			      daemon->unit);
	else if (fact->state == FACT_STUCK)
		judge_problem(j, "%s does not answer%s\n%s", daemon->name,
			      *state == 'D' ? ", and waits in the kernel" : "", daemon->cure_stuck);
	else
		judge_problem(j, "cannot query %s: %s\nif it is not just starting or ending: "
			      "journalctl -u %s", daemon->name, fact->why, daemon->unit);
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
