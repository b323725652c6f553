/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * survey_setup.c - the report's "setup": fencing, votes, the module, units, ports and the settings
 * that all nodes should share.
 */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/file.h"
#include "base/hash.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/o2cb_conf.h"
#include "lib/daemon/pacemaker.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "lib/report/prerequisites.h"

#define SETUP_PATH	INVENTORY_DIR "/settings-setup"
#define DKMS_DIR	"/var/lib/dkms/cmirror"
#define KERNEL_PREFIX	"/boot/vmlinuz-"
#define QDEVICE_DIR	"/run/corosync-qdevice"
#define AUTHKEY_FILE	"/etc/corosync/authkey"
#define AUTHKEY_BYTES	4096	/* the most that corosync reads */

static void finding_add(void *doc, enum finding_id id, const char *text, const char *advice)
{
	survey_finding(doc, id, advice, "%s", text);
}

#define SINK(doc) (&(struct finding_sink){ finding_add, (doc) })

/* ---- in the check of corosync ---- */

void survey_setup_start(void)
{
	struct reply devices = { .count = 0 };

	(void)!fence_devices_look(true, &devices);	/* each report tries again */
	reply_free(&devices);
}

static void fencing_judge(json_t *answer, const struct nodelist *list, uint32_t own_id)
{
	struct fence_target targets[CLU_NODES_MAX];
	struct reply devices = { .count = 0 };
	size_t count = 0;
	int r;

	for (uint32_t i = 0; i < list->count; i++)
		if (list->node[i].id != own_id)
			targets[count++] = (struct fence_target){ list->node[i].id,
								  list->node[i].name };
	if (!count || !pidfile_holder(DLM_CONTROLD_PIDFILE))
		return;
	r = fence_devices_look(true, &devices);
	if (r)
		survey_finding(answer, FINDING_FENCING_UNVERIFIED, NULL, DLM_CONF_FILE ": %s",
			       cm_strerror(r));
	else
		fence_devices_judge(SINK(answer), &devices, targets, count,
				    pacemaker_fencer_runs());
	reply_free(&devices);
}

void survey_setup_cluster(json_t *answer, const struct nodelist *list,
			  const struct membership *state)
{
	struct votes votes = {
		.node_count = list->count, .present = state->votes, .expected = state->expected,
		.needed = state->quorum, .is_two_node = state->is_two_node,
		.waits_for_all = state->waits_for_all, .has_tie_breaker = state->has_tie_breaker,
		.may_shrink = state->may_shrink,
	};

	if (!state->own_id)
		return;
	for (uint32_t i = 0; i < list->count; i++) {
		votes.member_count += list->node[i].is_member;
		votes.listed += list->node[i].is_member ? state->node_votes[i] : 1;
	}
	votes_judge(SINK(doc_child(answer, "votes")), &votes);
	fencing_judge(doc_child(answer, "fencing"), list, state->own_id);
}

/* ---- the check of this node's files ---- */

static bool is_enabled(const char *unit)
{
	PATHS_AUTO links = paths_find("/{etc,lib}/systemd/system/*.{wants,requires}/%s", unit);
	char path[PATH_MAX], target[sizeof("/dev/null")] = "";

	(void)snprintf(path, sizeof(path), "/etc/systemd/system/%s", unit);
	if (readlink(path, target, sizeof(target) - 1) > 0 && !strcmp(target, "/dev/null"))
		return false;
	return links.gl_pathc;
}

/* Pacemaker may be what starts the daemons. */
static void units_judge(json_t *answer)
{
	bool has_heartbeat = !pidfile_holder(DLM_CONTROLD_PIDFILE) && !access(DLMD_SOCKET, F_OK);
	struct boot_unit units[] = {
		{ .id = "corosync.service" },
		{ .id = has_heartbeat ? "cmirror-dlmd.service" : "dlm.service" },
		{ .id = "lvmlockd.service" }, { .id = "lvmlocks.service" },
		{ .id = "cmirrord.service" }, { .id = "clvmd.service" },
		{ .id = "corosync-qdevice.service" },
	};
	size_t count = CM_ARRAY_COUNT(units);

	if (access("/run/systemd/system", F_OK) || pacemaker_fencer_runs())
		return;
	for (size_t i = 0; i < count; i++)
		units[i].is_enabled = is_enabled(units[i].id);
	/* The last one matters only where it runs now, and would then be missed. */
	count -= units[count - 1].is_enabled || access(QDEVICE_DIR, F_OK);
	boot_judge(SINK(answer), units, count);
}

