/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_local.c - runs snapshots and merges with the kernel's dm-snapshot.
 *
 * On a store error, dm-snapshot fails the I/O of a merging origin, and drops any other snapshot
 * even if it cannot record that. It therefore reaches each store through VG-SNAPSHOT-que, which
 * queues failed I/O until the monitor has decided. Without the module, that is a multipath map.
 * The module's queue also holds writes near the end of the store, until that has been extended.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/kinds/snapshot_store.h"
#include "lib/activate/activate.h"
#include "lib/activate/local_store.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/ctl.h"
#include "lib/format/snap_size.h"
#include "lib/store/bdev.h"

#define QUEUE_NAME	"que"
#define MARK_TIMEOUT_S	120
#define LINE_BYTES	128U
/* dm-snapshot starts up to 2048 copies, as many again after a suspend, and some for each writer. */
#define RESERVE_CHUNKS	5120ULL

int local_check_node(struct cm_errmsg *err)
{
	if (dmdev_has_target("snapshot") &&
	    (dmdev_has_target(LOCAL_STORE_QUEUE_TARGET) || dmdev_has_target("multipath")))
		return 0;
	cm_err_set(err, "this kernel lacks dm-snapshot or dm-multipath, which merges and snapshots "
		   "without csnapd need");
	return -ENOTSUP;
}

/* ---- the queue ---- */

static struct data_device queue_of(const char *snapshot)
{
	return device_layer(snapshot, LOCAL_STORE_QUEUE_LAYER);
}

/* dm-mirror fails every readahead, which a multipath map would retry forever. */
static bool cannot_queue(const char *store)
{
	return dmdev_is_type(store, "mirror") && !dmdev_has_target(LOCAL_STORE_QUEUE_TARGET);
}

/*
 * The writes to a merging origin make dm-snapshot allocate without a bound. With @is_beside_merge,
 * the queue is therefore as long as a store that cannot fill, with the excess in the reserve.
 */
static void reserve_add(const struct mir_snapshot *snapshot, bool is_beside_merge,
			struct dmdev_target *target, char line[DMDEV_PARAMS_BYTES])
{
	uint64_t store_sect = snapshot->store.len_sect, open_sect, full_sect;
	size_t len = strlen(line);

	if (!snapshot->chunk_sect || !dmdev_has_target_version(LOCAL_STORE_QUEUE_TARGET, 1, 1))
		return;
	full_sect = snap_full_store_sect(snapshot->chunk_sect, snapshot->len_sect);
	/* The header and the first metadata area are written while a table is loaded. */
	open_sect = MAX(store_sect - MIN(store_sect, RESERVE_CHUNKS * snapshot->chunk_sect),
			2ULL * snapshot->chunk_sect);
	if (store_sect >= full_sect || store_sect <= open_sect)
		return;
	if (is_beside_merge)
		target->len_sect = full_sect;
	(void)snprintf(line + len, DMDEV_PARAMS_BYTES - len, " %" PRIu64 " %u",
		       target->len_sect - open_sect, conf_current().snapshot_extend_wait_s);
}

/* A new table would reinstate a failed path, so it is loaded only if the store has changed. */
static int queue_start(const struct mir_snapshot *snapshot, bool is_beside_merge, uint32_t *cookie,
		       struct cm_errmsg *err)
{
	char name[DMDEV_NAME_BYTES], path[DEVICE_NUMBER_BYTES], line[DMDEV_PARAMS_BYTES];
	char type[32] = "", old_line[DMDEV_PARAMS_BYTES];
	struct dmdev_target target = { 0, snapshot->store.len_sect, "multipath", line };
	struct data_device queue = queue_of(snapshot->dm_uuid);
	struct dmdev_create create = { .dm_name = name, .dm_uuid = queue.uuid, .is_hidden = true,
				       .target_count = 1, .target = &target, .cookie = cookie };
	struct dmdev_info info;
	uint64_t len_sect = 0;
	bool is_linear = cannot_queue(snapshot->store.dm_uuid);
	int r = dmdev_info(queue.uuid, &info, err);

	if (!r && info.has_live_table && !info.is_suspended)
		r = dmdev_table(queue.uuid, type, old_line, &len_sect, err);
	if (!r)
		r = device_number(snapshot->store.dm_uuid, path, err);
	if (r)
		return r;
	is_linear &= !len_sect || !strcmp(type, "linear");	/* multipath is immutable */
	(void)snprintf(name, sizeof(name), "%s-" QUEUE_NAME, snapshot->dm_name);
	(void)snprintf(line, sizeof(line),
		       "3 queue_if_no_path queue_mode bio 0 1 1 round-robin 0 1 1 %s 1", path);
	if (is_linear) {
		target.type = "linear";
		(void)snprintf(line, sizeof(line), "%s 0", path);
	} else if (dmdev_has_target(LOCAL_STORE_QUEUE_TARGET)) {
		target.type = LOCAL_STORE_QUEUE_TARGET;
		(void)snprintf(line, sizeof(line), "%s", path);
		reserve_add(snapshot, is_beside_merge, &target, line);
	}
	if (len_sect == target.len_sect && is_linear == !strcmp(type, "linear") &&
	    (strcmp(type, LOCAL_STORE_QUEUE_TARGET) != 0 || !strcmp(line, old_line)))
		return 0;
	return info.exists ? dmdev_renew(queue.uuid, &target, 1, false, cookie, err) :
			     dmdev_create(&create, &info.dev, err);
}

