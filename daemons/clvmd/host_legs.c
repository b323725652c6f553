/* SPDX-License-Identifier: GPL-2.0-only */
/* host_legs.c - keeps the leg monitor (work_legs.c) running. */
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/host.h"
#include "daemons/clvmd/work.h"
#include "lib/daemon/lg.h"

/* "MASK DM_UUID" */
static void on_degraded(struct host *h, const char *text)
{
	char *rest;
	uint32_t failed = (uint32_t)strtoul(text, &rest, 10);
	struct mirror *m = *rest ? host_mirror_find(h, rest + 1) : NULL;

	if (m)
		repair_degraded(h, m, failed);
}

static void on_line(void *ctx, char *line)
{
	if (!strncmp(line, "log ", 4))
		lg_warn("%s", line + 4);
	else if (!strncmp(line, WORK_LINE_DEGRADED, strlen(WORK_LINE_DEGRADED)))
		on_degraded(ctx, line + strlen(WORK_LINE_DEGRADED));
	else if (!strncmp(line, WORK_LINE_STUCK, strlen(WORK_LINE_STUCK)))
		repair_stuck(ctx, line + strlen(WORK_LINE_STUCK));
}

static void on_end(void *ctx)
{
	(void)ctx;
	lg_warn("the leg monitor has exited: restarting it");
}

void leg_monitor_tick(struct host *h)
{
	static const char *const args[] = { "legs", NULL };

	if (!child_is_running(&h->leg_monitor) &&
	    child_start(&h->leg_monitor, h->loop, args, on_line, on_end, h))
		lg_warn("cannot start the leg monitor");
}
