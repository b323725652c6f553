/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_daemons.c - the other daemons of this node, and the nodes that they know. */
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/dlm_recovery.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/cluster/clu_dlmcontrol.h"
#include "lib/cluster/group_list.h"
#include "lib/cluster/membership.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/daemon/o2cb_conf.h"
#include "lib/daemon/pacemaker.h"
#include "lib/daemon/pidfile.h"
#include "lib/device/array_id.h"
#include "lib/locking/lvmlockd.h"
#include "lib/report/prerequisites.h"

#define LVMLOCKD_PIDFILE	"/run/lvmlockd.pid"
#define DLM_MEMBER_FORMAT	"/sys/kernel/config/dlm/cluster/spaces/clvmd/nodes/%s"
#define VG_LOCKSPACE_FORMAT	"/sys/kernel/dlm/lvm_%s"
#define DLM_UNIT_CGROUP		"/sys/fs/cgroup/system.slice/dlm.service"
#define UNIT_LINK_PREFIX	"/run/systemd/units/invocation:"

json_t *survey_finding(json_t *doc, enum finding_id id, const char *advice, const char *fmt, ...)
{
	json_t *finding = doc_append(doc_array(doc, "findings"), json_object());
	char text[2048];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	doc_set_text(finding, "kind", finding_kind(id));
	doc_set_text(finding, "severity", severity_word(finding_severity(id)));
	doc_set_text(finding, "text", text);
	doc_set_text(finding, "advice", advice ?: finding_advice(id, NULL, NULL).text);
	return finding;
}

void survey_daemon_failed(json_t *doc, const char *name, const char *unit, int result)
{
	if (result == -ECONNREFUSED)
		survey_finding(doc, FINDING_DAEMON_DOWN,
			       finding_advice(FINDING_DAEMON_DOWN, NULL, unit).text,
			       "%s is not running", name);
	else
		survey_finding(doc, FINDING_DAEMON_SILENT, NULL, "%s %s", name, result == -EPROTO ?
			       "sent no usable report, and may need a restart" : "does not answer");
}

json_t *survey_peer(json_t *doc, uint32_t nodeid, const char *name)
{
	char key[16];
	json_t *peer;

	(void)snprintf(key, sizeof(key), "%u", nodeid);
	peer = doc_child(doc_child(doc, "peers"), key);
	doc_set_number(peer, "id", nodeid);
	doc_set_text(peer, "name", name);
	return peer;
}

/* ---- the checks, whose answers are parts of a report ---- */

/* Over TCP, the DLM uses only the first address of a node. */
static void links_judge(json_t *doc, uint32_t links_down)
{
	for (uint32_t link = 0; links_down >> link; link++)
		if (links_down >> link & 1)
			survey_finding(doc, FINDING_LINK_DOWN, NULL, "corosync link %u is down%s",
				       link, link ? "" : "; locks hang if the DLM uses it");
}

static int dlm_member_note(void *members, const char *group, unsigned int nodeid)
{
	char key[16];

	(void)snprintf(key, sizeof(key), "%u", nodeid);
	if (!strncmp(group, "dlm:", 4))
		doc_set_add(members, key);
	return 0;
}

/* A node in standby still runs corosync, but no dlm_controld. */
static void standby_mark(json_t *doc)
{
	json_auto_t *members = json_object();
	struct cm_errmsg ignored;

	if (!pacemaker_owns_locks() || group_list(dlm_member_note, members, &ignored) ||
	    !json_object_size(members))
		return;
	DOC_EACH_MEMBER(peer, doc_get(doc, "peers"))
		if (doc_flag(peer, "member") && !doc_get(members, DOC_KEY(peer)))
			doc_set(peer, "standby", json_true());
}

