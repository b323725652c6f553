/* SPDX-License-Identifier: GPL-2.0-only */
/* move_watch.c - ends moves whose command has gone, by running pvmove as an administrator would. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/hash.h"
#include "daemons/clvmd/move_kind.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/lvm/lvm_cmd.h"

#define POLL_MS		500
#define TURN_MS		4000U	/* a command in the foreground has the first turn to finish */
#define RETRY_MS	15000U
#define COMMAND_S	300

enum verdict { VERDICT_WAIT, VERDICT_FINISH, VERDICT_ABORT };

static struct watched {
	char dm_uuid[CVW_DM_UUID_BYTES];
	uint64_t extents;	/* tells one move from the next */
	uint64_t pass;		/* that saw it last */
	enum verdict verdict;
	uint64_t due_ms, logged_hash;
} watched[CMQ_LOGS_MAX];
static uint64_t pass = 1;

static bool is_moving(const struct record *record)
{
	return record->move != RECORD_MOVE_NONE &&
	       (record->phase == RECORD_ACTIVE || record->phase == RECORD_CHANGING);
}

static void record_note(void *is_needed, const struct record *record)
{
	*(bool *)is_needed |= is_moving(record);
}

bool move_watch_is_needed(void)
{
	bool is_needed = false;

	record_each(record_note, &is_needed);
	return is_needed;
}

static struct watched *watched_get(const struct record *record)
{
	struct watched *unused = NULL;

	for (struct watched *at = watched; at < watched + CMQ_LOGS_MAX; at++) {
		if (at->pass + 1 < pass)
			unused = at;
		else if (at->extents == record->extents && !strcmp(at->dm_uuid, record->dm_uuid))
			return at;
	}
	if (unused) {
		*unused = (struct watched){ .extents = record->extents };
		memcpy(unused->dm_uuid, record->dm_uuid, sizeof(unused->dm_uuid));
	}
	return unused;
}

/* While a real leg is away too, the nodes may see different PVs, so the metadata is left alone. */
static enum verdict running_judge(const struct record *record, const struct cmq_status *status)
{
	const struct cml_legs_status *legs;
	struct legs_report report;
	struct cm_errmsg ignored;
	uint32_t down;

	if (legs_ctl_status(CMIRRORD_SOCKET, record->log_uuid, &report, &ignored))
		return VERDICT_WAIT;
	legs = &report.status;
	down = leg_set_all(&legs->set) & ~legs->states.live;
	if (down)
		return down == leg_set_temporary(&legs->set) && !legs->states.offline ?
			       VERDICT_ABORT : VERDICT_WAIT;
	if (!legs->set.count && status->has_failed_leg)
		return VERDICT_ABORT;
	return status->region_count && status->in_sync_count == status->region_count ?
		       VERDICT_FINISH : VERDICT_WAIT;
}

static void pvmove_run(const struct record *record, struct watched *move)
{
	bool aborts = move->verdict == VERDICT_ABORT;
	char name[2 * CVW_NAME_BYTES + 16], *out = NULL;
	char *const argv[] = { (char *)"pvmove", (char *)(aborts ? "--abort" : "--background"),
			       name, NULL };
	struct cm_errmsg err;
	uint64_t hash;
	int r;

	(void)snprintf(name, sizeof(name), "--name=%s/%s", record->vg, record->lv);
	r = lvm_cmd_run_at(CMLVM_PATH, argv, COMMAND_S, &out, &err);
	if (!r)
		cm_err_set(&err, "%s", out ? out : "");
	hash = cm_hash64(move->verdict, err.text, strlen(err.text));
	if (hash != move->logged_hash)
		work_say("log the move of %s/%s %s %s. %s", record->vg, record->lv,
			 r ? "cannot yet be" : "was", aborts ? "aborted" : "finished", err.text);
	move->logged_hash = hash;
	move->due_ms = cm_clock_ms() + RETRY_MS;
	free(out);
}

static void move_check(void *is_needed, const struct record *record)
{
	struct watched *move = is_moving(record) ? watched_get(record) : NULL;
	enum verdict verdict = VERDICT_ABORT;
	struct cm_errmsg ignored;
	struct cmq_status status;

	if (!move)
		return;
	move->pass = pass;
	*(bool *)is_needed = true;
	if (record->phase == RECORD_CHANGING || cmq_status(record->log_uuid, &status, &ignored) ||
	    !status.is_quorate)
		return;
	/* A refresh hides the failure of a leg again, so that verdict stays. */
	if (record->move == RECORD_MOVE_COPYING && move->verdict != VERDICT_ABORT)
		verdict = running_judge(record, &status);
	if (verdict != move->verdict) {
		uint64_t turn = verdict == VERDICT_FINISH || record->move == RECORD_MOVE_ABORTED;

		for (uint32_t i = 0; i < status.log_member_count; i++)
			turn += status.log_member[i] < status.nodeid;
		move->verdict = verdict;
		move->due_ms = cm_clock_ms() + turn * TURN_MS;
	}
	if (verdict != VERDICT_WAIT && cm_clock_ms() >= move->due_ms)
		pvmove_run(record, move);
}

static int watch(struct work *w, struct cm_errmsg *err)
{
	struct pollfd clvmd = { .fd = STDIN_FILENO, .events = POLLIN };
	bool is_needed;

	(void)w;
	(void)err;
	do {
		pass++;
		is_needed = false;
		record_each(move_check, &is_needed);
	} while (is_needed && poll(&clvmd, 1, POLL_MS) <= 0);
	return 0;
}

const struct work_ops work_move_watch_ops = { .verb = "move-watch", .prepare = watch };
