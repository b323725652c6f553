/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_repair.c - a leg or log that stays lost is repaired without being asked, as the policies of
 * lvm.conf say: until then all who write the mirror wait.
 *
 *	0		a refresh is refused here: the part does not answer. Again every 2 s
 *	repair_delay	the cluster's lock for repairs of this mirror is asked for
 *	granted		at the next refusal, so it is lost yet: `lvconvert --repair --use-policies`
 *
 * A mirror that a change has left suspended for want of a disk has no refreshes: there it is the
 * scan that says so, every 5 s.
 *
 * With log format 2 a failed leg holds no writes. Its state takes the place of the refusals, and
 * the worker repairs only if the administrator has configured that.
 *
 * So there is one repair, whoever has lost the part: who gets the lock later has nothing refused
 * any more. One at a time on each node, for all need the VG's lock. What may be taken out is for
 * the change itself to decide (host_change.c, work_commit.c).
 */
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "daemons/clvmd/host.h"
#include "lib/daemon/lg.h"

#define QUIET_MS	10000u	/* without a refusal, and none to come: it is not lost any more */
#define RETRY_MS	60000u
#define LOCK_MS		60000u	/* then others may have their turn */
/* Likewise when it is ours: a dying disk may take as long as a refresh may last to refuse again. */
#define MINE_MS		(LOCK_MS + HOST_TIMEOUT_S * 1000u)
#define RUN_MS		900000u	/* the worker has time-outs, but some waits nothing ends */
#define WHOLE_LOOKS	2u	/* one may have been under way when the mirror was changed */

static void repair_end(struct host *h)
{
	struct repair *repair = &h->repair;
	struct mirror *m = host_mirror_find(h, repair->dm_uuid);
	char name[HOST_LOCK_BYTES];

	lock_name(HOST_LOCK_REPAIR, repair->dm_uuid, name);
	lock_drop(h, name);
	repair->state = REPAIR_NONE;
	if (m && repair->is_degraded)
		m->degraded_at_ms = loop_now_ms(h->loop) + RETRY_MS;
	else if (m)
		m->repair_at_ms = loop_now_ms(h->loop) + RETRY_MS;
}

static void lock_wanted(struct host *h, const struct mirror *m)
{
	struct repair *repair = &h->repair;
	char name[HOST_LOCK_BYTES];

	memcpy(repair->vg, m->vg, sizeof(repair->vg));
	memcpy(repair->lv, m->lv, sizeof(repair->lv));
	memcpy(repair->dm_uuid, m->dm_uuid, sizeof(repair->dm_uuid));
	lock_name(HOST_LOCK_REPAIR, repair->dm_uuid, name);
	if (lock_ask(h, name))
		return;
	repair->state = REPAIR_ASKED;
	repair->deadline_ms = loop_now_ms(h->loop) + LOCK_MS;
}

bool repair_owned(struct host *h, const char *name, int result)
{
	char mine[HOST_LOCK_BYTES];

	if (h->repair.state != REPAIR_ASKED)
		return false;
	lock_name(HOST_LOCK_REPAIR, h->repair.dm_uuid, mine);
	if (strcmp(name, mine))
		return false;
	h->repair.state = REPAIR_MINE;
	h->repair.deadline_ms = loop_now_ms(h->loop) + MINE_MS;
	if (result)
		repair_end(h);
	return true;
}

/* ---- the worker ---- */

static void on_result(struct host *h, int code, const char *text)
{
	const struct repair *repair = &h->repair;
	struct mirror *m = host_mirror_find(h, repair->dm_uuid);
	uint64_t hash = code ? cm_hash64(1, text, strlen(text)) : 0;

	if (code == -ECANCELED)	/* the policy is to wait for the leg */
		return;
	if (!code)
		lg_info("repair %s/%s: done%s%s", repair->vg, repair->lv, *text ? ": " : "", text);
	else if (!m || m->told_hash != hash)	/* the same every minute: once */
		lg_warn("%s/%s is not repaired: %s", repair->vg, repair->lv, text);
	if (m)
		m->told_hash = hash;
	host_mirror_note(h, repair->dm_uuid, "%s%s%s", code ? "not repaired" : "repaired",
			 *text ? ": " : "", text);
}

static void on_line(void *ctx, char *line)
{
	struct host *h = ctx;
	int code, at = 0;

	if (!strncmp(line, "log ", 4))
		lg_info("repair %s/%s: %s", h->repair.vg, h->repair.lv, line + 4);
	else if (sscanf(line, "done %d %n", &code, &at) == 1)
		on_result(h, code, line + at);
}

static void on_end(void *ctx)
{
	repair_end(ctx);
}

