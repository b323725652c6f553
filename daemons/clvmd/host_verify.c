/* SPDX-License-Identifier: GPL-2.0-only */
/* host_verify.c - keep the worker running that compares tables and metadata (work_verify.c). */
#include <string.h>

#include "daemons/clvmd/host.h"
#include "lib/daemon/lg.h"

#define RESTART_MS 5000U

static void on_line(void *ctx, char *line)
{
	if (!strncmp(line, "alarm ", 6))
		lg_err("%s", line + 6);
	else if (!strncmp(line, "log ", 4))
		lg_info("%s", line + 4);
	else if (!strncmp(line, "record ", 7) && cvw_dm_uuid_is_valid(line + 7))
		host_mirror_update(ctx, line + 7);
}

static void on_end(void *ctx)
{
	struct host *h = ctx;

	h->verify_at_ms = loop_now_ms(h->loop) + RESTART_MS;
}

void verify_tick(struct host *h, uint64_t now_ms)
{
	static const char *const args[] = { "verify", NULL };

	if (now_ms < h->verify_at_ms)
		return;
	h->verify_at_ms = LOOP_NEVER;
	if (child_start(&h->verify, h->loop, args, on_line, on_end, h))
		on_end(h);
}
