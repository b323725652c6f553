/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/findings.h"

#include <stdio.h>
#include <string.h>

#include "lib/report/snapshots.h"

#define REMEDY_QUORUM	"start more nodes, or restore the cluster network"
#define REMEDY_RESUME	"to continue: cmirrorctl resync resume"
#define REMEDY_DOCTOR	"if this lasts, run cmirrorctl doctor on the nodes that report it"
#define REMEDY_REPAIR	"restore the device, or replace it with lvconvert --repair"

struct sink {
	report_finding_fn *fn;
	void *ctx;
};

#define EMIT(sink, ...) (sink)->fn((sink)->ctx, &(struct report_finding){ __VA_ARGS__ })

static const char *health_remedy(const struct report_mirror *mirror)
{
	if (*mirror->wait_remedy)
		return mirror->wait_remedy;
	switch (mirror->health) {
	case REPORT_HEALTH_RESYNCING:
		return "wait until the copy is complete";
	case REPORT_HEALTH_PAUSED:
		return REMEDY_RESUME;
	case REPORT_HEALTH_LEG_FAILED:
	case REPORT_HEALTH_LOG_FAILED:
		return REMEDY_REPAIR;
	case REPORT_HEALTH_NO_QUORUM:
		return REMEDY_QUORUM;
	default:
		return REMEDY_DOCTOR;
	}
}

static void health_emit(const struct sink *sink, const struct report_mirror *mirror)
{
	const char *word = report_health_word(mirror->health);
	char text[2 * REPORT_TEXT_BYTES];
	uint32_t lost = 0;

	for (uint32_t i = 0; i < mirror->member_count; i++)
		if (mirror->health == REPORT_HEALTH_NODE_LOST &&
		    mirror->member[i].state == REPORT_MEMBER_LOST)
			lost = mirror->member[i].nodeid;
	(void)snprintf(text, sizeof(text), "%s%s%s", word, *mirror->wait_reason ? ": " : "",
		       mirror->wait_reason);
	EMIT(sink, word, mirror->health > REPORT_HEALTH_STOPPED, mirror->name, text,
	     health_remedy(mirror), mirror, .nodeid = lost);
}

static void mirror_assess(const struct sink *sink, const struct report *report,
			  const struct report_mirror *mirror)
{
	bool is_explained = mirror->health == REPORT_HEALTH_IN_SYNC ||
			    mirror->health == REPORT_HEALTH_DEGRADED;
	struct advice_list list;

	advice_collect(report, mirror, &list);
	for (const struct advice *advice = list.at; advice < list.at + list.count; advice++) {
		EMIT(sink, advice->kind, advice->is_critical, mirror->name, advice->text,
		     advice->remedy, mirror, advice->leg, advice->nodeid);
		is_explained |= advice->is_critical && mirror->health != REPORT_HEALTH_LOG_FAILED;
	}
	if (!is_explained)
		health_emit(sink, mirror);
	if (mirror->is_paused && mirror->health != REPORT_HEALTH_PAUSED)
		EMIT(sink, "paused", false, mirror->name, "the resync is paused", REMEDY_RESUME,
		     .mirror = mirror);
	for (size_t i = 0; i < CM_ARRAY_COUNT(mirror->warning) && *mirror->warning[i]; i++)
		EMIT(sink, "warning", false, mirror->name, mirror->warning[i], REMEDY_DOCTOR,
		     .mirror = mirror);
}

static bool is_critical(const struct alarm *alarm)
{
	return strcmp(alarm->kind, ALARM_INACTIVE_STALE) != 0 &&
	       strcmp(alarm->kind, ALARM_DUPLICATE_PV) != 0;
}

void report_findings_each(const struct report *report, report_finding_fn *fn, void *ctx)
{
	const struct sink sink = { fn, ctx };
	char text[REPORT_TEXT_BYTES];

	if (!report->is_quorate)
		EMIT(&sink, "no-quorum", true, .text = "this node has no quorum", REMEDY_QUORUM);
	else if (*report->warning)
		EMIT(&sink, "warning", false, .text = report->warning, REMEDY_DOCTOR);
	(void)snprintf(text, sizeof(text), "mirrors not reconnected to cmirrord: %u",
		       report->orphan_count);
	if (report->orphan_count)
		EMIT(&sink, "not-reconnected", false, .text = text, REMEDY_DOCTOR);
	for (uint32_t i = 0; i < report->mirror_count; i++)
		mirror_assess(&sink, report, &report->mirror[i]);
	REPORT_EACH_SNAPSHOT(snapshot, report) {
		struct advice advice;

		(void)snprintf(text, sizeof(text), "snapshot-%s",
			       report_snapshot_health_word(snapshot->health));
		if (report_snapshot_advice(snapshot, &advice))
			EMIT(&sink, text, advice.is_critical, snapshot->name, advice.text,
			     .remedy = advice.remedy);
	}
	REPORT_EACH_ALARM(alarm, report, NULL)
		EMIT(&sink, alarm->kind, is_critical(alarm), alarm->lv, alarm->text,
		     .remedy = alarm->remedy);
}

struct report_label report_event_text(const struct report *report, const struct report_event *event,
				      const struct report_mirror *mirror)
{
	static const char *const what[] = {
		[REPORT_EVENT_LEG_FAILED] = "a leg failed on ",
		[REPORT_EVENT_LOG_FAILED] = "the log device failed on ",
		[REPORT_EVENT_NODE_LOST] = "lost", [REPORT_EVENT_NODE_FENCED] = "fenced",
		[REPORT_EVENT_RESYNC_STARTED] = "resync started",
		[REPORT_EVENT_RESYNC_FINISHED] = "in sync",
	};
	const struct report_node *node = report_node_find(report, event->nodeid);
	const char *back = node && node->state == REPORT_NODE_UP ? " (back since)" : "";
	struct report_label who = report_node_label(report, event->nodeid), label;

	if (event->kind != REPORT_EVENT_LEG_CHANGED)
		(void)snprintf(label.text, sizeof(label.text), "%s%.200s", what[event->kind],
			       mirror && event->nodeid ? who.text : back);
	else if (mirror && event->leg >= mirror->leg_count &&
		 report_log_copy_of(mirror, event->leg))
		(void)snprintf(label.text, sizeof(label.text), "log: %s", event->leg_state);
	else
		(void)snprintf(label.text, sizeof(label.text), "leg %u: %s", event->leg,
			       event->leg_state);
	return label;
}
