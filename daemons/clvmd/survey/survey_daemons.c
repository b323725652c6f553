/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_daemons.c - the other daemons of this node, and the nodes that they know. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/survey/survey.h"
#include "lib/cluster/nodelist.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/daemon/o2cb_conf.h"
#include "lib/daemon/pidfile.h"

#define LVMLOCKD_PIDFILE	"/run/lvmlockd.pid"
#define DLM_CONTROLD_PIDFILE	"/run/dlm_controld/dlm_controld.pid"
#define DLM_MEMBER_FORMAT	"/sys/kernel/config/dlm/cluster/spaces/clvmd/nodes/%s"

json_t *survey_finding(json_t *doc, const char *kind, enum severity severity, const char *text,
		       const char *advice)
{
	json_t *finding = doc_append(doc_get(doc, "findings"), json_object());

	doc_set_text(finding, "kind", kind);
	doc_set_text(finding, "severity", severity_word(severity));
	doc_set_text(finding, "text", text);
	doc_set_text(finding, "advice", advice);
	return finding;
}

void survey_daemon_failed(json_t *doc, const char *name, const char *unit, int result)
{
	json_t *finding;

	if (result == -ECONNREFUSED) {
		finding = survey_finding(doc, "daemon-down", SEVERITY_CRITICAL, NULL, NULL);
		doc_printf(finding, "text", "%s is not running", name);
		doc_printf(finding, "advice", "run cmirrorctl doctor there, and see "
			   "systemctl status %s", unit);
	} else {
		finding = survey_finding(doc, "daemon-silent", SEVERITY_UNKNOWN, NULL,
					 "if this lasts, run cmirrorctl doctor there");
		doc_printf(finding, "text", "%s %s", name, result == -EPROTO ?
			   "sent no usable report, and may need a restart" : "does not answer");
	}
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

static void nodelist_add(json_t *doc)
{
	struct nodelist list;

	if (nodelist_read(&list))
		survey_finding(doc, "daemon-silent", SEVERITY_UNKNOWN,
			       "corosync's nodelist cannot be read",
			       "check that corosync.conf gives each node a nodeid");
	for (uint32_t i = 0; i < list.count; i++)
		doc_set(survey_peer(doc, list.node[i].id, list.node[i].name), "member",
			json_boolean(list.node[i].is_member));
}

static void heartbeat_judge(json_t *doc, const struct object *object)
{
	const char *state = object_get(object, "state");
	const char *advice = "see cmirrorctl region status, and run cmirrorctl doctor there";

	if (object_is(object, "cluster") && strcmp(state, "member") != 0)
		doc_printf(survey_finding(doc, "heartbeat", SEVERITY_WARNING, NULL, advice),
			   "text", "cmirror-dlmd is %s", state);
	if (object_is(object, "region") && !strcmp(state, "failed"))
		doc_printf(survey_finding(doc, "heartbeat", SEVERITY_WARNING, NULL,
					  "restore the device: a node is reset without a majority "
					  "of the cluster regions"),
			   "text", "the heartbeat on %s has failed", object_get(object, "device"));
	if (object_is(object, "node") &&
	    (!strcmp(state, "awaiting-fencing") || !strcmp(state, "unreachable")))
		doc_printf(survey_finding(doc, "heartbeat", SEVERITY_CRITICAL, NULL, advice),
			   "text", "the heartbeat shows %s as %s", object_get(object, "node"),
			   state);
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

static void dlm_control_check(json_t *doc)
{
	struct reply reply = { .count = 0 };
	struct cm_errmsg ignored;
	int r = reply_ask(&reply, DLMD_SOCKET, "status", 1, &ignored);

	for (size_t i = 0; !r && i < reply.count; i++)
		heartbeat_judge(doc, &reply.object[i]);
	reply_free(&reply);
	if (r && r != -ECONNREFUSED)
		survey_daemon_failed(doc, "cmirror-dlmd", "cmirror-dlmd", r);
	else if (r && !pidfile_holder(DLM_CONTROLD_PIDFILE))
		survey_daemon_failed(doc, "the DLM control daemon", "dlm cmirror-dlmd", r);
	else if (r)
		unfenced_mark(doc);
}

void survey_daemons(json_t *doc)
{
	nodelist_add(doc);
	dlm_control_check(doc);
	if (!pidfile_holder(LVMLOCKD_PIDFILE))
		survey_daemon_failed(doc, "lvmlockd", "lvmlockd", -ECONNREFUSED);
	/* Each active snapshot has a critical finding of its own. */
	if (!pidfile_holder(CSNAPD_PIDFILE))
		survey_finding(doc, "daemon-down", SEVERITY_WARNING, "csnapd is not running",
			       "snapshots need it on every node: systemctl start csnapd");
}
