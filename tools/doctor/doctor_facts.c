/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/doctor/doctor_facts.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/alarm.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/mir.h"
#include "tools/doctor/doctor_ask.h"
#include "tools/doctor/doctor_heartbeat.h"
#include "tools/doctor/doctor_queueing.h"

#define PATIENCE_MS	10000u
#define LVMLOCKD_TRIES	3u

#define PROGRAM(...)	{ .argv = (const char *const[]){ __VA_ARGS__, NULL } }
/* No lock, no question to device-mapper or lvmlockd, no hints written, no suspended device read. */
#define LVM_REPORT(command, ...)                                                                   \
	PROGRAM(LVM_PATH, command, "--readonly", "--shared", "--nameprefixes", "--noheadings",     \
		"--unquoted", "--reportformat", "basic", "--separator", " ", "--config",           \
		"devices { ignore_suspended_devices = 1 hints = \"none\" } "                       \
		"global { use_lvmlockd = 0 } "                                                     \
		"report { compact_output = 0 columns_as_rows = 0 }", __VA_ARGS__)

struct source_def {
	struct question question;
	/* Between key and value; objects end with an empty line. NULL: each line is an object, of
	 * words key=value. */
	const char *between;
	/* The key without which it has not answered. Its exit status tells less: dlm_tool's is 0
	 * without a daemon, corosync-quorumtool's is not without quorum. NULL: that decides. */
	const char *proof;
};

static void line_print(void *out, const char *key, const char *value)
{
	fprintf(out, "%s%s%s\n", key, *key ? "=" : "", value);
}

static int daemon_ask(FILE *out, const char *path, const char *request)
{
	struct cm_errmsg err = { .text = "" };
	int r = ctl_client_call(path, request, 0, line_print, out, &err);

	if (r)
		fprintf(out, "%s\n", err.text);
	return r == -ECONNREFUSED ? ASK_ABSENT : !!r;
}

static int look_cmirrord(FILE *out)
{
	return daemon_ask(out, CMIRRORD_SOCKET, "status");
}

static int look_clvmd(FILE *out)
{
	return daemon_ask(out, CLVMD_SOCKET, "status");
}

static int look_peers(FILE *out)
{
	return daemon_ask(out, CLVMD_SOCKET, "peers");
}

static void alarm_print(void *out, const struct alarm *alarm)
{
	fprintf(out, "alarm=%s\nlv=%s\ntext=%s\nremedy=%s\n\n", alarm->kind, alarm->lv, alarm->text,
		alarm->remedy);
}

static int look_alarms(FILE *out)
{
	alarm_each(NULL, alarm_print, out);
	return 0;
}

static const struct source_def sources[SOURCE_COUNT] = {
	[SOURCE_PROCESSES] = { { .look = look_processes }, "=", NULL },
	[SOURCE_MACHINE] = { { .look = look_machine }, "=", NULL },
	[SOURCE_CONF] = { { .look = look_conf }, "=", NULL },
	[SOURCE_DLM_CONF] = { { .look = look_dlm_conf }, "=", NULL },
	[SOURCE_COMMANDS] = { { .look = look_commands }, "=", NULL },
	[SOURCE_DEVICES] = { { .look = look_devices }, "=", NULL },
	[SOURCE_CMIRRORD] = { { .look = look_cmirrord }, "=", NULL },
	[SOURCE_CLVMD] = { { .look = look_clvmd }, "=", NULL },
	[SOURCE_PEERS] = { { .look = look_peers }, "=", NULL },
	[SOURCE_ALARMS] = { { .look = look_alarms }, "=", NULL },
	[SOURCE_LEGS] = { { .look = look_legs }, "=", NULL },
	[SOURCE_WITNESS] = { { .look = look_witness }, "=", NULL },
	[SOURCE_SNAPSHOTS] = { { .look = look_snapshots }, "=", NULL },
	[SOURCE_HEARTBEAT] = { { .look = look_heartbeat }, "=", NULL },
	[SOURCE_QUEUEING] = { { .look = look_queueing }, "=", NULL },
	[SOURCE_DLM_PORTS] = { { .look = look_dlm_ports }, "=", NULL },
	[SOURCE_HEALTH] = { { .look = look_health }, "=", NULL },
	[SOURCE_CMAP] = { PROGRAM("corosync-cmapctl"), "=", "totem.version" },
	[SOURCE_QUORUM] = { PROGRAM("corosync-quorumtool", "-s", "-i"), ":", "Quorate" },
	[SOURCE_DLM_CONFIG] = { PROGRAM("dlm_tool", "dump_config"), "=", "enable_fencing" },
	[SOURCE_DLM_STATUS] = { PROGRAM("dlm_tool", "status"), " ", "cluster" },
	/* Never `dlm_tool ls`: dlm_controld dies of SIGPIPE when it answers that to one who has
	 * given up, and the node is fenced. The two questions above it answers with care. */
	[SOURCE_LOCKSPACES] = { { .look = look_lockspaces }, "=", NULL },
	[SOURCE_LVMLOCKD] = { PROGRAM("lvmlockctl", "--info", "--dump"), NULL, "info" },
	[SOURCE_LVM_CONF] = { PROGRAM(LVM_PATH, "lvmconfig", "--typeconfig", "full", "global",
				      "activation", "devices"), "=", "use_lvmlockd" },
	[SOURCE_LVM_VERSION] = { PROGRAM(LVM_PATH, "version"), ":", "LVM version" },
	[SOURCE_VGS] = { LVM_REPORT("vgs", "-o", "vg_name,vg_lock_type,vg_lock_args"), NULL, NULL },
	[SOURCE_PVS] = { LVM_REPORT("pvs", "-o",
				    "vg_name,pv_name,pv_major,pv_minor,vg_lock_type,vg_tags"),
			 NULL, NULL },
	[SOURCE_HALF_MADE] = { LVM_REPORT("lvs", "-o", "lv_full_name", "--select",
					  "lv_tags={" MIR_TAG_NEW "}"), NULL, NULL },
	[SOURCE_MODULE] = { PROGRAM("modinfo", "dm-log-cmirror"), ":", "version" },
	[SOURCE_STOCK_MODULE] = { PROGRAM("modinfo", "dm-log-userspace"), ":", "filename" },
	[SOURCE_UNITS] = { PROGRAM("systemctl", "show", "--property=Id,ActiveState,UnitFileState",
				   "corosync", "dlm", "cmirror-dlmd",
				   "lvmlockd", "lvmlocks", "cmirrord", "clvmd"),
			   "=", "Id" },
};