static int corosync_check(const char *unused, json_t *doc)
{
	struct membership state;
	struct nodelist list;

	(void)unused;
	if (nodelist_read(&list))
		survey_finding(doc, FINDING_DAEMON_SILENT,
			       "check that corosync.conf gives each node a nodeid",
			       "corosync's nodelist cannot be read");
	membership_read(&list, &state);
	for (uint32_t i = 0; i < list.count; i++) {
		json_t *peer = survey_peer(doc, list.node[i].id, list.node[i].name);

		doc_set(peer, "member", json_boolean(list.node[i].is_member));
		doc_set_number(peer, "votes", state.node_votes[i]);
	}
	doc_set(doc, "quorum", json_pack("{sI sI sI}", "votes", (json_int_t)state.votes, "needed",
					 (json_int_t)state.quorum, "tie_breaker",
					 (json_int_t)state.tie_breaker));
	links_judge(doc, state.links_down);
	standby_mark(doc);
	survey_setup_cluster(doc, &list, &state);
	return 0;
}

static void heartbeat_judge(json_t *doc, const struct object *object)
{
	const char *state = object_get(object, "state"), *device = object_get(object, "device");
	bool has_failed = !strcmp(state, "failed");

	if (object_is(object, "cluster") && strcmp(state, "member") != 0)
		survey_finding(doc, FINDING_HEARTBEAT, NULL, "cmirror-dlmd is %s", state);
	if (object_is(object, "region") && has_failed)
		survey_finding(doc, FINDING_HEARTBEAT, "restore the device: a node is reset "
			       "without a majority of the cluster regions",
			       "the heartbeat on %s has failed", device);
	if (object_is(object, "region") && object_number(object, "is_cluster_region"))
		doc_append(doc_array(doc, "regions"),
			   json_pack("{ss sb}", "ids", array_ids_of(device).text, "failed",
				     has_failed));
	if (object_is(object, "node") &&
	    (!strcmp(state, "awaiting-fencing") || !strcmp(state, "unreachable")))
		survey_finding(doc, FINDING_HEARTBEAT_LOST, NULL, "the heartbeat shows %s as %s",
			       object_get(object, "node"), state);
}

/* A thread answers, under a mutex that the main loop holds while it works. */
static int dlm_controld_ask(void)
{
	char *scratch = malloc(CLU_DLMCONTROL_BYTES);
	bool is_fencing;
	int r = scratch ? clu_dlmcontrol_fencing(scratch, &is_fencing) : -ENOMEM;

	free(scratch);
	return r;
}

static int dlm_control_check(const char *socket, json_t *doc)
{
	struct reply reply = { .count = 0 };
	struct cm_errmsg ignored;
	int r = reply_ask(&reply, socket, "status", 0, &ignored);

	for (size_t i = 0; !r && i < reply.count; i++)
		heartbeat_judge(doc, &reply.object[i]);
	reply_free(&reply);
	return r == -ECONNREFUSED && pidfile_holder(DLM_CONTROLD_PIDFILE) ? dlm_controld_ask() : r;
}

static bool is_recovering(const char *vg)
{
	char dir[PATH_MAX];

	(void)snprintf(dir, sizeof(dir), VG_LOCKSPACE_FORMAT, vg);
	return dlm_is_recovering(dir);
}

struct lockspace_walk {
	json_t *doc;
	int result;
};

/* Each lockspace has its own thread in lvmlockd, which may wait for the DLM's recovery. */
static void lockspace_check(void *ctx, const char *vg)
{
	struct lockspace_walk *walk = ctx;
	struct cm_errmsg ignored;
	bool is_started = true;

	if (!walk->result && !is_recovering(vg))
		walk->result = lvmlockd_vg_started(vg, &is_started, &ignored);
	if (!is_started)
		survey_finding(walk->doc, FINDING_LOCKS_BLOCKED,
			       "if this lasts, stop what uses its LVs there, and reboot that node",
			       "lvmlockd does not serve the lockspace of VG %s", vg);
}

static int lvmlockd_check(const char *pidfile, json_t *doc)
{
	struct lockspace_walk walk = { doc, -ECONNREFUSED };
	struct cm_errmsg ignored;
	bool is_started;

	/* No VG has this name, so only the main threads are asked. */
	if (pidfile_holder(pidfile))
		walk.result = lvmlockd_vg_started(".", &is_started, &ignored);
	vg_lockspace_each(lockspace_check, &walk);
	return walk.result;
}

