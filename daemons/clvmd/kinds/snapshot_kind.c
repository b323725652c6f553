/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_kind.c - activates and deactivates an origin together with all its snapshots. */
#include "daemons/clvmd/kinds/snapshot_kind.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_limits.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/transaction/work_degraded.h"
#include "daemons/clvmd/worker/origin_lock.h"
#include "lib/activate/local_store.h"
#include "lib/daemon/temporary.h"
#include "lib/mirror/store_read.h"

#define REMOVE_RETRY_MS 5000U

static bool describes(const struct mir *mir)
{
	return mir->snapshot_count;
}

static int store_check(const struct work *w, const struct mir_snapshot *snapshot,
		       bool is_exclusive, struct cm_errmsg *err)
{
	const struct mir_sub *store = &snapshot->store;
	int r;

	if (snapshot->has_broken_merge) {
		cm_err_set(err, "a PV was restored during a merge, so %s may be partly merged. To "
			   "use it as it is: lvremove %s/%s", w->lv, w->vg, store->lv_name);
		return -EUCLEAN;
	}
	if (snapshot->mirror && snapshot->mirror->is_new) {
		cm_err_set(err, "the log of a snapshot is outdated: lvchange --resync %s/%s",
			   w->vg, store->lv_name);
		return -EBUSY;
	}
	if (snapshot->is_marked_invalid || store_source(snapshot))
		return 0;
	if (snapshot == w->mir->merging) {
		cm_err_set(err, "%s/%s is being merged into %s, and a PV of it is missing: bring "
			   "that back, or give up the merge with lvremove -ff", w->vg,
			   store->lv_name, w->lv);
		return -ENODEV;
	}
	if (is_exclusive && w->own && !strcmp(w->own, TEMPORARY_OWN)) {
		cm_err_set(err, "that would invalidate snapshot %s/%s, whose PV is missing", w->vg,
			   store->lv_name);
		return -ENODEV;
	}
	r = degraded_check_mode(w, store->lv_name, err);
	if (!r)
		work_say("log a physical volume of snapshot %s/%s is missing: the snapshot becomes "
			 "invalid if a write needs it, and no node reaches it", w->vg,
			 store->lv_name);
	return r;
}

static int shared_check(const struct mir *mir, struct cm_errmsg *err)
{
	if (!mir->merging)
		return cluster_check_limits(mir, err);
	cm_err_set(err, "a snapshot is being merged into %s/%s: activate it exclusively until that "
		   "has finished", mir->vg_name, mir->lv_name);
	return -ENOTSUP;
}

static int check(struct work *w, bool is_exclusive, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	int r = is_exclusive ? 0 : shared_check(mir, err);

	if (!r && mir->merging && mir->is_read_only) {
		cm_err_set(err, "%s/%s cannot be read-only during a merge: lvchange -prw %s/%s",
			   w->vg, w->lv, w->vg, w->lv);
		return -EROFS;
	}
	if (!r && !is_exclusive && !stack_exists(w->dm_uuid))
		r = cluster_check_memory(mir, err);
	if (!r)
		r = stack_check_node(w->dm_uuid, is_exclusive, mir->snapshot_count, err);
	for (uint32_t i = 0; !r && i < mir->snapshot_count; i++)
		r = store_check(w, &mir->snapshot[i], is_exclusive, err);
	return r;
}

/* If this is cut short while the origin runs, a scan completes the stack as after a change. */
static int run(struct work *w, bool is_running, struct cm_errmsg *err)
{
	uint32_t cookie = 0;
	int r;

	(void)record_change_set(w->dm_uuid, SNAPSHOT_KIND_NAME);
	r = is_running ? stack_origin_suspend(w, err) : 0;
	if (!r)
		r = stack_begin(w->dm_uuid, err);
	if (!r && !is_running && w->mir->merging)
		r = stack_merge_allow(w->dm_uuid, err);
	if (!r)
		r = stack_origin_start(w->mir, is_running ? NULL : w, &cookie, err);
	if (!r)
		r = stack_snapshots_start(w->mir, &cookie, err);
	if (!r)
		(void)record_change_set(w->dm_uuid, NULL);
	else if (is_running)
		work_say("later %s", err->text);
	dmdev_udev_wait(&cookie);
	return r;
}

static int start(struct work *w, struct cm_errmsg *err)
{
	return run(w, false, err);
}

static int take_over(struct work *w, struct cm_errmsg *err)
{
	int r = work_protect(err);

	return r ? r : run(w, true, err);
}

