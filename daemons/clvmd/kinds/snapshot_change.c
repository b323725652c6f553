/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_change.c - this node's part in a change of an origin (doc/internals/origins.md).
 *
 * The origin target and the data device below it are suspended separately. Whichever is suspended
 * gets the table that the metadata describes, so recovery need not know the action.
 */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/transaction/fs_freeze.h"
#include "daemons/clvmd/worker/origin_lock.h"
#include "lib/activate/activate.h"
#include "lib/activate/local_store.h"
#include "lib/format/snap_wire.h"
#include "lib/mirror/vg_policy.h"

#define REMOVE_RETRY_MS	3000U

static const struct change_ops *const data_ops = &mirror_change_ops;

static struct {
	struct snapshot_action action;
	enum { DATA_UNTOUCHED, DATA_SUSPENDED, DATA_RESUMED } data;
	bool has_new_table;	/* the origin target */
} change;

/* The LV's own device. */
struct top {
	bool is_origin, is_suspended;
};

static int top_read(const char *dm_uuid, struct top *top, struct cm_errmsg *err)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	struct dmdev_info info;
	uint64_t len_sect;
	int r = dmdev_info(dm_uuid, &info, err);

	if (!r)
		r = dmdev_table(dm_uuid, type, params, &len_sect, err);
	top->is_origin = !r && (!strncmp(type, "snapshot-", strlen("snapshot-")) ||
				local_merge_is_restarting(dm_uuid));
	top->is_suspended = !r && info.is_suspended;
	return r;
}

/* The LV's device has the data table. A layer beside it is left over from a move either way. */
static int layer_discard(struct transaction *t, struct cm_errmsg *err)
{
	int r = stack_stores_stop(t->w->dm_uuid, NULL, &t->cookie, err);

	if (!r)
		r = dmdev_clear(t->w->dm_uuid, err);
	return r ? r : data_layer_remove(t->w->dm_uuid, &t->cookie, err);
}

/* The LV is no origin, after all or any more. */
static int origin_end(struct transaction *t, bool is_resumed, struct cm_errmsg *err)
{
	struct record record;
	int r;

	work_record_fill(t->w->mir, false, &record);
	r = origin_lock_to_shared(&record, is_resumed, err);
	return r ? r : stack_end(t->w->dm_uuid, &t->cookie, err);
}

/* ---- prepare ---- */

static int probe(struct transaction *t, struct cm_errmsg *err)
{
	struct top top;
	int r = top_read(t->w->dm_uuid, &top, err);

	if (!r && top.is_origin && !stack_exists(t->w->dm_uuid)) {
		cm_err_set(err, "plain LVM has activated %s/%s with its single-node snapshots: "
			   "deactivate it first", t->w->vg, t->w->lv);
		return -EBUSY;
	}
	/* Plain lvremove of the last snapshot has put the segments back on this node. */
	if (!r && !top.is_origin && stack_exists(t->w->dm_uuid))
		r = layer_discard(t, err);
	return r ? r : data_ops->probe(t, err);
}

/* cmirrord finds a dm-log-userspace mirror by its table, and a move has two for a moment. */
static int client_check(const struct work *w, struct cm_errmsg *err)
{
	struct mirror_table table;
	int r = w->mir->is_plain ? 0 : mirror_table_read(w->dm_uuid, &table, err);

	if (r || w->mir->is_plain || table.live.client == MIR_CLIENT_MODULE)
		return r;
	cm_err_set(err, "%s/%s runs without the kernel module: deactivate it on this node, restart "
		   "cmirrord and activate it again", w->vg, w->lv);
	return -ENOTSUP;
}

static const char *named_snapshot(const struct mir *mir)
{
	return mir_snapshot_find(mir, change.action.name)->dm_uuid;
}

static bool suspends_data(void)
{
	return change.action.moves_data || snapshot_action_reloads(&change.action);
}

