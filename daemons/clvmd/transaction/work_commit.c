/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_commit.c - the leader's own part in a change: the VG's lock, and the command that changes
 * the metadata. The rules are those of the LV's kind (lv_kind.h).
 *
 *	prepare		VG lock ex; new parts; the command with --test		"ready 0"
 *	"go"		every node has suspended the mirror: the command	"done 0"
 *	anything else	the lock goes back, nothing has happened
 *
 * The LVs of a set are checked, and get their new parts, one by one. The kind then makes one edit.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/transaction/commit_steps.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "lib/activate/data_device.h"
#include "lib/metadata/shadow_vg.h"

static const struct lv_kind *kind = &mirror_kind;

/*
 * t0: `lvreduce vg/data` waits for the operation lock; t1: that mirror is renamed, and another LV
 * is called so; t2: all have suspended the mirror, and the command, which knows names only, reduces
 * the other one. So the name has to be what it was when somebody typed it.
 */
static int find_by_name(struct work *w, bool has_lock, struct cm_errmsg *err)
{
	char typed[CVW_NAME_BYTES];
	int r;

	memcpy(typed, w->lv, sizeof(typed));
	r = work_read_any(w, has_lock, err);
	if (!r && !has_lock)
		r = work_vg_lock(w, err);
	if (r || !strcmp(typed, w->lv))
		return r;
	cm_err_set(err, "%s/%s has been renamed to %s meanwhile", w->vg, typed, w->lv);
	return -ESTALE;
}

static int check_active(const struct work *w, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = data_device_lv_info(w->dm_uuid, &info, err);

	if (r || info.has_live_table)
		return r;
	cm_err_set(err, "%s/%s is not active on this node: run the command on a node where it is "
		   "active", w->vg, w->lv);
	return -ENODEV;
}

/* Only a mirror's log knows its users. Otherwise any member of the VG's lockspace may be one. */
static int check_lockspace(const struct work *w, struct cm_errmsg *err)
{
	struct cmq_status users = { .member_count = 0 };
	struct record record;
	int r;

	if ((!w->mir->is_plain && !*w->kind) || strcmp(w->mir->lock_type, "dlm") ||
	    (!record_read(w->mir->top_dm_uuid, &record) && record.is_exclusive))
		return 0;
	r = vg_lockspace_members(w->vg, users.member, CMQ_NODES_MAX, &users.member_count, err);
	return r ? r : work_check_view(w, &users, err);
}

static void release(bool is_committed)
{
	if (kind->commit->release)
		kind->commit->release(is_committed);
}

static int check(struct work *w, bool has_lock, struct cm_errmsg *err)
{
	int r = lv_kind_for_change(w, &kind, err);

	if (!r && *w->change.set && !kind->commit->takes_sets) {
		cm_err_set(err, "a change of a %s cannot be part of a set", kind->name);
		r = -EINVAL;
	}
	if (!r)
		r = find_by_name(w, has_lock, err);
	if (!r)
		r = check_active(w, err);
	if (!r)
		r = check_lockspace(w, err);
	return r ? r : kind->commit->check(w, err);
}

static int commit_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = 0;

	for_each_work(each, w)
		r = r ?: check(each, each != w, err);
	for_each_work(each, w)
		r = r ?: commit_allocate(each, err);
	if (!r && w->next)	/* its sequence number is to show whether the commit is made */
		r = work_read_any(w, true, err);
	if (!r)
		r = kind->commit->prepare(w, err);
	/* Memory that the command wants must not wait for writes to the mirror (hazard D10). */
	if (!r)
		r = work_protect(err);
	if (!r)
		return 0;
	/* Later writers may be waiting for the VG's lock, and new parts are left to op_undo(). */
	release(false);
	for_each_work(each, w)
		if (each->mir)
			commit_deallocate(each);
	work_vg_unlock();
	return r;
}

static int commit_go(struct work *w, struct cm_errmsg *err)
{
	bool is_synced = false;
	unsigned int synced, bit = 1;
	int r;

	shadow_vg_hurry();
	r = kind->commit->commit(w, &is_synced, err);
	if (r)		/* released when that is said, and all are resumed: commit_settle() */
		return r;
	synced = is_synced;
	for (const struct work *each = w; each && !w->has_doubt; each = each->next, bit <<= 1)
		synced |= each->was_synced ? bit : 0;
	(void)snprintf(w->note, sizeof(w->note), "%u %llu", synced,
		       (unsigned long long)w->mir->seqno);
	release(true);
	work_vg_recheck();	/* This flushes the commit before anybody relies on it. */
	return 0;
}

/* The nodes resume meanwhile, so that no writer waits for a slow PV that is out of service. */
static void commit_after_go(struct work *w)
{
	shadow_vg_catch_up(w->pvs);
	work_vg_unlock();
}

static int commit_undo(struct work *w, struct cm_errmsg *err)
{
	(void)w;
	(void)err;
	release(false);
	work_vg_unlock();
	return 0;
}

/* Nothing is suspended any more: now udev may take its time. */
static void commit_settle(void)
{
	if (kind->commit->settle)
		kind->commit->settle();
	release(false);
	work_vg_unlock();
}

const struct work_ops work_commit_ops = {
	.verb = "commit", .prepare = commit_prepare, .go = commit_go, .after_go = commit_after_go,
	.undo = commit_undo, .settle = commit_settle,
};
