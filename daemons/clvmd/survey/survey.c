/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/survey/survey.h"

#include <errno.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "daemons/clvmd/survey/inventory.h"
#include "lib/daemon/creations.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/report/collect/collect.h"
#include "lib/report/findings.h"
#include "lib/report/overview/packing.h"
#include "lib/report/report_int.h"
#include "lib/report/snapshots.h"

#define EVENTS_MAX	100U
#define LEAST_WAIT_MS	700U	/* on a busy node, this process may start after its deadline */
#define PIECE_BYTES	1000
#define POOL_STEP_BYTES	4096
#define HEAP_STEP_BYTES	(4 << 20)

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

void survey_silence(json_t *doc, const char *source)
{
	survey_finding(doc, FINDING_DAEMON_SILENT, NULL, "%s does not answer", source);
}

json_t *survey_vg(json_t *doc, const struct reported_vg *vg)
{
	return doc_get(doc_get(doc, "vgs"), vg->uuid);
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

static void node_add(json_t *doc, const struct report *report)
{
	doc_set(doc, "quorate", json_boolean(report->is_quorate));
	doc_set_number(doc, "mirror_count", report->mirror_count);
	for (uint32_t i = 0; i < report->node_count; i++) {
		const struct report_node *node = &report->node[i];

		if (node->state != REPORT_NODE_FENCED)
			doc_set(survey_peer(doc, node->nodeid, node->name),
				node->state == REPORT_NODE_UP ? "member" : "lost", json_true());
	}
	for (char *rest = strdupa(report->proxy_for); rest && *rest;)
		doc_set_add(doc_child(doc, "proxy_for"), strsep(&rest, ","));
	if (report->is_kernel_silent)
		survey_silence(doc, "device-mapper");
}

static void events_add(json_t *doc, const struct report *report)
{
	json_t *events = doc_set(doc, "events", json_array());

	for (uint32_t i = MAX(report->event_count, EVENTS_MAX) - EVENTS_MAX;
	     i < report->event_count; i++) {
		const struct report_event *from = &report->event[i];
		const struct report_mirror *mirror = report_mirror_find(report, from->uuid);
		struct report_label node = report_node_label(report, from->nodeid);
		json_t *event;

		if (*from->uuid && !mirror)
			continue;
		event = doc_append(events, json_object());
		doc_set_number(event, "time", from->time_s);
		doc_set_text(event, "kind", report_event_word(from->kind));
		doc_set_text(event, "subject", mirror ? mirror->name : node.text);
		doc_set_text(event, "text", report_event_text(report, from, mirror).text);
	}
}

static int csnapd_check(const char *socket, json_t *answer)
{
	struct cm_errmsg ignored;

	(void)answer;
	return ctl_client_call(socket, "status", 0, NULL, NULL, &ignored);
}

static struct report report;	/* too large for the stack */

static void status_add(json_t *doc, struct checks *checks, const json_t *probes,
		       struct storage_facts *storage, struct node_facts *facts)
{
	const struct report_ask ask = { .socket = CMIRRORD_SOCKET, .is_brief = true,
					.end_ms = checks->limit.end_ms,
					.kernel_lock = INVENTORY_DIR };
	struct cm_errmsg err;
	int r = report_get(&ask, &report, &err);

	node_facts_note(facts, SECTION_CMIRRORD, r, err.text);
	if (r) {
		(void)!report_alarms_read(&report);
	} else {
		cmirrord_facts_take(&facts->cmirrord, &report);
		node_add(doc, &report);
	}
	survey_storage(doc, &storage->probes, probes_are_recent(probes));
	r = checks_result(checks, "csnapd");
	if (r && r != -ECONNREFUSED)
		survey_silence(doc, "csnapd");
	r = r ? report_snapshots_recall(&report, CM_RUN_DIR, r) :
		report_snapshots_read(&report, CM_RUN_DIR, 1);
	CM_ASSERT(!r);	/* no memory, as in doc.h */
	survey_volumes(doc, &report, checks->limit.end_ms);
	storage->listed = report_storage_decode(storage->mem, doc);
	survey_capacity(doc, &report, storage);
	survey_load(doc);
	survey_sharing(doc, &report, &storage->listed);
	events_add(doc, &report);
}

static void creation_add(void *doc, const char *dm_uuid)
{
	doc_set_number(doc_child(doc, "creating"), dm_uuid, 1);
}

/* The words are the deadline and the provider. The end of the process frees the documents. */
static int survey_run(struct work *w, struct cm_errmsg *err)
{
	json_t *doc = json_pack("{si ss s[]}", "format", OVERVIEW_REPORT_FORMAT,
				"version", CM_VERSION, "findings");
	const json_t *probes = json_load_file(INVENTORY_PROBES, 0, NULL);
	char *text;
	uint64_t end_ms = strtoull(w->words ?: "", &text, 10), now_ms = cm_clock_ms();
	struct checks checks = { INVENTORY_DIR,
				 .limit.end_ms = MAX(end_ms, now_ms + LEAST_WAIT_MS) };
	struct checks raid = checks;
	struct storage_facts storage = { .mem = dm_pool_create("survey", POOL_STEP_BYTES) };
	NODE_FACTS_AUTO *facts = node_facts_new();

	(void)mallopt(M_TOP_PAD, HEAP_STEP_BYTES);
	storage.probes = probes_decode(storage.mem, probes);
	survey_pvs_ask(&checks, &storage);
	survey_settings_ask(&checks, probes);
	checks_add(&checks, "csnapd", csnapd_check, CSNAPD_SOCKET);
	survey_node_ask(&checks, !strcmp(text, " corosync"));
	checks_start(&checks);
	survey_raid_start(&raid);
	/* Before the status, which then shows the mirror of any command that has ended. */
	creations_each(CREATIONS_DIR, creation_add, doc);
	status_add(doc, &checks, probes, &storage, facts);
	doc_share(doc);
	if (!doc_flag(probes, "is_local"))
		survey_shared_vgs(doc, probes);
	survey_raid(doc, &raid);
	survey_pvs(doc, &checks, &storage);
	survey_settings(doc, &checks);
	survey_node(doc, &checks, facts);
	survey_notify(doc, &facts->files.conf.notify);
	dm_pool_destroy(storage.mem);
	text = doc_pack(doc);
	if (!text) {
		cm_err_set(err, "no memory for the report");
		return -ENOMEM;
	}
	for (size_t at = 0, bytes = strlen(text); at < bytes; at += PIECE_BYTES)
		work_say(WORK_LINE_REPORT "%.*s", PIECE_BYTES, text + at);
	free(text);
	return 0;
}

const struct work_ops work_survey_ops = {
	.verb = "survey", .prepare = survey_run, .is_recovery = true,
};
