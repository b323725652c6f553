/* SPDX-License-Identifier: GPL-2.0-only */
/* host_scan.c - starts the scan (work_scan.c) and acts on its findings. */
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

#define RESCAN_MS	5000U
#define SCAN_REST_MS	500u /* however long one takes: a worker may wait for a lock file of it */

static void scan_parked(struct host *h, const char *dm_uuid)
{
	struct mirror *m;

	host_mirror_update(h, dm_uuid);		/* a new clvmd does not know it yet */
	m = host_mirror_find(h, dm_uuid);
	if (!m || !m->is_mine)
		return;
	monitor_tell(h, MONITOR_ORDER_PARKED, !m->is_parked, dm_uuid);
	m->is_parked = true;
}

/* Asked for again and again: the same reason is told once. */
static void scan_later(struct host *h, const char *why)
{
	h->is_rescan_due = true;
	if (!strncmp(h->later, why, sizeof(h->later) - 1))
		return;
	(void)snprintf(h->later, sizeof(h->later), "%s", why);
	lg_info("%s", why);
}

void host_scan_line(void *ctx, char *line)
{
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES], dm_uuid[CVW_DM_UUID_BYTES];
	struct host *h = ctx;
	int all, code, at = 0;

	if (!strncmp(line, "log ", 4))
		lg_info("%s", line + 4);
	else if (sscanf(line, "done %d %n", &code, &at) == 1 && code)
		lg_warn("scanning the active mirrors: %s", line + at);
	else if (!strncmp(line, "later ", 6))
		scan_later(h, line + 6);
	else if (sscanf(line, WORK_LINE_STRAYS " %127s %127s", vg, lv) == 2)
		sweep_want(h, vg, lv, "");
	else if (sscanf(line, WORK_LINE_PARKED " %68s", dm_uuid) == 1 &&
		 cvw_dm_uuid_is_valid(dm_uuid))
		scan_parked(h, dm_uuid);
	else if (sscanf(line, "mirror %d %127s %127s %68s", &all, vg, lv, dm_uuid) == 4 &&
		 cvw_dm_uuid_is_valid(dm_uuid))
		host_mirror_update(h, dm_uuid);
}

static void on_scan_end(void *ctx)
{
	struct host *h = ctx;
	uint64_t rest_ms = loop_now_ms(h->loop) + SCAN_REST_MS;

	if (h->rescan_at_ms < rest_ms)
		h->rescan_at_ms = rest_ms;
	if (!h->is_rescan_due)
		h->later[0] = '\0';
	if (h->is_scan_due)
		host_scan(h);
}

void host_scan(struct host *h)
{
	const char *const args[] = { "scan", host_is_quorate(h) ? "alone=0" : "alone=1", NULL };

	h->is_scan_due = child_is_running(&h->scan);
	if (h->is_scan_due)
		return;
	if (child_start(&h->scan, h->loop, args, host_scan_line, on_scan_end, h))
		lg_warn("cannot start the scan process");
}

void scan_tick(struct host *h, uint64_t now_ms)
{
	if (h->is_rescan_due && h->rescan_at_ms <= now_ms && h->has_view && h->view.usable &&
	    !child_is_running(&h->scan)) {
		h->is_rescan_due = false;
		h->rescan_at_ms = now_ms + RESCAN_MS;
		host_scan(h);
	}
}
