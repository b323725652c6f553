/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_stack.c - see snapshot_stack.h. */
#include "daemons/clvmd/kinds/snapshot_stack.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_limits.h"
#include "daemons/clvmd/kinds/snapshot_store.h"
#include "lib/activate/activate.h"
#include "lib/activate/data_device.h"
#include "lib/activate/local_store.h"
#include "lib/mirror/extent_map.h"

#define DIRECTORY	CLVMD_ORIGIN_SUFFIX
#define FLAG_LOCAL	"local"
#define FLAG_MERGE	CLVMD_ORIGIN_MERGE
#define PLAIN_LVM_STORE	"cow"	/* the layer of a store that plain LVM has activated */
#define OPEN_WAIT_MS	DEVICE_OPEN_WAIT_MS
#define OPEN_STEP_MS	100U
#define DRAIN_WAIT_S	20U

/* ---- the directory ---- */

static struct record_path entry_path(const char *origin, const char *snapshot)
{
	char suffix[sizeof(DIRECTORY) + CVW_DM_UUID_BYTES];

	(void)snprintf(suffix, sizeof(suffix), DIRECTORY "/%.68s", snapshot);
	return record_path(origin, suffix);
}

static int entry_create(const char *path, struct cm_errmsg *err)
{
	if (!mkdir(path, 0700) || errno == EEXIST)
		return 0;
	cm_err_set(err, "cannot create %s: %s", path, cm_strerror(-errno));
	return -EIO;
}

int stack_begin(const char *origin, struct cm_errmsg *err)
{
	return entry_create(record_path(origin, DIRECTORY).text, err);
}

bool stack_exists(const char *origin)
{
	return !access(record_path(origin, DIRECTORY).text, F_OK);
}

bool stack_has(const char *origin, const char *name)
{
	return !access(entry_path(origin, name).text, F_OK);
}

void stack_touch(const char *origin, const char *snapshot)
{
	(void)utimensat(AT_FDCWD, entry_path(origin, snapshot).text, NULL, 0);
}

int64_t stack_idle_s(const char *origin, const char *snapshot)
{
	struct stat st;

	return stat(entry_path(origin, snapshot).text, &st) ? -1 : llabs(time(NULL) - st.st_mtime);
}

bool stack_is_local(const char *origin)
{
	return stack_has(origin, FLAG_LOCAL);
}

int stack_merge_allow(const char *origin, struct cm_errmsg *err)
{
	return entry_create(entry_path(origin, FLAG_MERGE).text, err);
}

const struct mir_snapshot *stack_merging(const struct mir *mir)
{
	return mir->merging && !mir->merging->is_marked_invalid &&
	       local_merge_runs(mir->dm_uuid) ? mir->merging : NULL;
}

void stack_list(const char *origin, struct snapshot_list *list)
{
	list->count = 0;
	DIR_EACH(name, "%s", record_path(origin, DIRECTORY).text)
		if (list->count < MIR_SNAPSHOTS_MAX && cvw_dm_uuid_is_valid(name))
			memcpy(list->dm_uuid[list->count++], name, CVW_DM_UUID_BYTES);
}

/* ---- down ---- */

static void on_alarm(int signal_nr)
{
	(void)signal_nr;
}

/* The mirror below may hold writes until a repair, which needs this worker's lock file. */
void stack_drain_alarm(void)
{
	sigset_t only_alarm;

	(void)sigemptyset(&only_alarm);
	(void)sigaddset(&only_alarm, SIGALRM);
	(void)sigaction(SIGALRM, &(struct sigaction){ .sa_handler = on_alarm }, NULL);
	(void)sigprocmask(SIG_UNBLOCK, &only_alarm, NULL);
	(void)alarm(DRAIN_WAIT_S);
}

int stack_origin_suspend(const struct work *w, struct cm_errmsg *err)
{
	int r;

	/* The writes to a merging origin can exceed a reserve, so the suspend rather fails. */
	if (!dmdev_is_type(w->dm_uuid, "snapshot-merge"))
		local_reserves_open(w->dm_uuid);
	stack_drain_alarm();
	r = dmdev_suspend(w->dm_uuid, err);
	if (!alarm(0) && r)
		cm_err_set(err, "I/O to %s/%s does not complete: see cmirrorctl status", w->vg,
			   w->lv);
	return r;
}

int stack_check_closed(const char *snapshot, struct cm_errmsg *err)
{
	struct dmdev_info info;

	for (uint32_t waited_ms = 0; waited_ms <= OPEN_WAIT_MS; waited_ms += OPEN_STEP_MS) {
		int r = dmdev_info(snapshot, &info, err);

		if (r || !info.open_count)
			return r;
		(void)poll(NULL, 0, OPEN_STEP_MS);
	}
	cm_err_set(err, "snapshot /dev/mapper/%s is in use (open count %u): unmount or close it "
		   "first", info.name, info.open_count);
	return -EBUSY;
}

