/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/findings.h"

#include <stdio.h>
#include <string.h>

#include "lib/report/snapshots.h"

struct sink {
	report_finding_fn *fn;
	void *ctx;
};

static void emit(const struct sink *sink, struct report_finding finding)
{
	struct finding_advice advice = finding_advice(finding.id, finding.lv, NULL);

	if (!finding.remedy || !*finding.remedy)
		finding.remedy = advice.text;
	sink->fn(sink->ctx, &finding);
}

#define EMIT(sink, ...) emit(sink, (struct report_finding){ __VA_ARGS__ })

static void failure_emit(const struct sink *sink, const struct report_mirror *mirror)
{
	char text[2 * REPORT_TEXT_BYTES], remedy[2 * REPORT_TEXT_BYTES];

	(void)snprintf(text, sizeof(text), "it is %s, and its writes wait%s%s", mirror->state,
		       *mirror->why ? ": " : "", mirror->why);
	(void)snprintf(remedy, sizeof(remedy), "cmirrorctl log has more; when the cause is gone: "
		       "lvchange --refresh %s", mirror->name);
	EMIT(sink, FINDING_IO_HELD, mirror->name, text, remedy, .mirror = mirror);
}

static void health_emit(const struct sink *sink, const struct report_mirror *mirror)
{
	const char *word = report_health_word(mirror->health);
	enum finding_id id = finding_of(word);
	char text[2 * REPORT_TEXT_BYTES];
	uint32_t lost = 0;

	for (uint32_t i = 0; i < mirror->member_count; i++)
		if (mirror->health == REPORT_HEALTH_NODE_LOST &&
		    mirror->member[i].state == REPORT_MEMBER_LOST)
			lost = mirror->member[i].nodeid;
	if (mirror->health == REPORT_HEALTH_STOPPED &&
	    (!strcmp(mirror->state, "failed") || !strcmp(mirror->state, "refused"))) {
		failure_emit(sink, mirror);
		return;
	}
	(void)snprintf(text, sizeof(text), "%s%s%s", word, *mirror->wait_reason ? ": " : "",
		       mirror->wait_reason);
	/* The table's advice for a failed device names the LV. */
	EMIT(sink, id, mirror->name, text,
	     id == FINDING_LOG_FAILED || id == FINDING_LEG_FAILED ? "" : mirror->wait_remedy,
	     mirror, .nodeid = lost);
}

static void mirror_assess(const struct sink *sink, const struct report *report,
			  const struct report_mirror *mirror)
{
	bool is_explained = mirror->health == REPORT_HEALTH_IN_SYNC ||
			    mirror->health == REPORT_HEALTH_DEGRADED;
	struct advice_list list;

	advice_collect(report, mirror, &list);
	for (const struct advice *advice = list.at; advice < list.at + list.count; advice++) {
		EMIT(sink, advice->id, mirror->name, advice->text,
		     advice->remedy, mirror, advice->leg, advice->nodeid);
		is_explained |= advice->is_critical && mirror->health != REPORT_HEALTH_LOG_FAILED;
	}
	if (!is_explained)
		health_emit(sink, mirror);
	if (mirror->is_paused && mirror->health != REPORT_HEALTH_PAUSED)
		EMIT(sink, FINDING_PAUSED, mirror->name, "the resync is paused", .mirror = mirror);
	for (size_t i = 0; i < CM_ARRAY_COUNT(mirror->warning) && *mirror->warning[i]; i++)
		EMIT(sink, FINDING_WARNING, mirror->name, mirror->warning[i], mirror->wait_remedy,
		     .mirror = mirror);
}

void report_findings_each(const struct report *report, report_finding_fn *fn, void *ctx)
{
	const struct sink sink = { fn, ctx };
	char text[REPORT_TEXT_BYTES];

	if (!report->is_quorate)
		EMIT(&sink, FINDING_NO_QUORUM, .text = "this node has no quorum");
	else if (*report->warning)
		EMIT(&sink, FINDING_WARNING, .text = report->warning);
	(void)snprintf(text, sizeof(text), "mirrors not reconnected to cmirrord: %u",
		       report->orphan_count);
	if (report->orphan_count)
		EMIT(&sink, FINDING_NOT_RECONNECTED, .text = text);
	for (uint32_t i = 0; i < report->mirror_count; i++)
		mirror_assess(&sink, report, &report->mirror[i]);
	REPORT_EACH_SNAPSHOT(snapshot, report) {
		struct advice advice;

		if (report_snapshot_advice(snapshot, &advice))
			EMIT(&sink, advice.id, snapshot->name, advice.text,
			     .remedy = advice.remedy);
	}
	REPORT_EACH_ALARM(alarm, report, NULL)
		EMIT(&sink, finding_of_alarm(alarm->kind), alarm->lv, alarm->text,
		     .remedy = alarm->remedy);
	if (report->lacks_clvmd)
		EMIT(&sink, FINDING_DAEMON_DOWN, .text = CLVMD_DOWN_TEXT,
		     finding_advice(FINDING_DAEMON_DOWN, NULL, "clvmd").text);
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