static bool is_built(const char *kernel)
{
	char path[PATH_MAX], *modules;
	bool is_found;

	(void)snprintf(path, sizeof(path), "/lib/modules/%s/modules.dep", kernel);
	modules = file_text(path);
	is_found = modules && strstr(modules, "/dm-log-cmirror.ko");
	free(modules);
	return is_found;
}

/* Whoever has given the module to DKMS wants it, also in the kernel that boots next. */
static void dkms_judge(json_t *answer)
{
	const char *newest = "", *lacking = NULL;
	PATHS_AUTO kernels = {};
	struct utsname running;

	if (access(DKMS_DIR, F_OK) || uname(&running))
		return;
	kernels = paths_find(KERNEL_PREFIX "*");
	for (size_t i = 0; i < kernels.gl_pathc; i++)
		if (strverscmp(kernels.gl_pathv[i] + strlen(KERNEL_PREFIX), newest) > 0)
			newest = kernels.gl_pathv[i] + strlen(KERNEL_PREFIX);
	if (access(MODULE_DIR, F_OK) && !is_built(running.release))
		lacking = running.release;
	else if (*newest && !is_built(newest))
		lacking = newest;
	doc_set(answer, "is_unbuilt", json_boolean(lacking == running.release));
	if (lacking)
		survey_finding(answer, FINDING_MODULE_MISSING, "install that kernel's headers, and "
			       "see dkms status; to do without the module, set client = "
			       "\"connector\" in cmirror.conf",
			       "DKMS has not built the kernel module for Linux %s", lacking);
}

static void own_settings_add(json_t *answer)
{
	char words[CONF_WORDS_BYTES], *rest = words;
	struct cm_errmsg ignored;
	struct conf conf;

	conf_defaults(&conf);
	if (conf_read(CM_CONF_FILE, &conf, &ignored))
		return;		/* which is a finding of its own */
	conf_words(&conf, words);
	while (rest) {
		char *value = strsep(&rest, " ");
		const char *key = strsep(&value, "=");

		doc_set_text(doc_child(answer, "settings"), key, value);
	}
	doc_set(answer, "wants_module", json_boolean(conf.client != CONF_CLIENT_CONNECTOR));
	if (conf.client != CONF_CLIENT_CONNECTOR)
		dkms_judge(answer);
}

/* 32 bits tell two keys apart, and are too few to help in guessing one. */
static void authkey_add(json_t *settings, const char *path)
{
	char key[AUTHKEY_BYTES];
	ssize_t bytes = file_head(path, key, sizeof(key));

	if (bytes > 0)
		doc_printf(settings, "authkey", "hash %08x",
			   (uint32_t)cm_hash64(0, key, (size_t)bytes));
	else
		doc_set_text(settings, "authkey", "missing");
	explicit_bzero(key, sizeof(key));
}

/* The file, because it decides whether the node rejoins after its next boot. */
static void corosync_settings_add(json_t *settings)
{
	static const char *const defaults[][2] = {
		{ "cluster_name", "not set" }, { "transport", "knet" }, { "token", "not set" },
		{ "crypto_cipher", "none" }, { "crypto_hash", "none" }, { "two_node", "0" },
	};
	char *text = file_text(COROSYNC_CONF_FILE), key[32], value[64];
	json_auto_t *found = json_object();
	uint32_t nodes = 0;

	for (char *rest = text; rest;) {
		if (sscanf(strsep(&rest, "\n"), " %31[a-z_] : %63s", key, value) != 2)
			continue;
		doc_set_text(found, key, value);
		nodes += !strcmp(key, "nodeid");
	}
	for (size_t i = 0; text && i < CM_ARRAY_COUNT(defaults); i++)
		doc_set_text(settings, defaults[i][0], doc_get(found, defaults[i][0]) ?
			     doc_text(found, defaults[i][0]) : defaults[i][1]);
	if (text)
		doc_printf(settings, "nodelist", "%u nodes", nodes);
	if (text && !doc_is(settings, "crypto_hash", "none") && !doc_get(found, "key"))
		authkey_add(settings, doc_get(found, "keyfile") ? doc_text(found, "keyfile") :
								  AUTHKEY_FILE);
	free(text);
}

