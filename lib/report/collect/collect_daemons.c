/* SPDX-License-Identifier: GPL-2.0-only */
/* collect_daemons.c - what cmirrord, csnapd and clvmd say, and the cluster view. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/clock.h"
#include "lib/daemon/paths.h"
#include "lib/report/collect/collect.h"
#include "lib/report/findings.h"
#include "lib/report/overview/overview.h"
#include "lib/report/report_int.h"
#include "lib/report/snapshots.h"

#define TIMEOUT_S 5	/* with the time for the kernel and csnapd, within the doctor's patience */

/* ---- cmirrord ---- */

static bool runs_without_module(const struct report *report, const struct report_mirror *mirror)
{
	EACH_OF(member, mirror, member)
		if (member->nodeid == report->nodeid)
			return member->client == REPORT_CLIENT_STOCK;
	return false;
}

void cmirrord_facts_take(struct cmirrord_facts *cmirrord, const struct report *report)
{
	struct daemon_facts *daemon = &cmirrord->daemon;

	FACT_SET(daemon->version, report->version);
	FACT_SET(daemon->warning, report->warning);
	daemon->is_clustered = !strcmp(report->provider, "corosync");
	daemon->is_quorate = report->is_quorate;
	daemon->nodeid = report->nodeid;
	EACH_OF(node, report, node) {
		struct peer_facts *peer;

		if (node->state != REPORT_NODE_UP)
			continue;
		peer = APPEND_TO(daemon, peer);
		peer->nodeid = node->nodeid;
		peer->protocol = node->protocol_max;
		FACT_SET(peer->name, node->name);
	}
	FACT_SET(cmirrord->node_name, report->node_name);
	cmirrord->protocol = report->protocol_max;
	cmirrord->has_module = report->has_module;
	EACH_OF(mirror, report, mirror)
		if (HAS_ROOM(cmirrord, stock) && runs_without_module(report, mirror))
			fact_text_set(APPEND_TO(cmirrord, stock)->text, FACT_NAME_BYTES,
				      mirror->name);
}

int cmirrord_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	const struct report_ask ask = { .socket = CMIRRORD_SOCKET, .is_brief = true,
					.end_ms = cm_clock_ms() + 2000ULL * TIMEOUT_S - 1000 };
	struct report report;
	int r = report_get(&ask, &report, err);

	if (r)
		return r;
	cmirrord_facts_take(&facts->cmirrord, &report);
	report_free(&report);
	return 0;
}

/* ---- mirrors, snapshots and alarms ---- */

static void volume_finding_add(void *ctx, const struct report_finding *from)
{
	struct volume_facts *volumes = ctx;
	struct relayed_finding *finding;

	/* The other findings about the node have rules of their own. */
	if ((!from->lv && from->id != FINDING_NOT_RECONNECTED) || !HAS_ROOM(volumes, finding))
		return;
	finding = APPEND_TO(volumes, finding);
	FACT_SET(finding->kind, finding_kind(from->id));
	FACT_SET(finding->advice, from->remedy);
	finding->severity = finding_severity(from->id);
	(void)snprintf(finding->text, sizeof(finding->text), "%s%s%s", from->lv ?: "",
		       from->lv ? ": " : "", from->text);
}

void volume_facts_take(struct volume_facts *volumes, const struct report *report)
{
	volumes->are_mirrors_known = report->life;
	volumes->mirror_count = report->mirror_count;
	volumes->snapshot_count = report->snapshot_count;
	report_findings_each(report, volume_finding_add, volumes);
}

int volumes_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	const struct report_ask ask = { .socket = CMIRRORD_SOCKET, .timeout_s = TIMEOUT_S };
	struct report report = {};
	int r = 0;

	if (report_get(&ask, &report, err))
		r = report_alarms_read(&report) ?: report_snapshots_read(&report, CM_RUN_DIR, 2);
	volume_facts_take(&facts->volumes, &report);
	report_free(&report);
	return r;
}

/* ---- clvmd ---- */

static void clvmd_mirror_take(struct clvmd_mirror *mirror, const struct object *object)
{
	(void)snprintf(mirror->name, sizeof(mirror->name), "%s/%s", object_get(object, "vg"),
		       object_get(object, "lv"));
	mirror->is_parked = object_number(object, "parked");
	mirror->is_exclusive = object_number(object, "exclusive");
	mirror->is_active_elsewhere = !object_number(object, "active") &&
				      !strcmp(object_get(object, "scope"), "all");
}