static int share(struct work *w, struct cm_errmsg *err)
{
	int r = shared_check(w->mir, err);

	if (r || (stack_exists(w->dm_uuid) && !stack_is_local(w->dm_uuid)))
		return r;
	r = cluster_check_node(w->mir->snapshot_count, err) ?: cluster_check_memory(w->mir, err);
	if (!r)
		r = take_over(w, err);
	if (r || !stack_is_local(w->dm_uuid))
		return r;
	cm_err_set(err, "csnapd has just stopped: start it, and try again");
	return -EAGAIN;
}

static int check_closed(const char *dm_uuid, struct cm_errmsg *err)
{
	struct snapshot_list list;
	int r = 0;

	stack_list(dm_uuid, &list);
	for (uint32_t i = 0; !r && i < list.count; i++)
		r = stack_check_closed(list.dm_uuid[i], err);
	return r;
}

/* dm-snapshot preserves only the snapshots that have a device, so its origin goes first. */
static int local_origin_stop(const char *dm_uuid, const struct snapshot_list *list,
			     uint32_t *cookie, struct cm_errmsg *err)
{
	struct local_store store;
	int r = 0;

	local_reserves_open(dm_uuid);
	for (uint32_t i = 0; !r && i < list->count; i++)
		if (local_store_read(CLVMD_LOCAL_STORES, list->dm_uuid[i], &store) &&
		    store.is_merging && store.is_held)
			r = local_store_abort(store.dm_uuid, err);
	if (!r)
		r = dmdev_remove(dm_uuid, REMOVE_RETRY_MS, cookie, err);
	for (uint32_t i = 0; !r && i < list->count; i++)
		r = local_store_record_invalid(list->dm_uuid[i], err);
	return r;
}

static int stop(const char *dm_uuid, struct cm_errmsg *err)
{
	struct snapshot_list list;
	uint32_t cookie = 0;
	int r = 0;

	(void)record_change_set(dm_uuid, SNAPSHOT_KIND_NAME);
	stack_list(dm_uuid, &list);
	if (stack_is_local(dm_uuid))
		r = local_origin_stop(dm_uuid, &list, &cookie, err);
	for (uint32_t i = 0; !r && i < list.count; i++)
		r = dmdev_remove(list.dm_uuid[i], REMOVE_RETRY_MS, &cookie, err);
	if (!r)
		r = dmdev_remove(dm_uuid, REMOVE_RETRY_MS, &cookie, err);
	if (!r)
		r = stack_end(dm_uuid, &cookie, err);
	if (r)
		work_say("later %s", err->text);
	else
		(void)record_change_set(dm_uuid, NULL);
	dmdev_udev_wait(&cookie);
	return r;
}

/* Changing the mode takes several steps, so a scan repeats one that is cut short. */
static int lock(const struct record *record, struct cm_errmsg *err)
{
	int r;

	if (record->phase != RECORD_ACTIVE)
		return origin_lock_take(record, err);
	(void)record_change_set(record->dm_uuid, SNAPSHOT_KIND_NAME);
	r = origin_lock_take(record, err);
	if (!r || (r == -EAGAIN && record->is_exclusive))
		(void)record_change_set(record->dm_uuid, NULL);
	else
		work_say("later %s", err->text);
	return r;
}

static const struct layer_ops layer_ops = {
	.check = check, .lock = lock, .start = start, .check_closed = check_closed,
	.stop = stop, .take_over = take_over, .share = share, .update_limits = stack_limits_update,
	.store_changed = stack_store_changed, .relocate = stack_relocate,
};

static int lv_open(struct work *w, struct cm_errmsg *err)
{
	int r = -EINVAL;

	cm_err_set(err, "malformed request");
	if (w->words && cvw_dm_uuid_is_valid(w->words))
		r = stack_check_closed(w->words, err) ?: check_closed(w->words, err);
	(void)snprintf(w->note, sizeof(w->note), "%s", r == -EBUSY ? "open" : "");
	return r == -EBUSY ? 0 : r;
}

const struct work_ops work_lv_open_ops = { .verb = "lv-open", .prepare = lv_open };

const struct lv_kind snapshot_kind = {
	.name = SNAPSHOT_KIND_NAME, .describes = describes, .runs = stack_exists,
	.change = &snapshot_change_ops, .commit = &snapshot_commit_ops, .layer = &layer_ops,
};
