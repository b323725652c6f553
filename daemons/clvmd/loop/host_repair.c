/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_repair.c - the repair of a leg or log that stays lost, when the monitor asks for it
 * (rules_repair.c). Its first job takes the cluster's lock for repairs of this mirror, and its next
 * one runs `lvconvert --repair --use-policies`.
 *
 * So there is one repair, whoever has lost the part: who gets the lock later has nothing refused
 * any more. One at a time on each node, for all need the VG's lock. What may be taken out is for
 * the change itself to decide (host_change.c, work_commit.c).
 */
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "daemons/clvmd/loop/host.h"
#include "lib/daemon/lg.h"

#define QUIET_MS	10000u	/* without a refusal, and none to come: it is not lost any more */
#define LOCK_MS		60000u	/* then others may have their turn */
/* Likewise when it is ours: a dying disk may take as long as a refresh may last to refuse again. */
#define MINE_MS		(LOCK_MS + HOST_TIMEOUT_S * 1000u)
#define RUN_MS		900000u	/* the worker has time-outs, but some waits nothing ends */

static void repair_end(struct host *h)
{
	struct repair *repair = &h->repair;
	char name[HOST_LOCK_BYTES];

	lock_name(HOST_LOCK_REPAIR, repair->dm_uuid, name);
	lock_drop(h, name);
	if (repair->state != REPAIR_MINE)
		monitor_tell(h, "repair", 0, repair->dm_uuid);
	repair->state = REPAIR_NONE;
}

static bool lock_wanted(struct host *h, const struct mirror *m)
{
	struct repair *repair = &h->repair;
	char name[HOST_LOCK_BYTES];

	memcpy(repair->vg, m->vg, sizeof(repair->vg));
	memcpy(repair->lv, m->lv, sizeof(repair->lv));
	memcpy(repair->dm_uuid, m->dm_uuid, sizeof(repair->dm_uuid));
	lock_name(HOST_LOCK_REPAIR, repair->dm_uuid, name);
	if (lock_ask(h, name))
		return false;
	repair->state = REPAIR_ASKED;
	repair->deadline_ms = loop_now_ms(h->loop) + LOCK_MS;
	return true;
}

bool repair_owned(struct host *h, const char *name, int result)
{
	char mine[HOST_LOCK_BYTES];

	if (h->repair.state != REPAIR_ASKED)
		return false;
	lock_name(HOST_LOCK_REPAIR, h->repair.dm_uuid, mine);
	if (strcmp(name, mine))
		return false;
	if (result) {
		repair_end(h);
		return true;
	}
	h->repair.state = REPAIR_MINE;
	h->repair.wanted_ms = loop_now_ms(h->loop);
	h->repair.deadline_ms = h->repair.wanted_ms + MINE_MS;
	monitor_tell(h, "repair", JOB_DEFERRED, h->repair.dm_uuid);
	return true;
}

/* ---- the worker ---- */

static void on_result(struct host *h, int code, const char *text)
{
	const struct repair *repair = &h->repair;
	struct mirror *m = host_mirror_find(h, repair->dm_uuid);
	uint64_t hash = code ? cm_hash64(1, text, strlen(text)) : 0;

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

bool repair_start(struct host *h, struct mirror *m, bool is_optional)
{
	if (h->repair.state == REPAIR_NONE)
		return lock_wanted(h, m);
	if (h->repair.state != REPAIR_MINE || strcmp(h->repair.dm_uuid, m->dm_uuid))
		return false;
	if (!m->told_hash && (!is_optional || h->is_repair_delay_set))
		lg_warn("%s/%s: a leg or the log has been missing for %u s: repairing it",
			m->vg, m->lv,
			h->repair_delay_s);
	h->repair.state = REPAIR_RUNNING;
	h->repair.deadline_ms = loop_now_ms(h->loop) + RUN_MS;
	if (host_worker_start(h, &h->repair.child, "repair", m, on_line, on_end))
		repair_end(h);
	return true;
}

bool repair_is_on(const struct host *h, const char *dm_uuid)
{
	return h->repair.state == REPAIR_RUNNING && !strcmp(h->repair.dm_uuid, dm_uuid);
}

void repair_tick(struct host *h, uint64_t now_ms)
{
	struct repair *repair = &h->repair;
	const struct mirror *m = host_mirror_find(h, repair->dm_uuid);
	bool is_over;

	if (m && (m->is_parked || op_is_on(h, m->dm_uuid)))
		repair->wanted_ms = now_ms;
	/* Somebody else has repaired it, or it is back, or not active here any more. */
	is_over = !m || (repair->state == REPAIR_MINE && now_ms > repair->wanted_ms + QUIET_MS);
	if (repair->state == REPAIR_NONE ||
	    (now_ms < repair->deadline_ms && (repair->state == REPAIR_RUNNING || !is_over)))
		return;
	if (repair->state == REPAIR_RUNNING) {
		lg_warn("%s/%s: the repair timed out", repair->vg, repair->lv);
		child_forget(&repair->child);
	}
	repair_end(h);
}
