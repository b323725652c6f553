/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_health.c - health: a monitoring plugin for Nagios, Icinga and compatible systems. */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#include "lib/report/advice.h"
#include "lib/report/snapshots.h"
#include "tools/ctl/ctl.h"

#define TIMEOUT_S 6	/* with 2 s for the kernel, within the usual plugin timeout of 10 s */

static const char *const state_name[] = { "OK", "WARNING", "CRITICAL", "UNKNOWN" };

struct summary {
	FILE *details;		/* gets a line per finding; or NULL */
	enum plugin_state worst;
	unsigned int count;
	char text[1024];	/* the first of the worst findings */
};

/* In plugin output '|' starts the performance data, in which quotes and '=' end a label. */
static void text_put(FILE *out, const char *text, const char *reserved)
{
	for (; *text; text++)
		fputc((unsigned char)*text < ' ' || strchr(reserved, *text) ? '?' : *text, out);
}

static void CM_PRINTF(3, 4) finding(struct summary *summary, enum plugin_state state,
				    const char *fmt, ...)
{
	char text[sizeof(summary->text)];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	summary->count++;
	if (state > summary->worst) {
		summary->worst = state;
		memcpy(summary->text, text, sizeof(text));
	}
	if (summary->details) {
		fprintf(summary->details, "%s: ", state_name[state]);
		text_put(summary->details, text, "|");
		fputc('\n', summary->details);
	}
}

static void mirror_assess(struct summary *summary, const struct report *report,
			  const struct report_mirror *mirror)
{
	enum plugin_state state = mirror->health > REPORT_HEALTH_STOPPED ? PLUGIN_CRITICAL :
									   PLUGIN_WARNING;
	bool is_explained = mirror->health == REPORT_HEALTH_IN_SYNC ||
			    mirror->health == REPORT_HEALTH_DEGRADED;
	struct advice_list list;

	advice_collect(report, mirror, &list);
	for (uint32_t i = 0; i < list.count; i++) {
		finding(summary, list.at[i].is_critical ? PLUGIN_CRITICAL : PLUGIN_WARNING,
			"%s: %s", mirror->name, list.at[i].text);
		is_explained |= list.at[i].is_critical &&
				mirror->health != REPORT_HEALTH_LOG_FAILED;
	}
	if (!is_explained)
		finding(summary, state, "%s: %s%s%s", mirror->name,
			report_health_word(mirror->health), *mirror->wait_reason ? ": " : "",
			mirror->wait_reason);
	if (mirror->is_paused && mirror->health != REPORT_HEALTH_PAUSED)
		finding(summary, PLUGIN_WARNING, "%s: the resync is paused", mirror->name);
	for (size_t i = 0; i < CM_ARRAY_COUNT(mirror->warning) && *mirror->warning[i]; i++)
		finding(summary, PLUGIN_WARNING, "%s: %s", mirror->name, mirror->warning[i]);
}

static void assess(struct summary *summary, const struct report *report)
{
	if (!report->is_quorate)
		finding(summary, PLUGIN_CRITICAL, "this node has no quorum");
	else if (*report->warning)
		finding(summary, PLUGIN_WARNING, "%s", report->warning);
	if (report->orphan_count)
		finding(summary, PLUGIN_WARNING, "mirrors not reconnected to cmirrord: %u",
			report->orphan_count);
	for (uint32_t i = 0; i < report->mirror_count; i++)
		mirror_assess(summary, report, &report->mirror[i]);
	REPORT_EACH_SNAPSHOT(snapshot, report) {
		struct advice advice;

		if (report_snapshot_advice(snapshot, &advice))
			finding(summary, advice.is_critical ? PLUGIN_CRITICAL : PLUGIN_WARNING,
				"%s: %s", snapshot->name, advice.text);
	}
	REPORT_EACH_ALARM(alarm, report, NULL)
		finding(summary, strcmp(alarm->kind, ALARM_INACTIVE_STALE) ? PLUGIN_CRITICAL :
			PLUGIN_WARNING, "%s: %s", alarm->lv, alarm->text);
}

static void label_put(FILE *out, const char *name, const char *what)
{
	fputs(" '", out);
	text_put(out, name, "|'=");
	fprintf(out, " %s'=", what);
}

static void perfdata_put(FILE *out, const struct report *report)
{
	fprintf(out, " | mirrors=%u;;;0 alarms=%u;;0;0", report->mirror_count, report->alarm_count);
	for (uint32_t i = 0; i < report->mirror_count; i++) {
		const struct report_mirror *mirror = &report->mirror[i];
		uint64_t missed_bytes = 0;

		if (mirror->is_sync_known) {
			label_put(out, mirror->name, "sync");
			fprintf(out, "%.2f%%;;;0;100", report_sync_percent(mirror));
		}
		if (!mirror->has_leg_states)
			continue;
		REPORT_EACH_LEG(leg, mirror)
			if (leg->missed_bytes > missed_bytes)
				missed_bytes = leg->missed_bytes;
		label_put(out, mirror->name, "current_legs");
		fprintf(out, "%u;;;0;%u", report_current_legs(mirror), mirror->leg_count);
		label_put(out, mirror->name, "missed");
		fprintf(out, "%" PRIu64 "B;;;0", missed_bytes);
	}
	REPORT_EACH_SNAPSHOT(snapshot, report) {
		if (!snapshot->store_bytes)
			continue;
		label_put(out, snapshot->name, "used");
		fprintf(out, "%.2f%%;;;0;100", report_snapshot_percent(snapshot));
	}
	fputc('\n', out);
}

static void healthy_put(FILE *out, const struct report *report)
{
	uint32_t mirrors = report->mirror_count, snapshots = report->snapshot_count;

	if (mirrors)
		fprintf(out, "%u mirror%s in sync", mirrors, mirrors == 1 ? "" : "s");
	if (snapshots)
		fprintf(out, "%s%u snapshot%s valid", mirrors ? ", " : "", snapshots,
			snapshots == 1 ? "" : "s");
	if (!mirrors && !snapshots)
		fputs("no clustered mirror is active", out);
}

enum plugin_state print_plugin(FILE *out, const struct report *report)
{
	struct summary summary = { .worst = PLUGIN_OK };

	assess(&summary, report);
	fprintf(out, "CMIRROR %s - ", state_name[summary.worst]);
	text_put(out, summary.text, "|");
	if (summary.count > 1)
		fprintf(out, " (and %u more)", summary.count - 1);
	else if (!summary.count)
		healthy_put(out, report);
	perfdata_put(out, report);
	if (summary.count > 1)
		assess(&(struct summary){ .details = out }, report);
	return summary.worst;
}

int verb_health(const struct call *call, struct cm_errmsg *err)
{
	enum plugin_state state = PLUGIN_UNKNOWN;
	struct call quick = *call;
	struct report report;
	int r;

	quick.timeout_s = TIMEOUT_S;
	r = call_report(&quick, NULL, &report, err);
	if (!r) {
		state = print_plugin(stdout, &report);
		report_free(&report);
		return (int)state;
	}
	if (r == -ECONNREFUSED || r == -ETIMEDOUT || r == -ENOENT || r == -EMEDIUMTYPE)
		state = PLUGIN_CRITICAL;
	printf("CMIRROR %s - ", state_name[state]);
	text_put(stdout, call_error(r, err), "|");
	putchar('\n');
	return (int)state;
}