int stack_check_room(const char *origin, struct cm_errmsg *err)
{
	if (!(stack_is_local(origin) ? &local_driver : &cluster_driver)->has_full_store(origin))
		return 0;
	cm_err_set(err, "writes wait for the extension of a full snapshot: try again");
	return LV_CHANGE_E_FULL;
}

static int layer_remove(const char *snapshot, const char *layer, uint32_t *cookie,
			struct cm_errmsg *err)
{
	return dmdev_remove(device_layer(snapshot, layer).uuid, OPEN_WAIT_MS, cookie, err);
}

int stack_store_stop(const char *origin, const char *snapshot, uint32_t *cookie,
		     struct cm_errmsg *err)
{
	struct local_store store;
	int r;

	/* The suspended origin still has it open, so it goes after that table. */
	if (local_store_read(CLVMD_LOCAL_STORES, snapshot, &store) && store.is_merging)
		return 0;
	r = dmdev_remove_forced(snapshot, cookie, err);
	if (!r)
		r = cluster_driver.store_release(snapshot, cookie, err);
	if (!r)
		r = local_driver.store_release(snapshot, cookie, err);
	if (!r)
		r = layer_remove(snapshot, PLAIN_LVM_STORE, cookie, err);
	if (!r)
		r = store_down(snapshot, cookie, err);
	if (!r)
		(void)rmdir(entry_path(origin, snapshot).text);
	return r;
}

int stack_stores_stop(const char *origin, const struct mir *kept, uint32_t *cookie,
		      struct cm_errmsg *err)
{
	struct snapshot_list list;
	int r = 0;

	stack_list(origin, &list);
	for (uint32_t i = 0; !r && i < list.count; i++)
		if (!kept || !mir_snapshot_find(kept, list.dm_uuid[i]))
			r = stack_store_stop(origin, list.dm_uuid[i], cookie, err);
	return r;
}

int stack_end(const char *origin, uint32_t *cookie, struct cm_errmsg *err)
{
	int r = stack_stores_stop(origin, NULL, cookie, err);

	if (r)
		return r;
	(void)rmdir(entry_path(origin, FLAG_MERGE).text);
	(void)rmdir(entry_path(origin, FLAG_LOCAL).text);
	(void)rmdir(record_path(origin, DIRECTORY).text);
	return 0;
}

/* ---- choosing the driver ---- */

static bool uses_cluster_driver(const char *origin)
{
	struct snapshot_list list;

	stack_list(origin, &list);
	return list.count && !stack_is_local(origin);
}

int stack_check_node(const char *origin, bool is_exclusive, uint32_t new_count,
		     struct cm_errmsg *err)
{
	int r = cluster_check_node(new_count, err);

	return r && is_exclusive && !uses_cluster_driver(origin) ? local_check_node(err) : r;
}

static bool needs_local_driver(const struct stack *stack)
{
	const struct mir *mir = stack->mir;
	struct cm_errmsg ignored;
	struct record record;

	if (record_read(mir->dm_uuid, &record) || !record.is_exclusive)
		return false;
	if (stack->merging || cluster_check_limits(mir, &ignored))
		return true;
	return !uses_cluster_driver(mir->dm_uuid) &&
	       (cluster_check_node(mir->snapshot_count, &ignored) ||
		cluster_check_memory(mir, &ignored));
}

/* Afterwards the disk has all that the target knew, or the snapshot is marked. */
static int snapshot_suspend(const struct mir *mir, const char *snapshot, bool is_foreign,
			    struct cm_errmsg *err)
{
	char status[DMDEV_PARAMS_BYTES];
	struct dmdev_info info;
	int r = dmdev_info(snapshot, &info, err);

	if (r || !info.has_live_table)
		return r;
	r = dmdev_suspend(snapshot, err);
	if (!r && is_foreign && dmdev_status(snapshot, status) && !strcmp(status, "Invalid"))
		r = local_store_invalidate(mir->vg_name, snapshot, err);
	return r ? r : local_store_record_invalid(snapshot, err);
}

/* The flag changes only while no target of the other driver runs. */
static int driver_select(const struct stack *stack, bool is_local, struct cm_errmsg *err)
{
	const struct mir *mir = stack->mir;
	bool is_switch = is_local != stack_is_local(mir->dm_uuid);
	struct dmdev_info foreign;
	int r = 0;

	for (uint32_t i = 0; !r && i < mir->snapshot_count; i++) {
		const char *snapshot = mir->snapshot[i].dm_uuid;

		r = dmdev_info(device_layer(snapshot, PLAIN_LVM_STORE).uuid, &foreign, err);
		if (!r && (is_switch || foreign.exists))
			r = snapshot_suspend(mir, snapshot, foreign.exists, err);
		if (!r && is_switch && is_local)
			r = cluster_driver.store_release(snapshot, stack->cookie, err);
	}
	if (!r && is_local)
		return entry_create(entry_path(mir->dm_uuid, FLAG_LOCAL).text, err);
	if (!r)
		(void)rmdir(entry_path(mir->dm_uuid, FLAG_LOCAL).text);
	return r;
}

