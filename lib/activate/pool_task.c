/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/pool_task.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "lib/daemon/cluster_request.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/device/mount_table.h"
#include "lib/locking/lvmlockd.h"
#include "lib/metadata/thin_transaction.h"
#include "lib/store/bdev.h"

#define TASK_WAIT_MS	300000U	/* Other commands may be waiting for the VG lock. */
#define SETTLE_S	90	/* A failed owner has to be fenced first. */
#define OPEN_WAIT_MS	3000U	/* udev reads a volume after a writer has closed it. */
#define OPEN_STEP_MS	100
#define FREEZE_CHUNKS	64

#define TEXT_SET(field, text) ((void)snprintf(field, sizeof(field), "%s", text))
/* Holds POOL_LOCK_DEVICES to the end of the block, unless @name is negative. */
#define DEVICES_LOCKED(name, task, err) [[gnu::cleanup(lock_close)]] const int (name) = \
	devices_lock(task, err)

static int devices_lock(const struct pool_task *task, struct cm_errmsg *err)
{
	return pool_lock(task->record.dm_uuid, POOL_LOCK_DEVICES, SETTLE_S * 1000U, err);
}

static void lock_close(const int *fd)
{
	if (*fd >= 0)
		(void)close(*fd);
}

int pool_settle(const char *dm_uuid, struct cm_errmsg *err)
{
	char request[sizeof("pool dm_uuid=") + POOL_DM_UUID_BYTES];
	int r;

	(void)snprintf(request, sizeof(request), "pool dm_uuid=%s", dm_uuid);
	r = ctl_client_call(CLVMD_SOCKET, request, SETTLE_S, NULL, NULL, err);
	if (r == -ETIMEDOUT)
		cm_err_set(err, "its pool has not started or stopped within %d s: see cmirrorctl "
			   "status on the nodes that use it", SETTLE_S);
	return r;
}

int pool_task_begin(struct pool_task *task, const char *dm_uuid, struct cm_errmsg *err)
{
	int r, fd = pool_lock(dm_uuid, POOL_LOCK_TASK, TASK_WAIT_MS, err);

	if (fd < 0)
		return fd;
	*task = (struct pool_task){ .task_fd = fd, .pin_fd = -1 };
	TEXT_SET(task->record.dm_uuid, dm_uuid);
	r = pool_record_read(dm_uuid, &task->record);
	task->record.is_held = false;
	if (r != -EBADMSG)
		return 0;
	cm_err_set(err, "the record of its pool in " CM_RUN_DIR " is damaged");
	(void)close(fd);
	return r;
}

int pool_task_settle(struct pool_task *task, struct cm_errmsg *err)
{
	int r = 0;

	/* udev's probe of a new volume must not fetch the pool back later. */
	dmdev_udev_wait(&task->cookie);
	lock_close(&task->pin_fd);
	task->pin_fd = -1;
	if (*task->record.name)
		r = pool_settle(task->record.dm_uuid, err);
	task->is_released = !r && !task->record.volume_count;
	return r;
}

void pool_task_end(struct pool_task *task)
{
	if (task->is_released)
		pool_record_remove(task->record.dm_uuid);
	lock_close(&task->task_fd);
	pool_record_free(&task->record);
}

int pool_task_pin(struct pool_task *task, struct cm_errmsg *err)
{
	int r, fd;

	if (task->pin_fd >= 0)
		return 0;
	fd = pool_lock(task->record.dm_uuid, POOL_LOCK_PIN, SETTLE_S * 1000U, err);
	if (fd < 0)
		return fd;
	r = pool_settle(task->record.dm_uuid, err);
	if (r)
		(void)close(fd);
	else
		task->pin_fd = fd;
	return r;
}

struct support {
	char node[128];
	long code;
	struct cm_errmsg first;
};

static void support_line(void *ctx, const char *key, const char *value)
{
	struct support *support = ctx;

	if (!strcmp(key, "node"))
		TEXT_SET(support->node, value);
	else if (!strcmp(key, "code"))
		support->code = strtol(value, NULL, 10);
	else if (!strcmp(key, "text") && support->code && !*support->first.text)
		cm_err_set(&support->first, "%s cannot run thin pools: %s", support->node,
			   support->code == -EOPNOTSUPP ? "upgrade cmirror there" : value);
}

