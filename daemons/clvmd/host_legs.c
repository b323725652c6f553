/* SPDX-License-Identifier: GPL-2.0-only */
/* host_legs.c - keeps the leg monitor (work_legs.c) running. */
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/host.h"
#include "daemons/clvmd/work.h"
#include "lib/daemon/lg.h"

static void on_line(void *ctx, char *line)
{
	(void)ctx;
	if (!strncmp(line, "log ", 4))
		lg_warn("%s", line + 4);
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