/* A linear map holds no I/O, and takes no message. */
static int queue_message(const char *snapshot, const char *message, struct cm_errmsg *err)
{
	struct data_device queue = queue_of(snapshot);

	return dmdev_is_type(queue.uuid, "linear") ? 0 : dmdev_message(queue.uuid, message, err);
}

int local_store_abort(const char *snapshot, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = dmdev_info(queue_of(snapshot).uuid, &info, err);

	return r || !info.has_live_table ? r : queue_message(snapshot, "fail_if_no_path", err);
}

bool local_store_fail_reads(const char *snapshot)
{
	struct cm_errmsg ignored;

	return dmdev_has_target(LOCAL_STORE_QUEUE_TARGET) &&
	       !dmdev_message(queue_of(snapshot).uuid, "fail_reads", &ignored);
}

static void reserve_message(const char *snapshot, const char *message)
{
	struct cm_errmsg ignored;

	if (dmdev_has_target_version(LOCAL_STORE_QUEUE_TARGET, 1, 1))
		(void)!queue_message(snapshot, message, &ignored);
}

void local_store_open_reserve(const char *snapshot)
{
	reserve_message(snapshot, "open_reserve");
}

void local_reserves_open(const char *origin)
{
	struct snapshot_list list;

	if (!stack_is_local(origin))
		return;
	stack_list(origin, &list);
	for (uint32_t i = 0; i < list.count; i++)
		local_store_open_reserve(list.dm_uuid[i]);
}

/* A merging store allocates nothing. */
static void reserves_close(const struct stack *stack)
{
	for (uint32_t i = 0; i < stack->mir->snapshot_count; i++)
		if (&stack->mir->snapshot[i] != stack->merging)
			reserve_message(stack->mir->snapshot[i].dm_uuid, "close_reserve");
}

void local_store_keep_queueing(const char *snapshot)
{
	struct cm_errmsg ignored;

	(void)!queue_message(snapshot, "queue_if_no_path", &ignored);
}

int local_store_invalidate(const char *vg, const char *snapshot, struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX];
	int r;

	(void)snprintf(request, sizeof(request), "snapshot-mark vg=%s store=%s set=1", vg,
		       snapshot);
	r = ctl_client_call(CLVMD_SOCKET, request, MARK_TIMEOUT_S, NULL, NULL, err);
	return r ? r : local_store_abort(snapshot, err);
}

/* Clears the header's valid flag, unless the header is not ours. */
static bool header_invalidate(const char *origin, const char *snapshot, uint32_t chunk_sect)
{
	static _Alignas(SNAP_BLOCK_BYTES) uint8_t block[SNAP_BLOCK_BYTES];
	char number[DEVICE_NUMBER_BYTES];
	struct cm_errmsg ignored;
	struct snap_label label;
	enum snap_cause cause;
	bool is_done;
	int fd;

	memcpy(label.store_uuid, snapshot + RECORD_VG_ID_LEN, SNAP_UUID_BYTES);
	memcpy(label.origin_uuid, origin + RECORD_VG_ID_LEN, SNAP_UUID_BYTES);
	if (device_number(device_layer(snapshot, MIR_STORE_LAYER).uuid, number, &ignored) ||
	    bdev_open(number, O_RDWR | O_DIRECT | O_DSYNC, &fd, &ignored))
		return false;
	is_done = pread(fd, block, sizeof(block), 0) == sizeof(block) &&
		  snap_header_decode(block, &label, chunk_sect, &cause) != SNAP_HEADER_UNKNOWN;
	snap_header_encode(block, &label, chunk_sect, SNAP_CAUSE_HEADER_FLAG);
	is_done = is_done && pwrite(fd, block, sizeof(block), 0) == sizeof(block);
	(void)close(fd);
	return is_done;
}

int local_store_record_invalid(const char *snapshot, struct cm_errmsg *err)
{
	struct local_store store;

	/* One that is invalid even without the status has the mark. */
	if (!local_store_read(CLVMD_LOCAL_STORES, snapshot, &store) || store.is_invalid ||
	    store.is_merging)
		return 0;
	local_store_read_status(&store);
	if (!store.is_invalid || header_invalidate(store.origin_uuid, snapshot, store.chunk_sect))
		return 0;
	return local_store_invalidate(store.vg, snapshot, err);
}

