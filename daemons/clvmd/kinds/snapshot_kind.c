/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_kind.c - activates and deactivates an origin together with all its snapshots. */
#include "daemons/clvmd/kinds/snapshot_kind.h"

#include <errno.h>

#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/transaction/work_degraded.h"
#include "daemons/clvmd/worker/origin_lock.h"
#include "lib/format/snap_store.h"

#define REMOVE_RETRY_MS 5000U

static bool describes(const struct mir *mir)
{
	return mir->snapshot_count;
}

static int store_check(const struct work *w, const struct mir_snapshot *snapshot,
		       struct cm_errmsg *err)
{
	const struct mir_sub *store = &snapshot->store;
	int r = snap_geometry_check(snapshot->chunk_sect, w->mir->len_sect, store->len_sect, err);

	if (r)
		cm_err_wrap(err, "snapshot %s/%s", w->vg, store->lv_name);
	if (r || snapshot->is_marked_invalid || act_sub_is_visible(store))
		return r;
	r = degraded_check_mode(w, store->lv_name, err);
	if (!r)
		work_say("log a physical volume of snapshot %s/%s is missing: the snapshot becomes "
			 "invalid unless another node serves it", w->vg, store->lv_name);
	return r;
}

static int check(struct work *w, struct cm_errmsg *err)
{
	int r = stack_check_node(w->mir->snapshot_count, err);

	if (!r && w->mir->move) {
		cm_err_set(err, "%s/%s has snapshots and an unfinished pvmove: remove the "
			   "snapshots first", w->vg, w->lv);
		return -ENOTSUP;
	}
	for (uint32_t i = 0; !r && i < w->mir->snapshot_count; i++)
		r = store_check(w, &w->mir->snapshot[i], err);
	return r;
}

/* If this is cut short while the origin runs, a scan completes the stack as after a change. */
static int start(struct work *w, struct cm_errmsg *err)
{
	uint32_t cookie = 0;
	int r = stack_begin(w->dm_uuid, err);

	(void)record_change_set(w->dm_uuid, SNAPSHOT_KIND_NAME);
	if (!r)
		r = stack_origin_start(w->mir, &cookie, err);
	if (!r)
		r = stack_snapshots_start(w->mir, &cookie, err);
	if (!r)
		(void)record_change_set(w->dm_uuid, NULL);
	dmdev_udev_wait(&cookie);
	return r;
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

static int stop(const char *dm_uuid, struct cm_errmsg *err)
{
	struct snapshot_list list;
	uint32_t cookie = 0;
	int r = 0;

	(void)record_change_set(dm_uuid, SNAPSHOT_KIND_NAME);
	stack_list(dm_uuid, &list);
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

static const struct layer_ops layer_ops = {
	.check = check, .lock = origin_lock_take, .start = start, .check_closed = check_closed,
	.stop = stop,
};

const struct lv_kind snapshot_kind = {
	.name = SNAPSHOT_KIND_NAME, .describes = describes, .runs = stack_exists,
	.change = &snapshot_change_ops, .commit = &snapshot_commit_ops, .layer = &layer_ops,
};
