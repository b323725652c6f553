/* SPDX-License-Identifier: GPL-2.0-only */
/* host_auto.c - activation of what the others have, resumes that cmirrord asks for, and the watcher
 * that hears it. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/host.h"
#include "daemons/clvmd/log_format.h"
#include "daemons/clvmd/work.h"
#include "lib/daemon/lg.h"

#define FIRST_TRY_MS 2000u /* the operation that made it active may still be on its way to us */
#define RETRY_MS	5000u
#define SLOW_RETRY_MS	20000u
#define OWN_OPS_MAX	4u
#define WATCH_RETRY_MS	2000u
#define REFRESH_WAIT_MS	2000u /* between refreshes of one mirror that did not help; doubles */
#define REFRESH_WAIT_MAX_MS 30000u
#define REWRITE_WAIT_MS	10000u
#define REWRITE_WAIT_MAX_MS 120000u
#define HEAL_WAIT_MS	10000u
#define HEAL_WAIT_MAX_MS 600000u
#define REFRESH_QUIET_MS 10000u /* without a wish for one: the last one has helped */

/* ---- activation of what the others have ---- */

static bool others_want(const struct mirror *m)
{
	for (uint32_t i = 0; i < m->node_count; i++)
		if (m->node[i].is_all)
			return true;
	return false;
}

static bool stays_down(const struct mirror *m)
{
	struct record rec;

	if (m->is_declined || record_read(m->dm_uuid, &rec))
		return m->is_declined;
	return rec.phase == RECORD_DOWN || (rec.phase == RECORD_UNLOCKING && !rec.is_all);
}

void auto_wish(struct host *h, struct mirror *m)
{
	if (!m->is_mine && !m->retry_at_ms && others_want(m) && !stays_down(m)) {
		m->retry_at_ms = loop_now_ms(h->loop) + FIRST_TRY_MS;
		m->was_retry_told = false;
	}
}

bool auto_is_over(const struct host *h, uint64_t op_id, const char *dm_uuid)
{
	for (uint32_t i = 0; i < HOST_OPS_MAX; i++) {
		const struct op *op = &h->op[i];
		const struct mirror *m;

		if (op->state == OP_FREE || op->id != op_id || op->conn)
			continue;
		m = host_mirror_find((struct host *)(uintptr_t)h, dm_uuid);
		return !m || !others_want(m) || stays_down(m);
	}
	return false;
}

/* A node that joins may want hundreds: a few at a time, or they only wait for each other. */
static bool enough_going(const struct host *h)
{
	unsigned int count = 0;

	for (uint32_t i = 0; i < HOST_OPS_MAX; i++)
		count += h->op[i].state != OP_FREE && !h->op[i].conn;
	return count >= OWN_OPS_MAX;
}

/* A refresh that was refused has changed nothing: it may be asked for as often as we look. */
static void refresh_ended(struct host *h, struct mirror *m, int code)
{
	m->was_refresh_told = code;
	if (!code) {
		/* From its end: one that is refused again takes 30 s. */
		m->refresh.next_ms = loop_now_ms(h->loop) + m->refresh.wait_ms;
		m->lost_seen_ms = m->told_hash = 0;
		return;
	}
	m->refresh.wait_ms = m->heal.wait_ms = 0;
	m->refresh.next_ms = m->heal.next_ms = loop_now_ms(h->loop) + REFRESH_WAIT_MS;
	/* A part that says nothing for as long as a refresh may last can be lost as well: a repair
	 * looks on all nodes first. */
	if (code == WORK_E_LOST || code == -ETIMEDOUT)
		repair_lost(h, m);
}

static void auto_op_ended(struct host *h, const struct op *op, int code, const char *text)
{
	struct mirror *m = host_mirror_find(h, op->dm_uuid);

	if (!m)
		return;
	if (op->verb == CVW_REFRESH)
		refresh_ended(h, m, code);
	if (op->verb != CVW_ACTIVATE || !(op->flags & CVW_F_AUTO))
		return;
	if (!code) {
		m->retry_at_ms = 0;
		return;
	}
	/* Locking that is not started yet is cheap to ask for, and usual; anything else is not. */
	if (code != WORK_E_NOT_YET)
		m->retry_at_ms = loop_now_ms(h->loop) + SLOW_RETRY_MS;
	if (!m->was_retry_told) {
		lg_warn("%s/%s is active on other nodes, but not here yet: %s", m->vg, m->lv, text);
		m->was_retry_told = true;
	}
}