int local_store_retry(const struct mir_snapshot *snapshot, uint32_t *cookie, struct cm_errmsg *err)
{
	char path[DEVICE_NUMBER_BYTES], message[LINE_BYTES];
	int r;

	if (!store_is_reachable(snapshot)) {
		cm_err_set(err, "a PV of its store is missing");
		return -ENODEV;
	}
	r = queue_message(snapshot->dm_uuid, "queue_if_no_path", err);
	if (!r && !snapshot->mirror)	/* the PV may have another device now */
		r = act_store_up(&snapshot->store, cookie, err);
	if (!r)
		r = device_number(snapshot->store.dm_uuid, path, err);
	if (r)
		return r;
	(void)snprintf(message, sizeof(message), "reinstate_path %s", path);
	return queue_message(snapshot->dm_uuid, message, err);
}

/* ---- the targets ---- */

static struct record_path link_path(const char *snapshot)
{
	struct record_path path;

	(void)snprintf(path.text, sizeof(path.text), CLVMD_LOCAL_STORES "/%.68s", snapshot);
	return path;
}

static int link_create(const char *origin, const char *snapshot, struct cm_errmsg *err)
{
	(void)mkdir(CLVMD_LOCAL_STORES, 0755);
	if (!symlink(origin, link_path(snapshot).text) || errno == EEXIST)
		return 0;
	cm_err_set(err, "cannot write to " CLVMD_LOCAL_STORES ": %s", cm_strerror(-errno));
	return -EIO;
}

/* The line of both the snapshot and the snapshot-merge target. */
static int line_prepare(const struct stack *stack, const struct mir_snapshot *snapshot,
			char line[LINE_BYTES], struct cm_errmsg *err)
{
	char data[DEVICE_NUMBER_BYTES], queue[DEVICE_NUMBER_BYTES];
	int r = queue_start(snapshot, stack->merging && stack->merging != snapshot, stack->cookie,
			    err);

	if (!r)
		r = device_number(data_device_of(stack->mir->dm_uuid).uuid, data, err);
	if (!r)
		r = device_number(queue_of(snapshot->dm_uuid).uuid, queue, err);
	if (!r)
		(void)snprintf(line, LINE_BYTES, "%s %s P %u", data, queue, snapshot->chunk_sect);
	return r;
}

static int snapshot_run(const struct stack *stack, const struct mir_snapshot *snapshot,
			bool is_invalid, struct cm_errmsg *err)
{
	const char *type = is_invalid ? "error" : "snapshot";
	char line[LINE_BYTES] = "";
	struct dmdev_target target = { 0, snapshot->len_sect, type, line };
	int r = is_invalid ? 0 : line_prepare(stack, snapshot, line, err);

	return r ? r : device_start(stack, snapshot, &target, err);
}

static int snapshot_start(const struct stack *stack, const struct mir_snapshot *snapshot,
			  struct cm_errmsg *err)
{
	bool is_invalid = snapshot->is_marked_invalid;
	struct dmdev_info info;
	int r = link_create(stack->mir->dm_uuid, snapshot->dm_uuid, err);

	if (!r && snapshot == stack->merging)
		return dmdev_remove_forced(snapshot->dm_uuid, stack->cookie, err);
	if (!r)
		r = dmdev_info(snapshot->dm_uuid, &info, err);
	if (r || (info.has_live_table && !info.is_suspended))
		return r;
	if (!is_invalid && !store_is_reachable(snapshot)) {
		is_invalid = true;
		r = local_store_invalidate(stack->mir->vg_name, snapshot->dm_uuid, err);
	}
	if (r || !is_invalid)
		return r ? r : snapshot_run(stack, snapshot, false, err);
	/* lvs knows only dm-snapshot's own word for it, and warns of an error table. */
	if (!info.has_live_table &&
	    header_invalidate(stack->mir->dm_uuid, snapshot->dm_uuid, snapshot->chunk_sect) &&
	    !snapshot_run(stack, snapshot, false, err))
		return 0;
	return snapshot_run(stack, snapshot, true, err);
}

static int merge_start(const struct stack *stack, struct cm_errmsg *err)
{
	char line[LINE_BYTES];
	struct dmdev_target target = { 0, stack->mir->len_sect, "snapshot-merge", line };
	struct local_store store;
	int r = line_prepare(stack, stack->merging, line, err);

	if (r)
		return r;
	local_reserves_open(stack->mir->dm_uuid);	/* the resume makes the first copies */
	/* The kernel refuses a second table for a merge. */
	if (local_store_read(CLVMD_LOCAL_STORES, stack->merging->dm_uuid, &store) &&
	    store.is_merging)
		return dmdev_resume(stack->mir->dm_uuid, stack->cookie, err);
	return device_start(stack, NULL, &target, err);
}