/* dm-snapshot would run it, but its origin could then not return to shared mode. */
static int sharing_check(const struct work *w, struct cm_errmsg *err)
{
	if (stack_is_local(w->dm_uuid) || mir_tags_have(w->mir->tag, POLICY_ACCEPTS_EXCLUSIVE) ||
	    cluster_check_node(1, err) != -E2BIG)
		return 0;
	cm_err_wrap(err, "%s/%s could not return to shared mode (to accept that, give it the tag "
		    POLICY_ACCEPTS_EXCLUSIVE ")", w->vg, w->lv);
	return -E2BIG;
}

static int driver_check(const struct transaction *t, struct cm_errmsg *err)
{
	bool is_exclusive = t->record.phase && t->record.is_exclusive;
	bool is_creation = change.action.type == ACTION_CREATE;
	const struct work *w = t->w;
	struct record record;
	int r;

	if (!t->record.phase) {		/* plain LVM has activated it */
		work_record_fill(w->mir, false, &record);
		r = origin_lock_query(&record, &is_exclusive, err);
		if (r)
			return r;
	}
	if (change.action.type == ACTION_MERGE ||
	    (is_creation && w->mir->snapshot_count >= CSNAP_STORES_PER_ORIGIN)) {
		if (is_exclusive)
			return local_check_node(err);
		cm_err_set(err, "%s/%s must be active exclusively for a merge, or for more than %u "
			   "snapshots", w->vg, w->lv, CSNAP_STORES_PER_ORIGIN);
		return -E2BIG;
	}
	if (!is_creation && change.action.moves_data)
		return 0;
	r = stack_check_node(w->dm_uuid, is_exclusive, is_creation, err);
	if (!r && is_creation)
		return is_exclusive ? sharing_check(w, err) : client_check(w, err);
	if (r || change.action.type != ACTION_GROW || stack_is_local(w->dm_uuid) ||
	    cluster_can_grow())
		return r;
	cm_err_set(err, "the loaded kernel module is too old to extend an origin: reboot, or "
		   "deactivate %s/%s here", w->vg, w->lv);
	return -ENOTSUP;
}

static int prepare(struct transaction *t, struct cm_errmsg *err)
{
	const struct snapshot_action *action = &change.action;
	const struct work *w = t->w;
	int r = snapshot_action_parse(w->action, w->mir, &change.action, err);

	if (r || action->type == ACTION_NONE)
		return r ? r : data_ops->prepare(t, err);
	if (t->record.phase == RECORD_CHANGING) {
		cm_err_set(err, "%s/%s is suspended here: see cmirrorctl status", w->vg, w->lv);
		return -EBUSY;
	}
	r = driver_check(t, err);
	/* A freeze waits for the origin's writes, and so does any suspend of dm-snapshot. */
	if (!r && action->type != ACTION_EXTEND &&
	    (action->type == ACTION_CREATE || stack_is_local(w->dm_uuid)))
		r = stack_check_room(w->dm_uuid, err);
	if (!r && action->type == ACTION_CREATE)
		fs_freeze_prepare(w->dm_uuid);
	if (!r && (action->type == ACTION_REMOVE || action->type == ACTION_TRIM))
		r = stack_check_closed(named_snapshot(w->mir), err);
	if (!r && (action->type == ACTION_REMOVE || action->type == ACTION_MERGE))
		r = local_store_record_invalid(named_snapshot(w->mir), err);
	return r || !suspends_data() ? r : data_ops->prepare(t, err);
}

/* ---- suspend ---- */

/* The servers' copies read the data device, so the stores go first. */
static int data_suspend(struct transaction *t, bool stops_stores, struct cm_errmsg *err)
{
	int r = stops_stores ? stack_stores_stop(t->w->dm_uuid, NULL, &t->cookie, err) : 0;

	if (!r)
		r = data_ops->suspend(t, err);
	if (!r)
		change.data = DATA_SUSPENDED;
	return r;
}

static int first_suspend(struct transaction *t, struct cm_errmsg *err)
{
	struct record record;
	int r = data_suspend(t, false, err);

	work_record_fill(t->w->mir, false, &record);
	if (!r)
		r = stack_begin(t->w->dm_uuid, err);
	return r ? r : origin_lock_from_shared(&record, err);
}

