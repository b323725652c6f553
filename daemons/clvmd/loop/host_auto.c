/* SPDX-License-Identifier: GPL-2.0-only */
/* host_auto.c - activation of what the others have. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

#define FIRST_TRY_MS 2000u /* the operation that made it active may still be on its way to us */
#define RETRY_MS	5000u
#define SLOW_RETRY_MS	20000u
#define OWN_OPS_MAX	4u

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
	const struct op *op = op_find(h, op_id);
	const struct mirror *m;

	if (!op || op->conn)
		return false;
	m = host_mirror_find((struct host *)(uintptr_t)h, dm_uuid);
	return !m || !others_want(m) || stays_down(m);
}

static void auto_op_ended(struct host *h, const struct op *op, int code, const char *text)
{
	struct mirror *m = host_mirror_find(h, op->dm_uuid);

	if (!m)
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
			      .dm_uuid = m->dm_uuid, .ended = auto_op_ended };
	struct cm_errmsg err;

	m->retry_at_ms = 0;
	if (m->is_mine || !others_want(m) || stays_down(m))
		return;
	/* A node that joins may want hundreds: they would only wait for each other. */
	if (op_count_own(h) >= OWN_OPS_MAX) {
		m->retry_at_ms = now_ms + HOST_TICK_MS;
		return;
	}
	m->retry_at_ms = now_ms + RETRY_MS;
	if (part_is_on(h, m->dm_uuid) || op_is_on(h, m->dm_uuid) || !host_is_quorate(h))
		return;
	if (op_start(h, &ask, &err))
		lg_warn("%s/%s is not activated here now: %s", m->vg, m->lv, err.text);
}

void auto_tick(struct host *h, uint64_t now_ms)
{
	for (uint32_t i = 0; i < HOST_MIRRORS_MAX; i++) {
		struct mirror *m = &h->mirror[i];

		if (*m->dm_uuid && m->retry_at_ms && m->retry_at_ms <= now_ms)
			try_now(h, m, now_ms);
	}
}
