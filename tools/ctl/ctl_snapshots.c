/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_snapshots.c - the table of snapshots in status. */
#include <string.h>

#include "lib/report/snapshots.h"
#include "tools/ctl/ctl.h"

#define INDENT 4u

struct widths {
	int name, origin, health;
};

static void widen(int *width, const char *text)
{
	if ((int)strlen(text) > *width)
		*width = (int)strlen(text);
}

static void row_print(const struct screen *screen, const struct report_snapshot *snapshot,
		      const struct widths *width)
{
	struct advice advice;
	bool has_advice = report_snapshot_advice(snapshot, &advice);
	enum ink ink = advice.is_critical ? INK_BAD : has_advice ? INK_BUSY : INK_GOOD;
	char used[16] = "-";

	if (snapshot->store_bytes)
		(void)snprintf(used, sizeof(used), "%.2f%%", report_snapshot_percent(snapshot));
	fprintf(screen->out, "%-*s  %-*s  %8s  %7s  ", width->name, snapshot->name, width->origin,
		snapshot->origin,
		snapshot->store_bytes ? size_text(snapshot->store_bytes).text : "-", used);
	screen_ink(screen, ink, "%-*s", width->health,
		   report_snapshot_health_word(snapshot->health));
	fprintf(screen->out, "  %s\n", snapshot->server ? snapshot->server_name :
				       snapshot->is_merging ? "(merging)" : "-");
	if (!has_advice)
		return;
	screen_note(screen, INDENT, ink, "WARNING: %s", advice.text);
	screen_note(screen, INDENT + 2, INK_PLAIN, "-> %s", advice.remedy);
}

void print_snapshots(const struct screen *screen, const struct report *report)
{
	struct widths width = { 8, 6, 6 };

	if (!report->snapshot_count)
		return;
	REPORT_EACH_SNAPSHOT(snapshot, report) {
		widen(&width.name, snapshot->name);
		widen(&width.origin, snapshot->origin);
		widen(&width.health, report_snapshot_health_word(snapshot->health));
	}
	fputc('\n', screen->out);
	screen_ink(screen, INK_HEAD, "%-*s  %-*s  %8s  %7s  %-*s  SERVER", width.name, "SNAPSHOT",
		   width.origin, "ORIGIN", "STORE", "USED", width.health, "HEALTH");
	fputc('\n', screen->out);
	REPORT_EACH_SNAPSHOT(snapshot, report)
		row_print(screen, snapshot, &width);
}
