/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_redundancy.c - a scan reads every disk, so it follows events: a change of a mirror, a new
 * membership, the start of a VG's locks. Stock LVM renames or removes a linear LV without telling
 * clvmd, so the scan also repeats, more often while there is an alarm.
 */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "daemons/clvmd/host.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/lg.h"

#define SOON_MS		2000U	/* resuming the mirror comes first */
#define ALARMED_MS	20000U
#define IDLE_MS		300000U

static void scan_within(struct host *h, uint32_t delay_ms)
{
	uint64_t at_ms = loop_now_ms(h->loop) + delay_ms;

	if (at_ms < h->redundancy.due_ms)
		h->redundancy.due_ms = at_ms;
}

static void result_take(struct redundancy_scan *scan, int code, const char *text)
{
	if (code && !scan->has_failed)
		lg_warn("cannot look for LVs that have lost legs: %s", text);
	scan->has_failed = code != 0;
	scan->is_done = true;
}

static void on_line(void *ctx, char *line)
{
	struct redundancy_scan *scan = &((struct host *)ctx)->redundancy;
	const char *text = NULL;
	int code = 0;

	if (!strncmp(line, "log ", 4))
		lg_warn("%s", line + 4);
	else if (child_line_is_done(line, &code, &text))
		result_take(scan, code, text);
}

static void alarm_seen(void *has_alarms, const struct alarm *alarm)
{
	(void)alarm;
	*(bool *)has_alarms = true;
}

static void on_end(void *ctx)
{
	struct host *h = ctx;
	struct redundancy_scan *scan = &h->redundancy;

	if (!scan->is_done)
		result_take(scan, -EIO, "the worker died");
	scan->has_alarms = false;
	alarm_each(ALARM_REDUNDANCY_LOST, alarm_seen, &scan->has_alarms);
	if (scan->has_alarms || scan->has_failed)
		scan_within(h, ALARMED_MS);
}

void redundancy_message(struct host *h, const struct cvw_msg *msg)
{
	if (msg->type == CVW_RESUME || (msg->type == CVW_ACTIVE && h->redundancy.has_alarms))
		scan_within(h, SOON_MS);
}

void redundancy_tick(struct host *h, uint64_t now_ms)
{
	static const char *const args[] = { "redundancy", NULL };
	struct redundancy_scan *scan = &h->redundancy;
	struct stat lockspaces = { .st_nlink = 0 };

	(void)stat("/sys/kernel/dlm", &lockspaces);	/* one link for each subdirectory */
	if (h->view.nr != scan->view_nr || lockspaces.st_nlink > scan->lockspace_links)
		scan_within(h, SOON_MS);
	scan->view_nr = h->view.nr;
	scan->lockspace_links = lockspaces.st_nlink;
	if (now_ms < scan->due_ms || child_is_running(&scan->child))
		return;
	scan->due_ms = now_ms + IDLE_MS;
	scan->is_done = false;
	if (child_start(&scan->child, h->loop, args, on_line, on_end, h))
		scan_within(h, ALARMED_MS);
}
