/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_health.c - health: a monitoring plugin for Nagios, Icinga and compatible systems. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>

#include "base/clock.h"
#include "lib/daemon/pacemaker.h"
#include "lib/report/findings.h"
#include "lib/report/snapshots.h"
#include "tools/ctl/ctl_cluster.h"

#define TIMEOUT_S 6	/* with 2 s for the kernel, within the usual plugin timeout of 10 s */
#define SETTLE_MS 5000U
#define AGAIN_MS 200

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

static enum plugin_state state_of(const char *severity)
{
	static const enum plugin_state states[] = {
		[SEVERITY_OK] = PLUGIN_OK, [SEVERITY_WARNING] = PLUGIN_WARNING,
		[SEVERITY_UNKNOWN] = PLUGIN_UNKNOWN, [SEVERITY_CRITICAL] = PLUGIN_CRITICAL,
	};

	return states[severity_of(severity)];
}

static void finding_add(void *ctx, const struct report_finding *finding)
{
	enum plugin_state state = state_of(severity_word(finding_severity(finding->id)));
	struct summary *summary = ctx;
	char text[sizeof(summary->text)];

	(void)snprintf(text, sizeof(text), "%s%s%s", finding->lv ?: "", finding->lv ? ": " : "",
		       finding->text);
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

	report_findings_each(report, finding_add, &summary);
	fprintf(out, "CMIRROR %s - ", state_name[summary.worst]);
	text_put(out, summary.text, "|");
	if (summary.count > 1)
		fprintf(out, " (and %u more)", summary.count - 1);
	else if (!summary.count)
		healthy_put(out, report);
	perfdata_put(out, report);
	if (summary.count > 1)
		report_findings_each(report, finding_add, &(struct summary){ .details = out });
	return summary.worst;
}

const char *severity_label(const char *word)
{
	return state_name[state_of(word)];
}

const char *notice_label(const json_t *notice)
{
	return doc_flag(notice, "accepted") ? "ACCEPTED" : "NOTICE";
}

static void detail_put(FILE *out, const char *label, const json_t *problem)
{
	fprintf(out, "\n%s: ", label);
	text_put(out, doc_text(problem, "text"), "|");
	fputs(". Advice: ", out);
	text_put(out, doc_text(problem, "advice"), "|");
}

static void count_put(FILE *out, const json_t *items, const char *label, const char *key,
		      const char *value)
{
	size_t count = 0;

	DOC_EACH(item, items)
		count += doc_is(item, key, value);
	fprintf(out, " %s=%zu;;;0;%zu", label, count, json_array_size(items));
}

enum plugin_state print_cluster_plugin(FILE *out, const json_t *view)
{
	fprintf(out, "CMIRROR %s - ", severity_label(doc_text(view, "health")));
	text_put(out, doc_text(view, "summary"), "|");
	fprintf(out, " | problems=%zu;;;0", json_array_size(doc_get(view, "problems")));
	count_put(out, doc_get(view, "nodes"), "nodes_up", "state", "up");
	count_put(out, doc_get(view, "arrays"), "arrays_ok", "state", "ok");
	count_put(out, doc_get(view, "mirrors"), "mirrors_in_sync", "health", "in-sync");
	DOC_EACH(problem, doc_get(view, "problems"))
		detail_put(out, severity_label(doc_text(problem, "severity")), problem);
	DOC_EACH(notice, doc_get(view, "notices"))
		detail_put(out, notice_label(notice), notice);
	fputc('\n', out);
	return state_of(doc_text(view, "health"));
}

/*
 * Each online change stops its mirror for a moment, in which its real health is unknown. The wait
 * begins with the first answer, which can be slow on a busy node.
 */
static bool asks_again(bool is_stopped, uint64_t *until_ms)
{
	if (!*until_ms)
		*until_ms = cm_clock_ms() + SETTLE_MS;
	return is_stopped && cm_clock_ms() < *until_ms && !poll(NULL, 0, AGAIN_MS);
}

static bool view_has_stopped(const json_t *view)
{
	DOC_EACH(mirror, doc_get(view, "mirrors"))
		if (doc_is(mirror, "health", "stopped"))
			return true;
	return false;
}

static bool report_has_stopped(const struct report *report)
{
	for (uint32_t i = 0; i < report->mirror_count; i++)
		if (report->mirror[i].health == REPORT_HEALTH_STOPPED)
			return true;
	return false;
}

static int cluster_health(struct cm_errmsg *err)
{
	uint64_t until_ms = 0;
	json_auto_t *view = NULL;
	int r = cluster_view_await(&view, err);

	while (!r && asks_again(view_has_stopped(view), &until_ms)) {
		json_decrefp(&view);
		r = cluster_view_get(&view, err);
	}
	if (!r)
		return (int)print_cluster_plugin(stdout, view);
	printf("CMIRROR UNKNOWN - %s\n", call_error(r, err));
	return PLUGIN_UNKNOWN;
}

int verb_health(const struct call *call, struct cm_errmsg *err)
{
	enum plugin_state state = PLUGIN_UNKNOWN;
	uint64_t until_ms = 0;
	struct call quick = *call;
	REPORT_AUTO report = {};
	int r;

	if (call->is_cluster_wide)
		return cluster_health(err);
	quick.timeout_s = TIMEOUT_S;
	r = call_report(&quick, NULL, &report, err);
	while (!r && asks_again(report_has_stopped(&report), &until_ms)) {
		report_free(&report);
		r = call_report(&quick, NULL, &report, err);
	}
	if (!r)
		return (int)print_plugin(stdout, &report);
	if (r == -ECONNREFUSED && pacemaker_is_standby())
		state = PLUGIN_WARNING;
	else if (r == -ECONNREFUSED || r == -ETIMEDOUT || r == -ENOENT || r == -EMEDIUMTYPE)
		state = PLUGIN_CRITICAL;
	printf("CMIRROR %s - ", state_name[state]);
	text_put(stdout, call_error(r, err), "|");
	putchar('\n');
	return (int)state;
}