int pool_support_check(struct cm_errmsg *err)
{
	struct support support = {};
	int r = cluster_request(SETTLE_S, support_line, &support, err, "pool-support");

	if (r || !*support.first.text)
		return r;
	*err = support.first;
	return -EOPNOTSUPP;
}

/* ---- the record ---- */

static void features_describe(const struct thin_pool *pool, struct pool_record *record)
{
	static const char *const discards[] = {
		[THIN_DISCARDS_IGNORE] = " ignore_discard",
		[THIN_DISCARDS_NO_PASSDOWN] = " no_discard_passdown", [THIN_DISCARDS_PASSDOWN] = "",
	};

	(void)snprintf(record->features, sizeof(record->features), "%d%s%s",
		       !pool->zeroes_new_chunks + (pool->discards != THIN_DISCARDS_PASSDOWN),
		       pool->zeroes_new_chunks ? "" : " skip_block_zeroing",
		       discards[pool->discards]);
}

static void volume_describe(const struct thin_volume *volume, struct pool_volume *entry)
{
	TEXT_SET(entry->name, volume->name);
	TEXT_SET(entry->lv_uuid, volume->uuid);
	TEXT_SET(entry->template_dm_uuid, volume->template_dm_uuid ?: "");
	entry->len_sect = volume->len_sect;
	entry->device_id = volume->device_id;
	entry->is_read_only = volume->is_read_only;
}

static int volumes_rename(struct pool_task *task, const struct thin_pool *pool,
			  struct cm_errmsg *err)
{
	int r = 0;

	for (size_t i = 0; !r && i < pool->volume_count; i++) {
		const struct thin_volume *v = &pool->volume[i];
		struct dmdev_info info = {};

		if (pool_record_volume(&task->record, v->dm_uuid))
			r = dmdev_info(v->dm_uuid, &info, err);
		if (!r && info.exists)
			r = dmdev_rename(&info, v->dm_name, v->dm_uuid, false, &task->cookie, err);
	}
	return r;
}

int pool_task_describe(struct pool_task *task, const struct thin_pool *pool,
		       const struct autoextend_policy *growth, struct cm_errmsg *err)
{
	struct pool_record *record = &task->record;
	DEVICES_LOCKED(lock, task, err);
	int r;

	if (lock < 0)
		return lock;
	TEXT_SET(record->vg, pool->data.vg_name);
	TEXT_SET(record->name, pool->name);
	TEXT_SET(record->dm_name, pool->dm_name);
	TEXT_SET(record->vg_lock_args, pool->data.vg_lock_args);
	TEXT_SET(record->data_dm_uuid, pool->data.dm_uuid);
	TEXT_SET(record->metadata_dm_uuid, pool->metadata.dm_uuid);
	features_describe(pool, record);
	record->chunk_sect = pool->chunk_sect;
	record->is_new = !pool->transaction_id;
	record->growth_threshold = growth->threshold;
	record->growth_percent = growth->percent;
	record->virtual_sect = 0;
	for (size_t i = 0; i < pool->volume_count; i++) {
		struct pool_volume *entry = pool_record_volume(record, pool->volume[i].dm_uuid);

		record->virtual_sect += pool->volume[i].origin ? 0 : pool->volume[i].len_sect;
		if (entry)
			volume_describe(&pool->volume[i], entry);
	}
	r = pool_record_write(record, err);
	if (r || record->is_held)
		return r;
	/* Without a pin, the tables of a pool that runs here are left to clvmd. */
	if (task->pin_fd < 0)
		return pool_device_exists(record->dm_uuid) ? 0 :
		       pool_devices_stand_by(record, &task->cookie, err);
	return volumes_rename(task, pool, err) ?: pool_devices_run(record, &task->cookie, err);
}

/* ---- transactions ---- */

static int message_send(void *record, const char *message)
{
	struct cm_errmsg ignored;

	return dmdev_message(pool_device_of(((struct pool_record *)record)->dm_uuid).uuid, message,
			     &ignored);
}