static void try_now(struct host *h, struct mirror *m, uint64_t now_ms)
{
	struct op_ask ask = { .verb = CVW_ACTIVATE, .flags = CVW_F_AUTO, .vg = m->vg, .lv = m->lv,
			      .dm_uuid = m->dm_uuid, .hooks.ended = auto_op_ended };
	struct cm_errmsg err;

	m->retry_at_ms = 0;
	if (m->is_mine || !others_want(m) || stays_down(m))
		return;
	if (enough_going(h)) {
		m->retry_at_ms = now_ms + HOST_TICK_MS;
		return;
	}
	m->retry_at_ms = now_ms + RETRY_MS;
	if (part_is_on(h, m->dm_uuid) || op_is_on(h, m->dm_uuid) || !host_is_quorate(h))
		return;
	if (op_start(h, &ask, &err))
		lg_warn("%s/%s is not activated here now: %s", m->vg, m->lv, err.text);
}

/* ---- refreshes ---- */

/*
 * A refresh that is wanted again at once has not helped, or made it worse: a disk that reads well
 * and fails writes fails the new table, too. Then it is tried ever more rarely; the first one, and
 * one that comes some time after the last, at once.
 */
static bool may_try(struct host_pace *pace, uint32_t first_ms, uint32_t max_ms, uint32_t quiet_ms,
		    uint64_t now_ms)
{
	if (now_ms < pace->next_ms)
		return false;
	if (now_ms > pace->next_ms + quiet_ms)
		pace->wait_ms = 0;
	pace->wait_ms = pace->wait_ms ? pace->wait_ms * 2 : first_ms;
	if (pace->wait_ms > max_ms)
		pace->wait_ms = max_ms;
	pace->next_ms = now_ms + pace->wait_ms;
	return true;
}

static bool may_refresh(struct mirror *m, uint64_t now_ms)
{
	return may_try(&m->refresh, REFRESH_WAIT_MS, REFRESH_WAIT_MAX_MS, REFRESH_QUIET_MS, now_ms);
}

/*
 * A sector that cannot be read fails each time it is, and the other legs serve. One new table is
 * worth it: the error may have been the path's. But not one for each read.
 */
static bool may_heal(struct mirror *m, uint64_t now_ms)
{
	return may_try(&m->heal, HEAL_WAIT_MS, HEAL_WAIT_MAX_MS, m->heal.wait_ms, now_ms);
}

static void refresh_wanted(struct host *h, const char *log_uuid, bool is_urgent)
{
	struct op_ask ask = { .verb = CVW_REFRESH, .hooks.ended = auto_op_ended };
	struct cm_errmsg err;

	for (uint32_t i = 0; i < HOST_MIRRORS_MAX; i++) {
		struct mirror *m = &h->mirror[i];

		if (!m->is_mine || strcmp(m->log_uuid, log_uuid))
			continue;
		if (!host_is_quorate(h) || part_is_on(h, m->dm_uuid) || op_is_on(h, m->dm_uuid) ||
		    repair_is_on(h, m->dm_uuid) ||
		    (!is_urgent && !may_heal(m, loop_now_ms(h->loop))) ||
		    !may_refresh(m, loop_now_ms(h->loop)))
			return;
		ask.vg = m->vg;
		ask.lv = m->lv;
		ask.dm_uuid = m->dm_uuid;
		ask.is_quiet = m->was_refresh_told;
		if (!ask.is_quiet)
			lg_info("%s/%s: recovery after a failure needs a suspend and resume here",
				m->vg, m->lv);
		m->refresh_begun_ms = loop_now_ms(h->loop);
		if (op_start(h, &ask, &err))
			lg_warn("%s/%s: %s", m->vg, m->lv, err.text);
		return;
	}
}

/* ---- unreadable ranges (work_rewrite.c) ---- */

