/* SPDX-License-Identifier: GPL-2.0-only */
/* host_monitor.c - keeps the monitor running, and runs those of its jobs that need the cluster. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

#define SILENT_TICKS_MAX (60000U / HOST_TICK_MS)
#define REFRESHES_MAX 32U	/* the monitor asks again for further ones */

void monitor_tell(struct host *h, const char *word, int number, const char *dm_uuid)
{
	char line[WORK_ORDER_BYTES];

	(void)snprintf(line, sizeof(line), "%s %d %s", word, number, dm_uuid);
	child_order(&h->monitor, line);
}

static bool is_available(const struct host *h, const struct mirror *m)
{
	return !part_is_on(h, m->dm_uuid) && !op_is_on(h, m->dm_uuid) &&
	       !repair_is_on(h, m->dm_uuid);
}

/* ---- refresh ---- */

static void refresh_ended(struct host *h, const struct op *op, int code, const char *text)
{
	struct mirror *m = host_mirror_find(h, op->dm_uuid);

	(void)text;
	monitor_tell(h, "refresh", code, op->dm_uuid);
	if (!m)
		return;
	m->was_refresh_told = code;
	if (!code)
		m->told_hash = 0;
}

static bool refresh_start(struct host *h, struct mirror *m, bool is_optional)
{
	struct op_ask ask = { .verb = CVW_REFRESH, .vg = m->vg, .lv = m->lv, .dm_uuid = m->dm_uuid,
			      .is_quiet = m->was_refresh_told, .ended = refresh_ended };
	struct cm_errmsg err;

	(void)is_optional;
	if (!is_available(h, m) || op_count_own(h) >= REFRESHES_MAX)
		return false;
	if (!ask.is_quiet)
		lg_info("%s/%s: recovery after a failure needs a suspend and resume here", m->vg,
			m->lv);
	if (!op_start(h, &ask, &err))
		return true;
	lg_warn("%s/%s: %s", m->vg, m->lv, err.text);
	return false;
}

/* ---- unreadable ranges (work_rewrite.c) ---- */

static void on_rewrite_line(void *ctx, char *line)
{
	const char *text = NULL;
	int code = 0;

	(void)ctx;
	if (!strncmp(line, "log ", 4))
		lg_info("%s", line + 4);
	else if (child_line_is_done(line, &code, &text) && code)
		lg_warn("unreadable sectors will be rewritten later: %s", text);
}

static void on_rewrite_end(void *ctx)
{
	struct host *h = ctx;

	monitor_tell(h, "rewrite", 0, h->rewritten);
}

static bool rewrite_start(struct host *h, struct mirror *m, bool is_optional)
{
	int r;

	(void)is_optional;
	if (!is_available(h, m) || child_is_running(&h->rewriter))
		return false;
	memcpy(h->rewritten, m->dm_uuid, sizeof(h->rewritten));
	r = host_worker_start(h, &h->rewriter, "rewrite", m, on_rewrite_line, on_rewrite_end);
	if (r)
		lg_warn("%s/%s: cannot start rewriting unreadable sectors: %s", m->vg, m->lv,
			cm_strerror(r));
	return !r;
}

/* ---- the monitor's lines ---- */

static void job_start(struct host *h, const char *name, bool option, const char *dm_uuid)
{
	static const struct {
		const char *name;
		bool (*start)(struct host *h, struct mirror *m, bool is_optional);
	} jobs[] = { { "refresh", refresh_start }, { "rewrite", rewrite_start },
		     { "repair", repair_start } };
	struct mirror *m = host_mirror_find(h, dm_uuid);

	for (size_t i = 0; i < CM_ARRAY_COUNT(jobs); i++)
		if (!strcmp(name, jobs[i].name) &&
		    !(m && m->is_mine && host_is_quorate(h) && jobs[i].start(h, m, option)))
			monitor_tell(h, name, JOB_DEFERRED, dm_uuid);
}

static void mirror_line(struct host *h, const char *word, bool flag, const char *dm_uuid)
{
	if (!strcmp(word, MONITOR_LINE_RECORD))
		host_mirror_update(h, dm_uuid);
	else
		job_start(h, word, flag, dm_uuid);
}

static void cmirrord_seen(struct host *h, bool is_up)
{
	if (!is_up)
		lg_warn("cmirrord does not answer");
	else if (h->was_cmirrord_up)	/* a new one does not know the legs of its tables */
		host_scan(h);
	h->was_cmirrord_up |= is_up;
}

static void on_line(void *ctx, char *line)
{
	const char *word = strsep(&line, " ");
	struct host *h = ctx;

	h->monitor_silent_ticks = 0;
	if (!line)
		return;
	survey_outdate(h);
	if (!strcmp(word, "alarm") || !strcmp(word, "done"))
		lg_err("%s", line);
	else if (!strcmp(word, "log"))
		lg_warn("%s", line);
	else if (!strcmp(word, "info"))
		lg_info("%s", line);
	else if (!strcmp(word, MONITOR_LINE_CMIRRORD))
		cmirrord_seen(h, *line == '1');
	else if (strlen(line) > 2 && cvw_dm_uuid_is_valid(line + 2))
		mirror_line(h, word, *line == '1', line + 2);
}

static void on_end(void *ctx)
{
	(void)ctx;
	lg_warn("the monitor has exited: restarting it");
}

void monitor_tick(struct host *h)
{
	char provider[64], conf[64];
	const char *const args[] = { "monitor", provider, conf, NULL };

	if (child_is_running(&h->monitor)) {
		if (++h->monitor_silent_ticks < SILENT_TICKS_MAX)
			return;
		lg_err("the monitor has hung for a minute: restarting it");
		(void)kill(h->monitor.pid, SIGKILL);
		child_forget(&h->monitor);
	}
	h->monitor_silent_ticks = 0;
	(void)snprintf(provider, sizeof(provider), "provider=%s", h->provider);
	(void)snprintf(conf, sizeof(conf), "words=%u %u %d", h->no_path_timeout_s,
		       h->repair_delay_s, h->is_repair_delay_set);
	if (child_start(&h->monitor, h->loop, args, on_line, on_end, h))
		lg_warn("cannot start the monitor");
}