/*
 * dm-snapshot stops a merge at an error of the origin, and takes no second table for it. Another
 * table therefore comes in between, which makes the kernel read the store again.
 */
int local_merge_restart(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err)
{
	const struct stack stack = { .mir = mir, .merging = stack_merging(mir), .cookie = cookie };
	struct dmdev_target target = { 0, mir->len_sect, "error", "" };
	const struct dmdev_create origin = {
		.dm_name = mir->dm_name, .dm_uuid = mir->dm_uuid, .is_read_only = mir->is_read_only,
		.target_count = 1, .target = &target, .cookie = cookie,
	};
	const struct data_device data = data_device_of(mir->dm_uuid);
	char line[LINE_BYTES];
	int r;

	CM_ASSERT(stack.merging);
	/* An error table does not hold the layer, without which the origin would map itself. */
	if (!data_device_is_layer(&data)) {
		cm_err_set(err, "to continue its merge, deactivate %s/%s", mir->vg_name,
			   mir->lv_name);
		return -ENODEV;
	}
	r = line_prepare(&stack, stack.merging, line, err) ?: dmdev_swap(&origin, err);
	if (r)
		return r;
	target = (struct dmdev_target){ 0, mir->len_sect, "snapshot-merge", line };
	local_reserves_open(mir->dm_uuid);
	r = dmdev_swap(&origin, err);
	reserves_close(&stack);
	return r;
}

/* The origin preserves only the snapshots that have a device, so those come first. */
static int origin_start(const struct stack *stack, struct cm_errmsg *err)
{
	const struct mir *mir = stack->mir;
	char data[DEVICE_NUMBER_BYTES];
	struct dmdev_target target = { 0, mir->len_sect, "snapshot-origin", data };
	int r = device_number(data_device_of(mir->dm_uuid).uuid, data, err);

	for (uint32_t i = 0; !r && i < mir->snapshot_count; i++)
		r = snapshot_start(stack, &mir->snapshot[i], err);
	if (r)
		return r;
	if (stack->merging)
		r = merge_start(stack, err);
	reserves_close(stack);
	return stack->merging ? r : device_start(stack, NULL, &target, err);
}

static int snapshot_update(const struct stack *stack, const struct mir_snapshot *snapshot,
			   struct cm_errmsg *err)
{
	struct local_store store;
	int r = device_layer_rename(queue_of(snapshot->dm_uuid).uuid, snapshot->dm_name, QUEUE_NAME,
				    stack->cookie, err);

	if (r || snapshot == stack->merging ||
	    !local_store_read(CLVMD_LOCAL_STORES, snapshot->dm_uuid, &store))
		return r;
	reserve_message(snapshot->dm_uuid, "close_reserve");	/* a suspend may have failed */
	/* Without a target it has missed writes. */
	if (!store.chunk_sect && !store.is_invalid)
		r = local_store_invalidate(stack->mir->vg_name, snapshot->dm_uuid, err);
	return r ? r : snapshot_run(stack, snapshot, store.is_invalid || !store.chunk_sect, err);
}

static int store_resize(const struct mir *store, uint32_t *cookie, struct cm_errmsg *err)
{
	const struct data_device device = data_device_for(store);
	struct local_store running = { .size_sect = 0 };
	bool is_beside_merge;

	(void)local_store_read(CLVMD_LOCAL_STORES, store->dm_uuid, &running);
	is_beside_merge = !running.is_merging &&
			  dmdev_is_type(store->top_dm_uuid, "snapshot-merge");
	return queue_start(&(struct mir_snapshot){
		.dm_name = store->dm_name, .dm_uuid = store->dm_uuid,
		.chunk_sect = store->chunk_sect, .len_sect = running.size_sect,
		.store = { .dm_uuid = device.uuid, .len_sect = store->len_sect } },
		is_beside_merge, cookie, err);
}

static bool has_full_store(const char *origin)
{
	struct snapshot_list list;
	struct local_store store;

	stack_list(origin, &list);
	for (uint32_t i = 0; i < list.count; i++)
		if (local_store_read(CLVMD_LOCAL_STORES, list.dm_uuid[i], &store) && store.is_full)
			return true;
	return false;
}

static int store_release(const char *snapshot, uint32_t *cookie, struct cm_errmsg *err)
{
	int r = dmdev_remove(queue_of(snapshot).uuid, DEVICE_OPEN_WAIT_MS, cookie, err);

	if (!r)
		(void)unlink(link_path(snapshot).text);
	return r;
}

const struct snapshot_driver local_driver = {
	.origin_start = origin_start, .snapshot_update = snapshot_update,
	.store_resize = store_resize, .store_release = store_release,
	.has_full_store = has_full_store,
};