static int status_read(void *record, struct thin_status *out)
{
	struct pool_status status;
	struct cm_errmsg ignored;
	int r = pool_status_read(record, &status, &ignored);

	if (!r)
		*out = (struct thin_status){ status.transaction_id, !status.is_broken };
	return r;
}

static struct thin_device device_of(struct pool_task *task)
{
	CM_ASSERT(task->pin_fd >= 0);
	return (struct thin_device){ message_send, status_read, &task->record };
}

int pool_task_prepare(struct pool_task *task, const struct thin_pool *edited, struct cm_errmsg *err)
{
	const struct thin_device device = device_of(task);
	DEVICES_LOCKED(lock, task, err);

	return lock < 0 ? lock : thin_transaction_prepare(edited, &device, err);
}

/*
 * Writes out what this node has cached for the volume, and tells whether it is mounted. That may
 * need a larger pool, and the pool cannot grow while a suspend waits.
 */
static bool cache_write_out(const struct dmdev_info *info)
{
	struct cm_errmsg ignored;
	char number[24];
	bool is_mounted = false;
	int fd = -1;

	MOUNT_EACH(entry, MOUNT_TABLE) {
		if (is_mounted || mount_device(&entry) != makedev(info->dev.major, info->dev.minor))
			continue;
		is_mounted = true;
		fd = open(entry.point, O_RDONLY | O_CLOEXEC);
		(void)syncfs(fd);
	}
	(void)snprintf(number, sizeof(number), "%u:%u", info->dev.major, info->dev.minor);
	if (!is_mounted && !bdev_open(number, O_RDONLY, &fd, &ignored))
		(void)fsync(fd);
	lock_close(&fd);
	return is_mounted;
}

struct origins {
	size_t count;
	struct origin {
		const char *dm_uuid;
		bool is_mounted;
	} *at;
};

/* Finds the active origins of the queued snapshots, and writes out their caches. */
static int origins_prepare(const struct thin_pool *pool, struct origins *origins,
			   struct cm_errmsg *err)
{
	origins->at = calloc(pool->message_count + 1, sizeof(*origins->at));
	CM_ASSERT(origins->at);
	for (size_t i = 0; i < pool->message_count; i++) {
		const struct thin_volume *created = pool->message[i].created;
		struct dmdev_info info = {};

		if (created && created->origin && dmdev_info(created->origin->dm_uuid, &info, err))
			return -EIO;
		if (info.has_live_table && !dmdev_is_type(created->origin->dm_uuid, "error"))
			origins->at[origins->count++] =
				(struct origin){ created->origin->dm_uuid, cache_write_out(&info) };
	}
	return 0;
}

/* A freeze and a thaw write to the volume, and the pool cannot grow until they have ended. */
static bool has_room_to_freeze(const struct pool_record *record)
{
	struct pool_status status;
	struct cm_errmsg ignored;

	return !pool_status_read(record, &status, &ignored) && !status.is_full &&
	       status.usage.data_sect - status.usage.data_used_sect >=
		       (uint64_t)FREEZE_CHUNKS * record->chunk_sect;
}

static int origins_suspend(const struct pool_task *task, const struct origins *origins,
			   struct cm_errmsg *err)
{
	int r = 0;

	for (const struct origin *o = origins->at; !r && o < origins->at + origins->count; o++)
		r = o->is_mounted && has_room_to_freeze(&task->record) ?
		    dmdev_freeze(o->dm_uuid, err) : dmdev_suspend(o->dm_uuid, err);
	return r;
}

/* No origin is resumed before all snapshots are taken, so they show one instant. */
int pool_tasks_finish(const struct pool_commit *commit, size_t count, struct cm_errmsg *err)
{
	struct origins origins[POOL_TASKS_MAX] = {};
	struct cm_errmsg later;
	int r = 0, lock[POOL_TASKS_MAX];
	size_t locked = 0;

	CM_ASSERT(count <= POOL_TASKS_MAX);
	for (size_t i = 0; !r && i < count; i++)
		r = origins_prepare(commit[i].pool, &origins[i], err);
	while (!r && locked < count) {
		lock[locked] = devices_lock(commit[locked].task, err);
		if (lock[locked] < 0)
			r = lock[locked];
		else
			locked++;
	}
	for (size_t i = 0; !r && i < count; i++)
		r = origins_suspend(commit[i].task, &origins[i], err);
	for (size_t i = 0; !r && i < count; i++) {
		const struct thin_device device = device_of(commit[i].task);

		r = thin_transaction_finish(commit[i].pool, &device, err);
	}
	for (size_t i = 0; i < locked; i++) {
		struct pool_task *task = commit[i].task;

		if (origins[i].count)	/* If this fails, clvmd tries again when the pin ends. */
			(void)!pool_devices_run(&task->record, &task->cookie, &later);
		lock_close(&lock[i]);
	}
	for (size_t i = 0; i < count; i++)
		free(origins[i].at);
	return r;
}