static void on_rewrite_line(void *ctx, char *line)
{
	int code, at = 0;

	(void)ctx;
	if (!strncmp(line, "log ", 4))
		lg_info("%s", line + 4);
	else if (sscanf(line, "done %d %n", &code, &at) == 1 && code)
		lg_warn("unreadable sectors will be rewritten later: %s", line + at);
}

static void on_rewrite_end(void *ctx)
{
	(void)ctx;	/* the watcher reports what is left */
}

static void rewrite_wanted(struct host *h, const char *dm_uuid)
{
	char vg[CVW_NAME_BYTES + 4], lv[CVW_NAME_BYTES + 4], uuid[CVW_DM_UUID_BYTES + 8];
	const char *const args[] = { "rewrite", vg, lv, uuid, NULL };
	struct mirror *m = host_mirror_find(h, dm_uuid);

	if (!m || !m->is_mine || !host_is_quorate(h) || child_is_running(&h->rewriter) ||
	    part_is_on(h, dm_uuid) || op_is_on(h, dm_uuid) || repair_is_on(h, dm_uuid) ||
	    !may_try(&m->rewrite, REWRITE_WAIT_MS, REWRITE_WAIT_MAX_MS, m->rewrite.wait_ms,
		     loop_now_ms(h->loop)))
		return;
	(void)snprintf(vg, sizeof(vg), "vg=%s", m->vg);
	(void)snprintf(lv, sizeof(lv), "lv=%s", m->lv);
	(void)snprintf(uuid, sizeof(uuid), "dm_uuid=%s", m->dm_uuid);
	if (child_start(&h->rewriter, h->loop, args, on_rewrite_line, on_rewrite_end, h))
		lg_warn("%s/%s: cannot start the rewrite of unreadable sectors", m->vg, m->lv);
}

/* ---- the watcher ---- */

static void on_watch_line(void *ctx, char *line)
{
	struct host *h = ctx;

	if (!strncmp(line, "refresh ", 8)) {
		refresh_wanted(h, line + 8, true);
	} else if (!strncmp(line, "error ", 6)) {
		refresh_wanted(h, line + 6, false);
	} else if (!strncmp(line, "rewrite ", 8)) {
		rewrite_wanted(h, line + 8);
	} else if (!strncmp(line, WORK_LINE_FORMAT, strlen(WORK_LINE_FORMAT))) {
		format_offer_set(h, line + strlen(WORK_LINE_FORMAT));
	} else if (!strncmp(line, "level ", 6)) {
		repair_level(h, line + 8, line[6] == '1');
	} else if (!strcmp(line, "cmirrord up")) {
		/* A new cmirrord does not know the legs of tables it was handed again. */
		if (h->was_cmirrord_up)
			host_scan(h);
		h->was_cmirrord_up = true;
	} else if (!strcmp(line, "cmirrord down")) {
		lg_warn("cmirrord does not answer");
	}
}

static void on_watch_end(void *ctx)
{
	struct host *h = ctx;

	h->watch_at_ms = loop_now_ms(h->loop) + WATCH_RETRY_MS;
}

void auto_watch_start(struct host *h)
{
	char provider[64];
	const char *const args[] = { "watch", provider, NULL };

	(void)snprintf(provider, sizeof(provider), "provider=%s", h->provider);
	h->watch_at_ms = LOOP_NEVER;
	if (child_start(&h->watch, h->loop, args, on_watch_line, on_watch_end, h))
		on_watch_end(h);
}

void auto_tick(struct host *h, uint64_t now_ms)
{
	if (h->watch_at_ms <= now_ms)
		auto_watch_start(h);
	if (h->is_rescan_due && h->rescan_at_ms <= now_ms && h->has_view && h->view.usable &&
	    !child_is_running(&h->scan)) {
		h->is_rescan_due = false;
		h->rescan_at_ms = now_ms + RETRY_MS;
		host_scan(h);
	}
	for (uint32_t i = 0; i < HOST_MIRRORS_MAX; i++) {
		struct mirror *m = &h->mirror[i];

		if (*m->dm_uuid && m->retry_at_ms && m->retry_at_ms <= now_ms)
			try_now(h, m, now_ms);
	}
}