/*
 * A removal frees the store's extents, so no server may be left when it is committed. dm-snapshot
 * stops preserving a snapshot with its device, which would spoil it for a rollback.
 */
static int removal_suspend(struct transaction *t, struct cm_errmsg *err)
{
	const struct work *w = t->w;
	const struct mir_snapshot *merging = stack_merging(w->mir);
	int r = 0;

	/* The I/O of a merge that is given up would keep the origin from being suspended. */
	if (merging && merging->dm_uuid == named_snapshot(w->mir))
		r = local_store_abort(merging->dm_uuid, err);
	if (!r && stack_is_local(w->dm_uuid))
		r = stack_origin_suspend(w, err);
	if (!r)
		r = dmdev_remove(named_snapshot(w->mir), REMOVE_RETRY_MS, &t->cookie, err);
	if (!r)
		r = stack_origin_suspend(w, err);
	return r ? r : stack_store_stop(w->dm_uuid, named_snapshot(w->mir), &t->cookie, err);
}

/* As in LVM, a merge that would change the data of an open device waits for the next activation. */
static int merge_suspend(struct transaction *t, struct cm_errmsg *err)
{
	const struct work *w = t->w;
	int r = stack_check_closed(named_snapshot(w->mir), err);

	if (!r)
		r = stack_check_closed(w->dm_uuid, err);
	if (r == -EBUSY && change.action.is_strict)
		cm_err_set(err, "%s/%s or its snapshot is in use", w->vg, w->lv);
	if (r)
		return r == -EBUSY && !change.action.is_strict ? 0 : r;
	r = stack_origin_suspend(w, err);
	if (!r)
		r = dmdev_remove(named_snapshot(w->mir), REMOVE_RETRY_MS, &t->cookie, err);
	return r ? r : stack_merge_allow(w->dm_uuid, err);
}

/* The discards change the snapshot, so it must not be read again. Its server keeps recording. */
static int trim_suspend(struct transaction *t, struct cm_errmsg *err)
{
	const struct mir_snapshot *snapshot = mir_snapshot_find(t->w->mir, change.action.name);
	int r = snapshot->is_marked_invalid ? dmdev_message(snapshot->dm_uuid, "abort", err) : 0;

	return r ? r : stack_origin_suspend(t->w, err);
}

static int action_suspend(struct transaction *t, struct cm_errmsg *err)
{
	enum snapshot_action_type type = change.action.type;
	struct top top;
	int r = top_read(t->w->dm_uuid, &top, err);

	if (r || type == ACTION_EXTEND || type == ACTION_UPDATE)
		return r;
	if (!top.is_origin)
		return first_suspend(t, err);
	if (type == ACTION_MERGE)
		return merge_suspend(t, err);
	if (type == ACTION_TRIM)
		return trim_suspend(t, err);
	r = type == ACTION_REMOVE ? removal_suspend(t, err) : stack_origin_suspend(t->w, err);
	return r || !suspends_data() ? r : data_suspend(t, change.action.moves_data, err);
}

static int undo(struct transaction *t, struct cm_errmsg *err)
{
	struct top top;
	int r;

	if (change.action.type == ACTION_NONE)
		return change.data ? data_ops->undo(t, err) : 0;
	r = top_read(t->w->dm_uuid, &top, err);
	if (!r && !top.is_origin)
		r = origin_end(t, false, err);
	if (!r && change.data)
		r = data_ops->undo(t, err);
	if (r || !top.is_origin)
		return r;
	if (top.is_suspended)
		r = stack_origin_start(t->w->mir, NULL, &t->cookie, err);
	return r ? r : stack_snapshots_start(t->w->mir, &t->cookie, err);
}