/* ---- volumes ---- */

static int lock_set(const struct pool_record *record, const struct pool_volume *entry,
		    enum lvmlockd_mode mode, struct cm_errmsg *err)
{
	const struct lvmlockd_lv lv = {
		record->vg, record->vg_lock_args, entry->name, entry->lv_uuid, "dlm", NULL,
	};

	return lvmlockd_lock_lv(&lv, mode, err);
}

/* The entry comes first, so that a deactivation finds the lock of a command that was killed. */
int pool_task_lock(struct pool_task *task, const struct thin_volume *volume, bool is_exclusive,
		   struct cm_errmsg *err)
{
	struct pool_record *record = &task->record;
	bool was_listed = pool_record_volume(record, volume->dm_uuid);
	struct pool_volume *entry = pool_record_add(record, volume->dm_uuid);
	struct cm_errmsg ignored;
	int r = 0;

	if (!was_listed) {
		volume_describe(volume, entry);
		r = pool_record_write(record, err);
	}
	r = r ?: lock_set(record, entry, is_exclusive ? LVMLOCKD_EX : LVMLOCKD_SH, err);
	if (!r) {
		entry->is_exclusive = is_exclusive;
		return pool_record_write(record, err);
	}
	if (!was_listed && r != -ETIMEDOUT) {	/* A late grant is still possible then. */
		pool_record_drop(record, entry);
		(void)!pool_record_write(record, &ignored);
	}
	return r;
}

int pool_task_start(struct pool_task *task, const struct thin_volume *volume, struct cm_errmsg *err)
{
	const struct pool_volume *entry = pool_record_volume(&task->record, volume->dm_uuid);
	/* This process may be killed, so clvmd must know the pool before I/O can wait. */
	int r = task->pin_fd < 0 ? pool_settle(task->record.dm_uuid, err) : 0;

	CM_ASSERT(entry);
	if (r)
		return r;
	DEVICES_LOCKED(lock, task, err);

	if (lock < 0)
		return lock;
	return dmdev_udev_has_room(err) ?:
	       pool_volume_create(&task->record, entry, volume->dm_name, task->pin_fd >= 0,
				  &task->cookie, err);
}

/* The pool must be able to move while this waits for a last reader. */
int pool_task_stop(struct pool_task *task, const char *dm_uuid, struct cm_errmsg *err)
{
	dmdev_udev_wait(&task->cookie);
	for (unsigned int waited_ms = 0;; waited_ms += OPEN_STEP_MS) {
		int r, lock = devices_lock(task, err);

		r = lock < 0 ? lock : dmdev_remove(dm_uuid, 0, &task->cookie, err);
		lock_close(&lock);
		if (!r || lock < 0 || waited_ms >= OPEN_WAIT_MS)
			return r;
		(void)poll(NULL, 0, OPEN_STEP_MS);
	}
}

int pool_task_release(struct pool_task *task, const char *dm_uuid, struct cm_errmsg *err)
{
	struct pool_volume *entry = pool_record_volume(&task->record, dm_uuid);
	int r;

	if (!entry)
		return 0;
	r = pool_task_stop(task, dm_uuid, err);
	if (r)
		return r;
	/* Without quorum, lvmlockd keeps the request for later. The pool need not wait for that. */
	if (!task->keeps_locks)
		r = lock_set(&task->record, entry, LVMLOCKD_UN, err);
	if (r && r != -ETIMEDOUT)
		return r;
	task->has_timed_out |= r == -ETIMEDOUT;
	pool_record_drop(&task->record, entry);
	return pool_record_write(&task->record, err);
}