/* The words of "about" are described in daemons/clvmd/about.h. */
static void clvmd_peer_take(struct peer_facts *peer, uint32_t nodeid, const struct reply *peers)
{
	peer->nodeid = nodeid;
	REPLY_EACH(object, peers, "peer") {
		if (object_number(object, "peer") != nodeid)
			continue;
		FACT_SET(peer->name, object_get(object, "name"));
		WORD_SET(peer->release, object_get(object, "about"), "release");
		WORD_SET(peer->machine, object_get(object, "about"), "machine");
	}
}

/* A member that has just joined is not among the @peers yet. */
static void clvmd_members_take(struct daemon_facts *daemon, const char *members,
			       const struct reply *peers)
{
	char *end;

	for (unsigned long id; HAS_ROOM(daemon, peer) && (id = strtoul(members, &end, 10));
	     members = end + (*end == ','))
		clvmd_peer_take(APPEND_TO(daemon, peer), (uint32_t)id, peers);
}

void clvmd_parse(const struct reply *status, const struct reply *peers, struct clvmd_facts *clvmd)
{
	struct daemon_facts *daemon = &clvmd->daemon;

	REPLY_EACH(object, status, "clvmd") {
		FACT_SET(daemon->version, object_get(object, "version"));
		FACT_SET(daemon->warning, object_get(object, "warning"));
		daemon->is_clustered = !strcmp(object_get(object, "provider"), "corosync");
		daemon->is_quorate = object_number(object, "quorate");
		daemon->nodeid = (uint32_t)object_number(object, "nodeid");
		clvmd_members_take(daemon, object_get(object, "members"), peers);
	}
	REPLY_EACH(object, status, "mirror")
		clvmd_mirror_take(APPEND_TO(clvmd, mirror), object);
}

int clvmd_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	REPLY_AUTO status = {}, peers = {};
	int r = reply_ask(&status, CLVMD_SOCKET, "status", 0, err) ?:
		reply_ask(&peers, CLVMD_SOCKET, "peers", 0, err);

	if (!r)
		clvmd_parse(&status, &peers, &facts->clvmd);
	return r;
}

/* ---- the view ---- */

static void view_finding_add(struct view_facts *view, const json_t *entry)
{
	struct relayed_finding *finding;

	if (doc_flag(entry, "accepted") || !HAS_ROOM(view, finding))
		return;
	finding = APPEND_TO(view, finding);
	FACT_SET(finding->kind, doc_text(entry, "kind"));
	FACT_SET(finding->text, doc_text(entry, "text"));
	FACT_SET(finding->advice, doc_text(entry, "advice"));
	finding->severity = severity_of(doc_text(entry, "severity"));
}

void view_facts_take(struct view_facts *view, const json_t *doc, const json_t *doubts)
{
	FACT_SET(view->summary, doc_text(doc, "summary"));
	DOC_EACH(problem, doc_get(doc, "problems"))
		view_finding_add(view, problem);
	DOC_EACH(notice, doc_get(doc, "notices"))
		view_finding_add(view, notice);
	DOC_EACH(risk, doc_get(doc, "accepted_risks"))
		fact_text_set(APPEND_TO(view, accepted)->text, FACT_NAME_BYTES, doc_string(risk));
	DOC_EACH(vg, doc_get(doc, "vgs"))
		if (doc_get(vg, "fence_after") && !doc_number(vg, "fence_after"))
			fact_text_set(APPEND_TO(view, unfenced_vg)->text, FACT_NAME_BYTES,
				      doc_text(vg, "name"));
	DOC_EACH(doubt, doubts)
		fact_text_set(APPEND_TO(view, doubt)->text, FACT_NAME_BYTES, doc_string(doubt));
}

int view_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	json_auto_t *answers = NULL, *view = NULL;
	json_auto_t *doubts = json_array();
	uint64_t start_ms = cm_clock_ms();

	if (overview_ask(CLVMD_SOCKET, 0, &answers, err) ||
	    overview_settle(CLVMD_SOCKET, start_ms, &answers, err) ||
	    overview_ask_changed_vgs(CLVMD_SOCKET, start_ms, start_ms, &answers, doubts, err))
		return -EIO;
	view = overview_merge(answers, (uint64_t)time(NULL));
	view_facts_take(&facts->view, view, doubts);
	return 0;
}