static void run(struct host *h, const struct mirror *m, bool is_optional)
{
	char vg[CVW_NAME_BYTES + 4], lv[CVW_NAME_BYTES + 4], uuid[CVW_DM_UUID_BYTES + 8];
	const char *const args[] = { "repair", vg, lv, uuid,
				     is_optional ? "optional=1" : "optional=0", NULL };

	(void)snprintf(vg, sizeof(vg), "vg=%s", m->vg);
	(void)snprintf(lv, sizeof(lv), "lv=%s", m->lv);
	(void)snprintf(uuid, sizeof(uuid), "dm_uuid=%s", m->dm_uuid);
	if (!m->told_hash && !is_optional)
		lg_warn("%s/%s: a leg or the log has been missing for %u s: repairing it",
			m->vg, m->lv,
			h->repair_delay_s);
	h->repair.state = REPAIR_RUNNING;
	h->repair.deadline_ms = loop_now_ms(h->loop) + RUN_MS;
	if (child_start(&h->repair.child, h->loop, args, on_line, on_end, h))
		repair_end(h);
}

/* ---- when ---- */

static void repair_due(struct host *h, const struct mirror *m, bool is_degraded)
{
	struct repair *repair = &h->repair;

	if (!h->repair_delay_s || !host_is_quorate(h))
		return;
	if (repair->state == REPAIR_NONE) {
		repair->is_degraded = is_degraded;
		lock_wanted(h, m);
	} else if (repair->state == REPAIR_MINE && !strcmp(repair->dm_uuid, m->dm_uuid)) {
		repair->is_degraded = is_degraded;
		run(h, m, is_degraded && !h->is_repair_delay_set);
	}
}

void repair_degraded(struct host *h, struct mirror *m, uint32_t failed)
{
	uint64_t now_ms = loop_now_ms(h->loop);

	if ((failed & ~m->repair_legs) || now_ms > m->degraded_seen_ms + QUIET_MS)
		m->degraded_at_ms = now_ms + h->repair_delay_s * 1000ull;
	m->repair_legs = failed;
	m->degraded_seen_ms = now_ms;
	if (failed && now_ms >= m->degraded_at_ms)
		repair_due(h, m, true);
}

void repair_lost(struct host *h, struct mirror *m)
{
	uint64_t now_ms = loop_now_ms(h->loop), at_ms = now_ms + h->repair_delay_s * 1000ull;

	/* A dying disk may take a minute to refuse: what counts is the time between questions. */
	if ((!m->lost_seen_ms || m->refresh_begun_ms > m->lost_seen_ms + QUIET_MS) &&
	    at_ms > m->repair_at_ms)
		m->repair_at_ms = at_ms;
	m->lost_seen_ms = now_ms;
	if (now_ms >= m->repair_at_ms)
		repair_due(h, m, false);
}

void repair_stuck(struct host *h, const char *dm_uuid)
{
	struct mirror *m = host_mirror_find(h, dm_uuid);

	if (!m)
		return;
	if (loop_now_ms(h->loop) > m->lost_seen_ms + QUIET_MS)
		m->lost_seen_ms = 0;	/* repair_delay counts from now */
	repair_lost(h, m);
}

bool repair_is_on(const struct host *h, const char *dm_uuid)
{
	return h->repair.state == REPAIR_RUNNING && !strcmp(h->repair.dm_uuid, dm_uuid);
}

void repair_tick(struct host *h, uint64_t now_ms)
{
	struct repair *repair = &h->repair;
	const struct mirror *m = host_mirror_find(h, repair->dm_uuid);
	/* Somebody else has repaired it, or it is back, or not active here any more. */
	bool is_over = !m || (now_ms > m->lost_seen_ms + QUIET_MS && !m->is_parked &&
			      now_ms > m->degraded_seen_ms + QUIET_MS && !op_is_on(h, m->dm_uuid));

	if (repair->state == REPAIR_NONE ||
	    (now_ms < repair->deadline_ms && (repair->state == REPAIR_RUNNING || !is_over)))
		return;
	if (repair->state == REPAIR_RUNNING) {
		lg_warn("%s/%s: the repair timed out", repair->vg, repair->lv);
		child_forget(&repair->child);
	}
	repair_end(h);
}

/* ---- was all in sync? ---- */

void repair_level(struct host *h, const char *log_uuid, bool is_synced)
{
	for (uint32_t i = 0; i < HOST_MIRRORS_MAX; i++) {
		struct mirror *m = &h->mirror[i];

		if (m->is_mine && !strcmp(m->log_uuid, log_uuid))
			m->synced_looks = is_synced ? m->synced_looks + 1 : 0;
	}
}

/* Who has left may have written to the first leg alone, and nobody else knows. */
void repair_view(struct host *h)
{
	for (uint32_t i = 0; i < HOST_MIRRORS_MAX; i++) {
		struct mirror *m = &h->mirror[i];

		for (uint32_t n = 0; *m->dm_uuid && n < m->node_count; n++)
			if (!host_in_view(h, m->node[n].nodeid))
				m->synced_looks = 0;
	}
}

void repair_forget_level(struct host *h, const char *dm_uuid)
{
	struct mirror *m = host_mirror_find(h, dm_uuid);

	if (!m)
		return;
	m->synced_looks = 0;
	m->is_running = false;
}

bool repair_was_whole(struct host *h, const char *dm_uuid)
{
	const struct mirror *m = host_mirror_find(h, dm_uuid);

	return m && m->synced_looks >= WHOLE_LOOKS;
}
