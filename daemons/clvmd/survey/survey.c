/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/survey/survey.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "daemons/clvmd/survey/inventory.h"
#include "lib/report/findings.h"
#include "lib/report/overview/packing.h"
#include "lib/report/report_int.h"
#include "lib/report/snapshots.h"

#define EVENTS_MAX	100U
#define PIECE_BYTES	1000

/* One silent daemon leaves time to report the rest. */
static const struct report_ask ask = {
	.socket = CMIRRORD_SOCKET, .timeout_s = 1, .kernel_wait_ms = 1200,
	.skips_devices = true, .kernel_lock = INVENTORY_DIR,
};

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
	if (report->is_kernel_silent)
		survey_daemon_failed(doc, "device-mapper", NULL, -ETIMEDOUT);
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

static void status_add(json_t *doc)
{
	struct report report = { .life = 0 };
	struct cm_errmsg ignored;
	int r = report_get(&ask, &report, &ignored);

	if (r) {
		survey_daemon_failed(doc, "cmirrord", "cmirrord", r);
		(void)!report_alarms_read(&report);
		(void)!report_snapshots_read(&report, CM_RUN_DIR, ask.timeout_s);
	} else {
		node_add(doc, &report);
	}
	survey_volumes(doc, &report);
	events_add(doc, &report);
	report_free(&report);
}

static int survey_run(struct work *w, struct cm_errmsg *err)
{
	json_auto_t *doc = json_pack("{si ss s[]}", "format", OVERVIEW_REPORT_FORMAT,
				     "version", CM_VERSION, "findings");
	char *text;

	if (w->words && !strcmp(w->words, "corosync"))
		survey_daemons(doc);
	survey_storage(doc);
	status_add(doc);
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
