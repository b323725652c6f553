/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_sweep.c - when to look for what a change has left in the VG (work_sweep.c). Each node that
 * has a reason does; the VG's lock puts them in a row, and all but the first find nothing.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

#define FIRST_MS	2000u	/* those who hold the mirror suspended want the VG's lock first */
#define TRIES_MAX	15u	/* each twice as late, 18 hours in all: fencing may be by hand */

static bool sweep_is_free(const void *sweep)
{
	return !*((const struct sweep *)sweep)->vg;
}

void sweep_want(struct host *h, const char *vg, const char *lv, const char *dm_uuid)
{
	struct sweep *sweep = NULL;

	pool_for_each(struct sweep, s, &h->sweeps)
		if (s != h->sweeping && !strcmp(s->vg, vg) && !strcmp(s->lv, lv))
			sweep = s;
	sweep = sweep ?: pool_take(&h->sweeps, sizeof(*sweep), sweep_is_free);
	if (!sweep)
		return;		/* its next change or activation finds them */
	memset(sweep, 0, sizeof(*sweep));
	(void)snprintf(sweep->vg, sizeof(sweep->vg), "%s", vg);
	(void)snprintf(sweep->lv, sizeof(sweep->lv), "%s", lv);
	(void)snprintf(sweep->dm_uuid, sizeof(sweep->dm_uuid), "%s", dm_uuid);
}

static void on_line(void *ctx, char *line)
{
	struct sweep *sweep = ((struct host *)ctx)->sweeping;
	int code, at = 0;

	if (!strncmp(line, "log ", 4))
		lg_info("%s", line + 4);
	if (sscanf(line, "done %d %n", &code, &at) != 1)
		return;
	if (!code || code == -ENOENT || code == -ESTALE || code == -ENOTSUP)
		sweep->try_count = TRIES_MAX;
	else
		lg_info("cleanup of %s/%s: %s", sweep->vg, sweep->lv, line + at);
}

static void on_end(void *ctx)
{
	struct host *h = ctx;

	h->sweeping->at_ms = 0;
	if (++h->sweeping->try_count >= TRIES_MAX)
		memset(h->sweeping, 0, sizeof(*h->sweeping));
	h->sweeping = NULL;
}

static void run(struct host *h, struct sweep *sweep)
{
	const char *const args[] = {
		"sweep", CHILD_ARG("vg", sweep->vg), CHILD_ARG("lv", sweep->lv),
		*sweep->dm_uuid ? CHILD_ARG("dm_uuid", sweep->dm_uuid) : NULL, NULL,
	};

	h->sweeping = sweep;
	if (child_start(&h->sweeper, h->loop, args, on_line, on_end, h))
		on_end(h);
}

void sweep_tick(struct host *h, uint64_t now_ms)
{
	pool_for_each(struct sweep, s, &h->sweeps) {
		if (h->sweeping || !*s->vg || !host_is_quorate(h) || part_is_on(h, s->dm_uuid))
			continue;
		if (!s->at_ms)
			s->at_ms = now_ms + ((uint64_t)FIRST_MS << s->try_count);
		else if (now_ms >= s->at_ms)
			run(h, s);
	}
}