/* ---- up ---- */

static int stores_start(const struct mir *mir, const struct work *activation, uint32_t *cookie,
			struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = 0; !r && i < mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &mir->snapshot[i];
		struct dmdev_info info;

		r = entry_create(entry_path(mir->dm_uuid, snapshot->dm_uuid).text, err);
		if (!r)
			r = dmdev_info(snapshot->store.dm_uuid, &info, err);
		if (!r && !info.has_live_table)
			r = store_up(snapshot, activation, cookie, err);
	}
	return r;
}

int stack_origin_start(const struct mir *mir, const struct work *activation, uint32_t *cookie,
		       struct cm_errmsg *err)
{
	const struct stack stack = { mir, stack_merging(mir), cookie };
	bool is_local = needs_local_driver(&stack);
	int r = stack_stores_stop(mir->dm_uuid, mir, cookie, err);

	if (!stack.merging)
		(void)rmdir(entry_path(mir->dm_uuid, FLAG_MERGE).text);
	if (!r)
		r = driver_select(&stack, is_local, err);
	if (!r)
		r = stores_start(mir, activation, cookie, err);
	if (!r && activation && stack.merging)
		r = store_mark_merging(stack.merging, err);
	if (!r)
		r = (is_local ? &local_driver : &cluster_driver)->origin_start(&stack, err);
	return r ? r : stack_stores_stop(mir->dm_uuid, mir, cookie, err);
}

static int snapshot_update(const struct stack *stack, const struct mir_snapshot *snapshot,
			   struct cm_errmsg *err)
{
	bool is_local = stack_is_local(stack->mir->dm_uuid);
	const struct snapshot_driver *driver = is_local ? &local_driver : &cluster_driver;
	int r = store_up(snapshot, NULL, stack->cookie, err);

	if (!r)		/* before the driver uses new extents, which may have a write cache */
		r = snapshot_limits_update(stack->mir->dm_uuid, snapshot->dm_uuid, stack->cookie,
					   err);
	if (!r)
		r = driver->snapshot_update(stack, snapshot, err);
	if (!r && !is_local)
		r = local_driver.store_release(snapshot->dm_uuid, stack->cookie, err);
	return r ? r : layer_remove(snapshot->dm_uuid, PLAIN_LVM_STORE, stack->cookie, err);
}

int stack_snapshots_start(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err)
{
	const struct stack stack = { mir, stack_merging(mir), cookie };

	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &mir->snapshot[i];
		int r;

		if (!stack_has(mir->dm_uuid, snapshot->dm_uuid))
			continue;	/* the origin does not preserve it */
		r = snapshot_update(&stack, snapshot, err);
		if (r) {
			cm_err_wrap(err, "snapshot %s/%s is not ready", mir->vg_name,
				    snapshot->store.lv_name);
			return r;
		}
	}
	return 0;
}

int stack_store_changed(const struct mir *store, uint32_t *cookie, struct cm_errmsg *err)
{
	bool is_local = stack_is_local(store->top_dm_uuid);
	int r, fd = record_lock(store->top_dm_uuid, OPEN_WAIT_MS);

	if (fd < 0 || snapshot_limits_update(store->top_dm_uuid, store->dm_uuid, cookie, err))
		work_say("log %s/%s keeps its queue limits", store->vg_name, store->lv_name);
	r = (is_local ? &local_driver : &cluster_driver)->store_resize(store, cookie, err);
	if (fd >= 0)
		(void)close(fd);
	return r;
}

/* ---- PVs that return as other devices ---- */

static bool has_vanished_device(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	return !dmdev_info(data_device_of(dm_uuid).uuid, &info, &ignored) && info.has_live_table &&
	       extent_map_has_vanished(info.dev);
}

bool stack_has_vanished_device(const char *origin)
{
	bool has_vanished = has_vanished_device(origin);
	struct snapshot_list list;

	stack_list(origin, &list);
	for (uint32_t i = 0; !has_vanished && i < list.count; i++)
		has_vanished = has_vanished_device(list.dm_uuid[i]);
	return has_vanished;
}

int stack_relocate(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err)
{
	int r = 0;

	if (mir->is_plain && mir_sub_is_complete(&mir->self))
		r = act_plain_renew(mir, cookie, err);
	for (uint32_t i = 0; !r && i < mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &mir->snapshot[i];

		if (!snapshot->mirror && stack_has(mir->dm_uuid, snapshot->dm_uuid) &&
		    has_vanished_device(snapshot->dm_uuid))
			r = store_up(snapshot, NULL, cookie, err);
	}
	return r;
}