static void resource_add(void *answer, const struct cib_volume *volume)
{
	char *agent = file_text(PACEMAKER_LVM_AGENT);

	doc_set_add(doc_child(doc_child(answer, "resources"), volume->vg), volume->id);
	if (!cib_volume_starts_degraded(volume, agent))
		doc_append(doc_array(answer, "strict_resources"),
			   json_pack("{ss ss ss}", "id", volume->id, "vg", volume->vg, "lv",
				     volume->lv));
	free(agent);
}

static int setup_check(const char *unused, json_t *answer)
{
	struct reply blocked = { .count = 0 };

	(void)unused;
	units_judge(answer);
	if (pacemaker_fencer_runs())
		pacemaker_volume_each(resource_add, answer);
	own_settings_add(answer);
	corosync_settings_add(doc_child(answer, "settings"));
	dlm_ports_look(&blocked);
	for (size_t i = 0; i < blocked.count; i++)
		doc_set_number(doc_child(answer, "blocked"),
			       object_get(&blocked.object[i], "blocked"),
			       object_number(&blocked.object[i], "port"));
	reply_free(&blocked);
	(void)doc_save(answer, SETUP_PATH, FILE_CACHED);
	return 0;
}

void survey_setup_ask(struct checks *checks)
{
	checks_add(checks, "setup", setup_check, NULL);
}

/* ---- the report ---- */

static bool has_stock_mirror(const struct report *report)
{
	for (uint32_t i = 0; i < report->mirror_count; i++)
		for (uint32_t m = 0; m < report->mirror[i].member_count; m++)
			if (report->mirror[i].member[m].nodeid == report->nodeid &&
			    report->mirror[i].member[m].client == REPORT_CLIENT_STOCK)
				return true;
	return false;
}

static void module_add(json_t *setup, const json_t *answer, const struct report *report)
{
	if (!report->life || !doc_flag(answer, "wants_module") || doc_flag(answer, "is_unbuilt"))
		return;
	doc_set_text(setup, "module", report->has_module ? "used" : "absent");
	if (report->has_module && has_stock_mirror(report))
		survey_finding(setup, FINDING_MODULE_MISSING, "reactivate them there, with "
			       "lvchange -aln and -aly",
			       "mirrors still run without the kernel module");
}

static void ports_add(json_t *setup, json_t *blocked, const json_t *peers)
{
	json_t *findings = doc_array(setup, "findings");

	DOC_EACH_MEMBER(port, blocked) {
		const json_t *peer = doc_get(peers, DOC_KEY(port));

		if (!doc_flag(peer, "member"))
			continue;
		dlm_port_say(SINK(setup), doc_text(peer, "name"),
			     (uint32_t)json_integer_value(port));
		doc_set_number(json_array_get(findings, json_array_size(findings) - 1), "node",
			       doc_number(peer, "id"));
	}
}

/* A check that is late still ends, and serves the next report. */
void survey_setup(json_t *doc, struct checks *checks, const struct report *report)
{
	int r = checks_result(checks, "setup");
	json_auto_t *answer = r ? json_load_file(SETUP_PATH, 0, NULL) :
				  json_incref(checks_answer(checks, "setup"));
	const json_t *cluster = checks_answer(checks, "corosync");
	json_t *setup = doc_child(doc, "setup"), *findings = doc_array(setup, "findings");

	if (!answer)
		survey_daemon_failed(doc, "the local disk", NULL, r);
	/* cmirrord itself warns if fencing is off. */
	if (report->has_fencing)
		(void)json_array_extend(findings, doc_get(doc_get(cluster, "fencing"), "findings"));
	(void)json_array_extend(findings, doc_get(doc_get(cluster, "votes"), "findings"));
	(void)json_array_extend(findings, doc_get(answer, "findings"));
	doc_copy(setup, answer, "settings", "resources", "strict_resources", NULL);
	doc_copy(doc_child(setup, "settings"), doc, "use_lvmlockd", "snapshot_autoextend", NULL);
	module_add(setup, answer, report);
	ports_add(setup, doc_get(answer, "blocked"), doc_get(doc, "peers"));
}
