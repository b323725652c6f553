/* SPDX-License-Identifier: GPL-2.0-only */
/* move_commit.c - the leader's rules for a move. The other nodes only reload a mirror. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/kinds/move_kind.h"
#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/transaction/commit_steps.h"
#include "daemons/clvmd/transaction/work_limits.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "lib/activate/local_store.h"
#include "lib/activate/log_init.h"
#include "lib/activate/move_io.h"
#include "lib/activate/write_filter.h"
#include "lib/edit/move_edit.h"
#include "lib/metadata/move.h"
#include "lib/mirror/leg_view.h"

struct move_step {
	const char *action;
	int (*check)(struct work *w, struct cm_errmsg *err);
	/* NULL: the check has chosen an LVM command. */
	int (*edit)(const char *text, const char *vg, const char *lv, char **out,
		    struct cm_errmsg *err);
	/* Just before the commit; optional. */
	int (*suspended)(const struct work *w, struct cm_errmsg *err);
};

static const struct move_step *step;	/* NULL for an ordinary change */
static struct mir *next;		/* by the edit */

static int refuse(const struct work *w, int code, const char *reason, struct cm_errmsg *err)
{
	cm_err_set(err, "%s/%s %s", w->vg, w->lv, reason);
	return code;
}

static int legs_check(const struct mir *mir, struct cm_errmsg *err)
{
	struct leg_view view;

	leg_view_read(mir, &view);
	return leg_change_check(mir, &view, &(struct leg_change){ .needs_all = true }, err);
}

/* ---- start ---- */

static int start_check(struct work *w, struct cm_errmsg *err)
{
	int r = mirror_commit_ops.check(w, err);

	if (r)
		return r;
	/* That map would take each readahead that dm-mirror rejects for a failure of the store. */
	if (dmdev_is_type(device_layer(w->dm_uuid, LOCAL_STORE_QUEUE_LAYER).uuid, "multipath"))
		return refuse(w, -ENOTSUP, "runs without the kernel module: deactivate its origin "
			      "to move it", err);
	return legs_check(w->mir, err);
}

/* The log comes before the metadata, so a crash in between only costs a resync. */
static int start_suspended(const struct work *w, struct cm_errmsg *err)
{
	bool was_in_sync;
	struct bits oos;
	int r;

	if (!w->mir->has_log)
		return 0;
	r = legs_check(w->mir, err);
	if (!r)
		r = log_look(w->mir, LOG_COPIES_ALL, &oos, err);
	if (r)
		return r;
	was_in_sync = !w->has_doubt && !bits_weight(&oos);
	move_regions(next, &oos);
	r = log_tell(w->mir, LOG_COPIES_ALL, &oos, LOG_ERASE_NOTHING, err);
	bits_free(&oos);
	return r || !was_in_sync ? r : log_set_legs_equal(w->mir, err);
}

/* ---- finish ---- */

static int finish_check(struct work *w, struct cm_errmsg *err)
{
	int r;

	if (move_state_of(w->mir) != RECORD_MOVE_COPYING)
		return refuse(w, -EALREADY, "is not being moved", err);
	w->change.wants_sync = true;
	r = mirror_commit_ops.check(w, err);
	return r ? r : legs_check(w->mir, err);
}

/* A log that is not exported, because of an unmerged node or a joining leg, has nothing in sync. */
static int finish_suspended(const struct work *w, struct cm_errmsg *err)
{
	bool is_complete = !w->has_doubt;
	struct bits oos;
	int r = legs_check(w->mir, err);

	if (!r && w->mir->has_log)
		r = log_look(w->mir, LOG_COPIES_ALL, &oos, err);
	if (r)
		return r;
	if (w->mir->has_log) {
		is_complete &= !bits_weight(&oos);
		bits_free(&oos);
	}
	if (!is_complete)
		return refuse(w, -EAGAIN, "is no longer in sync, so the move continues", err);
	return move_complete_destination(w->mir, err);
}

/* ---- abort ---- */

static int abort_check(struct work *w, struct cm_errmsg *err)
{
	static char words[3 * CVW_NAME_BYTES];

	if (!w->mir->move || !w->mir->move->destination_lv)
		return refuse(w, -EALREADY, "is not being moved", err);
	(void)snprintf(words, sizeof(words), "lvremove\t%s/%s", w->vg,
		       w->mir->move->destination_lv);
	w->words = words;
	return mirror_commit_ops.check(w, err);
}

static int unwrap_check(struct work *w, struct cm_errmsg *err)
{
	if (move_state_of(w->mir) != RECORD_MOVE_ABORTED)
		return refuse(w, -EALREADY, "has no aborted move", err);
	return mirror_commit_ops.check(w, err);
}