void survey_daemons_ask(struct checks *checks)
{
	checks_add(checks, "corosync", corosync_check, NULL);
	checks_add(checks, "dlm", dlm_control_check, DLMD_SOCKET);
	checks_add(checks, "lvmlockd", lvmlockd_check, LVMLOCKD_PIDFILE);
	survey_setup_ask(checks);
}

/* ---- the report ---- */

static void answer_take(json_t *doc, struct checks *checks, const char *check, const char *name,
			const char *unit)
{
	int r = checks_result(checks, check);
	const json_t *answer = checks_answer(checks, check);

	if (r)
		survey_daemon_failed(doc, name, unit, r);
	(void)json_array_extend(doc_get(doc, "findings"), doc_get(answer, "findings"));
	/* What cmirrord has said of a node stays. */
	DOC_EACH_MEMBER(peer, doc_get(answer, "peers"))
		(void)json_object_update_missing(doc_child(doc_child(doc, "peers"), DOC_KEY(peer)),
						 peer);
}

/* dlm_controld keeps a node in the lockspaces until it is fenced, even if it ran no mirror. */
static void unfenced_mark(json_t *doc)
{
	char path[sizeof(DLM_MEMBER_FORMAT) + 16];

	DOC_EACH_MEMBER(peer, doc_get(doc, "peers")) {
		(void)snprintf(path, sizeof(path), DLM_MEMBER_FORMAT, DOC_KEY(peer));
		if (!doc_flag(peer, "member") && !access(path, F_OK))
			doc_set(peer, "lost", json_true());
	}
}

static void recovery_report(void *doc, const char *vg)
{
	if (is_recovering(vg))
		survey_finding(doc, FINDING_LOCKS_BLOCKED, NULL,
			       "the DLM grants no lock in lvm_%s while it recovers", vg);
}

/* See scripts/hooks/defer-restarts. clvmd has no right to read another daemon's /proc/PID/exe. */
static void restart_report(json_t *doc, const char *name, const char *pidfile)
{
	struct stat program;
	char path[64];

	(void)snprintf(path, sizeof(path), "/usr/sbin/%s", name);
	if (!stat(path, &program) && pidfile_predates(pidfile, program.st_ctime))
		survey_finding(doc, FINDING_RESTART_PENDING, NULL,
			       "%s has been upgraded, and still runs its old version", name);
}

/*
 * dlm_controld ignores a stop while it has lockspaces, and then outlives its unit. systemd keeps a
 * link for each active unit; that of the journal shows that this version does so.
 */
static void failed_unit_report(json_t *doc)
{
	struct stat st;

	if (!lstat(UNIT_LINK_PREFIX "systemd-journald.service", &st) &&
	    lstat(UNIT_LINK_PREFIX "dlm.service", &st) && !access(DLM_UNIT_CGROUP, F_OK))
		survey_finding(doc, FINDING_RESTART_PENDING, NULL,
			       "dlm.service has failed, so systemd no longer manages dlm_controld");
}

void survey_daemons(json_t *doc, struct checks *checks)
{
	bool has_controld = pidfile_holder(DLM_CONTROLD_PIDFILE);

	answer_take(doc, checks, "corosync", "corosync", "corosync");
	answer_take(doc, checks, "dlm", has_controld ? "dlm_controld" : "the DLM control daemon",
		    "dlm cmirror-dlmd");
	answer_take(doc, checks, "lvmlockd", "lvmlockd", "lvmlockd");
	doc_copy(doc, checks_answer(checks, "corosync"), "quorum", NULL);
	doc_copy(doc, checks_answer(checks, "dlm"), "regions", NULL);
	if (has_controld) {
		unfenced_mark(doc);
		failed_unit_report(doc);
	}
	recovery_report(doc, "global");
	vg_lockspace_each(recovery_report, doc);
	restart_report(doc, "corosync", COROSYNC_PIDFILE);
	restart_report(doc, "dlm_controld", DLM_CONTROLD_PIDFILE);
	restart_report(doc, "lvmlockd", LVMLOCKD_PIDFILE);
	/* Each active snapshot has a critical finding of its own. */
	if (!pidfile_holder(CSNAPD_PIDFILE))
		survey_finding(doc, FINDING_CSNAPD_DOWN, NULL, "csnapd is not running");
}