static int suspend(struct transaction *t, struct cm_errmsg *err)
{
	struct cm_errmsg ignored;
	int r = change.action.type ? action_suspend(t, err) : data_suspend(t, false, err);

	/* dm-snapshot may need a mark to restart, and the leader has the VG lock for that. */
	if (r && !(change.action.type && stack_is_local(t->w->dm_uuid)) && !undo(t, &ignored))
		(void)record_change_set(t->w->dm_uuid, NULL);
	return r;
}

static int recover(struct transaction *t, struct cm_errmsg *err)
{
	struct top top;
	int r = top_read(t->w->dm_uuid, &top, err);

	memset(&change, 0, sizeof(change));
	if (!r && !top.is_origin)
		r = layer_discard(t, err);
	/* A take-over from plain LVM has not got far. */
	if (!r && top.is_origin && !stack_exists(t->w->dm_uuid)) {
		r = stack_origin_suspend(t->w, err);
		if (!r)
			r = stack_begin(t->w->dm_uuid, err);
	}
	if (r || t->record.phase != RECORD_CHANGING)
		return r;
	change.data = DATA_SUSPENDED;
	return data_ops->recover(t, err);
}

/* ---- resume ---- */

static int data_resume(struct transaction *t, bool may_move, struct cm_errmsg *err)
{
	const struct mir *mir = t->w->mir;
	bool needs_layer = mir->snapshot_count;
	int r = 0;

	if (may_move && needs_layer != data_device_is_layer(&t->device)) {
		r = needs_layer ? data_layer_create(mir, err) : 0;
		if (r)
			return r;
		t->device = data_device_for(mir);
	}
	if (needs_layer && data_device_is_layer(&t->device))	/* cmirrord reads that name */
		r = device_layer_rename(t->device.uuid, mir->dm_name, "real", &t->cookie, err);
	if (!r)
		r = data_ops->resume(t, err);
	if (!r)
		change.data = DATA_RESUMED;
	return r;
}

static int resume(struct transaction *t, struct cm_errmsg *err)
{
	struct top top;
	int r = top_read(t->w->dm_uuid, &top, err);

	if (!r && change.data == DATA_SUSPENDED)
		r = data_resume(t, top.is_suspended, err);
	if (!r)
		r = top_read(t->w->dm_uuid, &top, err);
	if (r || !top.is_suspended || (!top.is_origin && !change.data))
		return r;
	change.has_new_table = true;
	return stack_origin_start(t->w->mir, NULL, &t->cookie, err);
}

static bool is_parked(struct transaction *t, struct cm_errmsg *state)
{
	return change.data == DATA_SUSPENDED && data_ops->is_parked(t, state);
}

/* A plain LV loses its record in data_ops->finish(), and a mirror's reload waits for that. */
static int unstacked_finish(struct transaction *t, struct cm_errmsg *err)
{
	int r = layer_discard(t, err);

	if (!r && t->w->mir->is_plain)
		r = origin_end(t, true, err);
	if (!r && change.data)
		r = data_ops->finish(t, err);
	if (!r)
		r = origin_end(t, true, err);
	return r;
}

static int finish(struct transaction *t, struct cm_errmsg *err)
{
	struct top top;
	int r = top_read(t->w->dm_uuid, &top, err);

	if (r || !top.is_origin)
		return r ? r : unstacked_finish(t, err);
	if (change.data)
		r = data_ops->finish(t, err);
	if (r || (!change.has_new_table && !change.action.type && !t->is_scan))
		return r;
	/* A new snapshot includes writes that may still be in a volatile cache. */
	if (change.action.type == ACTION_CREATE || t->is_scan)
		r = fs_flush(data_device_of(t->w->dm_uuid).uuid, err);
	if (!r)
		r = stack_snapshots_start(t->w->mir, &t->cookie, err);
	t->record.phase = RECORD_ACTIVE;
	return r || !t->is_scan || !*t->record.lv_lock_args ? r : origin_lock_take(&t->record, err);
}

const struct change_ops snapshot_change_ops = {
	.probe = probe, .prepare = prepare, .suspend = suspend, .undo = undo, .recover = recover,
	.resume = resume, .is_parked = is_parked, .finish = finish,
	.check_writes = stack_check_room,
};