/* ---- from text to objects ---- */

static char *trimmed(char *text)
{
	size_t len;

	text += strspn(text, " \t");
	for (len = strlen(text); len && isspace((unsigned char)text[len - 1]);)
		text[--len] = '\0';
	return text;
}

static void pair_take(struct reply *said, char *text, const char *between)
{
	char *value = strstr(text, between), *type;

	if (!value)
		return;
	*value = '\0';
	type = strstr(text, " (");	/* corosync-cmapctl: "key (u32) = value" */
	if (type)
		*type = '\0';
	text = trimmed(text);
	if (*text)
		reply_add(said, text, trimmed(value + strlen(between)));
}

static void line_take(struct reply *said, char *line, const char *between)
{
	if (!between)
		while (line)
			pair_take(said, strsep(&line, " "), "=");
	if (line && *line)
		pair_take(said, line, between);
	else
		reply_add(said, "", "");
}

int facts_take(struct facts *facts, enum source source, int status, char *text)
{
	const struct source_def *def = &sources[source];
	struct fact *fact = &facts->of[source];
	bool is_short;
	char *line;

	reply_free(&fact->said);
	(void)snprintf(fact->why, sizeof(fact->why), status == ASK_STUCK ? "no answer in time" :
		       "no output");
	while (text) {
		line = trimmed(strsep(&text, "\n"));
		if (*line)
			(void)snprintf(fact->why, sizeof(fact->why), "%s", line);
		line_take(&fact->said, line, def->between);
	}
	is_short = fact->said.is_short;
	if (status == ASK_STUCK)
		fact->state = FACT_STUCK;
	else if (def->proof ? *fact_get(facts, source, def->proof) : !status)
		fact->state = FACT_GOT;
	else
		fact->state = status == ASK_ABSENT ? FACT_ABSENT : FACT_FAILED;
	if (fact->state != FACT_GOT)
		reply_free(&fact->said);
	return is_short ? -ENOMEM : 0;
}

/* ---- asking ---- */

static int some_gather(struct facts *facts, enum source first, size_t count)
{
	struct question question[SOURCE_COUNT] = { 0 };
	struct answer answer[SOURCE_COUNT];
	int r = 0;
	size_t i;

	for (i = 0; i < count; i++)
		question[i] = sources[first + i].question;
	ask_all(question, answer, count, PATIENCE_MS);
	for (i = 0; i < count; i++) {
		if (!r)
			r = facts_take(facts, first + i, answer[i].status, answer[i].text);
		free(answer[i].text);
	}
	return r;
}

int facts_gather_one(struct facts *facts, enum source source)
{
	return some_gather(facts, source, 1);
}

int facts_gather(struct facts *facts)
{
	int r = some_gather(facts, 0, SOURCE_HEALTH) ?: some_gather(facts, SOURCE_HEALTH, 1);

	/* The answer comes to a socket of one name: only one lvmlockctl has it at a time. */
	for (unsigned int tries = 1; !r && tries < LVMLOCKD_TRIES; tries++)
		if (facts->of[SOURCE_LVMLOCKD].state == FACT_FAILED &&
		    fact_find(facts, SOURCE_PROCESSES, "process", "lvmlockd"))
			r = some_gather(facts, SOURCE_LVMLOCKD, 1);
	return r;
}

void facts_free(struct facts *facts)
{
	for (size_t i = 0; i < SOURCE_COUNT; i++)
		reply_free(&facts->of[i].said);
}

/* ---- reading ---- */

bool fact_is_got(const struct facts *facts, enum source source)
{
	return facts->of[source].state == FACT_GOT;
}

const char *fact_get(const struct facts *facts, enum source source, const char *key)
{
	const struct reply *said = &facts->of[source].said;
	const char *value = "";

	for (size_t i = 0; i < said->count && !*value; i++)
		value = object_get(&said->object[i], key);
	return value;
}

uint64_t fact_number(const struct facts *facts, enum source source, const char *key)
{
	const char *value = fact_get(facts, source, key);

	return isdigit((unsigned char)*value) ? strtoull(value, NULL, 10) : 0;
}

bool fact_is(const struct facts *facts, enum source source, const char *key, const char *value)
{
	return !strcmp(fact_get(facts, source, key), value);
}

const struct object *fact_next(const struct facts *facts, enum source source, const char *kind,
			       const struct object *after)
{
	const struct reply *said = &facts->of[source].said;

	for (size_t i = after ? (size_t)(after - said->object) + 1 : 0; i < said->count; i++)
		if (object_is(&said->object[i], kind))
			return &said->object[i];
	return NULL;
}

const struct object *fact_find(const struct facts *facts, enum source source, const char *key,
			       const char *value)
{
	const struct reply *said = &facts->of[source].said;

	for (size_t i = 0; *value && i < said->count; i++)
		if (!strcmp(object_get(&said->object[i], key), value))
			return &said->object[i];
	return NULL;
}