static const struct move_step steps[] = {
	{ "start", start_check, move_edit_start, start_suspended },
	{ "finish", finish_check, move_edit_finish, finish_suspended },
	{ "abort", abort_check, NULL, NULL },
	{ "unwrap", unwrap_check, move_edit_finish, NULL },
};

/* ---- the operations ---- */

/* Properties, extensions, empty changes, and repairs that keep a real leg. */
static bool may_change(const struct work *w)
{
	if (w->change.is_repair)
		return mir_real_leg_count(w->mir) > 1 && !*w->change.make &&
		       !w->change.wants_log_copies;
	return w->change.op == CHANGE_PROPERTIES || w->change.op == CHANGE_EXTEND ||
	       lv_change_keeps_metadata(&w->change);
}

int move_check_change(const struct work *w, struct cm_errmsg *err)
{
	if (move_state_of(w->mir) == RECORD_MOVE_NONE || may_change(w))
		return 0;
	return refuse(w, -EBUSY, "is being moved: wait for pvmove, or run pvmove --abort", err);
}

static int check(struct work *w, struct cm_errmsg *err)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(steps); i++)
		if (!strcmp(steps[i].action, w->action))
			step = &steps[i];
	if (step)
		return step->check(w, err);
	if (*w->action)
		return refuse(w, -EINVAL, "cannot be moved: unknown action", err);
	return move_check_change(w, err) ? -EBUSY : mirror_commit_ops.check(w, err);
}

static int edit_prepare(struct work *w, struct cm_errmsg *err)
{
	char *text = NULL, *edited = NULL;
	int r = metadata_read(w->vg, METADATA_NO_LOCK, &text, err);

	if (!r)
		r = step->edit(text, w->vg, w->lv, &edited, err);
	if (!r)
		r = mir_any_from_text(edited, w->vg, w->lv, &next, err);
	if (!r)
		r = work_disks_check(w, next, false, err);
	if (!r)
		r = work_limits_check(w, next, err);
	/* The new extents of a log are in no table yet. */
	for (uint32_t i = 0; !r && next->move && i < next->log_count; i++) {
		struct mir moved = { .log_count = 1 };

		if (move_map(next, &next->log_copy[i], &moved.log) > 0) {
			moved.log.uuid[0] = '\0';
			r = work_limits_check(w, &moved, err);
		}
	}
	if (!r)
		r = commit_edit_set(w, text, edited, err);
	free(edited);
	free(text);
	return r;
}

static int prepare(struct work *w, struct cm_errmsg *err)
{
	struct lvm_size size;
	int r;

	if (!step)
		return mirror_commit_ops.prepare(w, err);
	r = step->edit ? edit_prepare(w, err) : 0;
	return r ? r : commit_test(w, &size, err);
}

static int commit(struct work *w, bool *is_synced, struct cm_errmsg *err)
{
	uint64_t seqno = w->mir->seqno;
	int r;

	if (!step)
		return mirror_commit_ops.commit(w, is_synced, err);
	r = step->suspended ? step->suspended(w, err) : 0;
	if (r)
		return r;
	r = commit_run(w, err);
	commit_reread(w, seqno);
	if (w->mir->seqno == seqno)
		return r ? r : refuse(w, -EIO, "is unchanged: LVM has written no metadata", err);
	/* For a core log: the copy is complete, or both legs map the same extents. */
	*is_synced = w->change.wants_sync || (move_state_of(w->mir) == RECORD_MOVE_ABORTED &&
				       mir_real_leg_count(w->mir) == 1);
	return 0;
}

static void release(bool is_committed)
{
	mirror_commit_ops.release(is_committed);
	mir_free(next);
	next = NULL;
}

static void settle(void)
{
	mirror_commit_ops.settle();
}

static bool describes(const struct mir *mir)
{
	return move_state_of(mir) != RECORD_MOVE_NONE;
}

static bool runs(const char *dm_uuid)
{
	struct record record;

	return !record_read(dm_uuid, &record) && record.move != RECORD_MOVE_NONE &&
	       (record.phase == RECORD_ACTIVE || record.phase == RECORD_CHANGING);
}

static const struct commit_ops commit_ops = {
	.check = check, .prepare = prepare, .commit = commit, .release = release, .settle = settle,
};

const struct lv_kind move_kind = {
	.name = "move", .describes = describes, .runs = runs, .check_kernel = write_filter_check,
	.change = &mirror_change_ops, .commit = &commit_ops,
};
