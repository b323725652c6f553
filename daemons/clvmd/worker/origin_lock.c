/* SPDX-License-Identifier: GPL-2.0-only */
/* origin_lock.c - see origin_lock.h. The file DM_UUID.origin_lock spans the locks. */
#include "daemons/clvmd/worker/origin_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/locking/lvmlockd.h"
#include "lib/locking/vg_lockspace.h"
#include "lib/metadata/mir.h"

#define MARKER		".origin_lock"
#define SWITCH_WAIT_MS	15000U
#define PEERS_WAIT_MS	60000U	/* they may wait for udev first; less than HOST_TIMEOUT_S */
#define SWITCH_STEP_MS	20

struct lock {
	char uuid[MIR_UUID_BYTES], alias_uuid[MIR_UUID_BYTES];
	/* lvmlockd stops a lockspace in which it holds no LV lock, so it gets one on an alias. */
	struct lvmlockd_lv lv, alias;
	struct record_path marker;
};

static void lock_init(struct lock *lock, const struct record *record)
{
	record_lv_uuid(record_locked(record), lock->uuid);
	record_lv_uuid(record->dm_uuid, lock->alias_uuid);
	lock->alias_uuid[6] = '_';	/* in place of the first dash */
	lock->lv = (struct lvmlockd_lv){
		.vg_name = record->vg, .vg_lock_args = record->vg_lock_args, .lv_name = record->lv,
		.lv_uuid = lock->uuid, .lv_lock_args = record->lv_lock_args,
	};
	lock->alias = lock->lv;
	lock->alias.lv_uuid = lock->alias_uuid;
	lock->marker = record_path(record->dm_uuid, MARKER);
}

static int explain(const struct lock *lock, int r, struct cm_errmsg *err)
{
	if (r == -EAGAIN)
		cm_err_set(err, "%s/%s is active on another node, exclusively or through plain "
			   "LVM: deactivate it there first", lock->lv.vg_name, lock->lv.lv_name);
	else if (r)
		cm_err_set(err, "cannot change the lock of %s/%s: %s", lock->lv.vg_name,
			   lock->lv.lv_name, cm_strerror(r));
	return r;
}

static int mode_take(const struct lock *lock, enum vg_lockspace_mode mode, struct cm_errmsg *err)
{
	return explain(lock, vg_lockspace_lock(lock->lv.vg_name, lock->uuid, mode), err);
}

static int mode_drop(const struct lock *lock, enum vg_lockspace_mode mode, struct cm_errmsg *err)
{
	return explain(lock, vg_lockspace_unlock(lock->lv.vg_name, lock->uuid, mode), err);
}

static bool should_retry(int r, uint64_t end_ms)
{
	if (r != -EAGAIN || cm_clock_ms() >= end_ms)
		return false;
	(void)poll(NULL, 0, SWITCH_STEP_MS);
	return true;
}

/* Names the running lvmlockd, as the marker's time. Only equality counts: the clock can be set. */
static struct timespec daemon_stamp(void)
{
	struct stat socket;

	if (stat(LVMLOCKD_SOCKET, &socket))
		return (struct timespec){ 0, 0 };
	return (struct timespec){ socket.st_mtim.tv_sec + 1, socket.st_mtim.tv_nsec };
}

static int acquire(const struct lock *lock, uint64_t end_ms, struct cm_errmsg *err)
{
	const struct timespec times[2] = { { .tv_nsec = UTIME_OMIT }, daemon_stamp() };
	int r;

	if (mknod(lock->marker.text, S_IFREG | 0600, 0) && errno != EEXIST)
		return explain(lock, -errno, err);
	r = lvmlockd_lock_lv(&lock->alias, LVMLOCKD_SH, err);
	if (!r)
		r = mode_take(lock, VG_LOCKSPACE_CR, err);
	if (!r)
		r = lvmlockd_lock_lv(&lock->lv, LVMLOCKD_UN, err);
	if (r)
		return r;
	do
		r = mode_take(lock, VG_LOCKSPACE_CW, err);
	while (should_retry(r, end_ms));
	if (!r)
		(void)utimensat(AT_FDCWD, lock->marker.text, times, 0);
	return r;
}

bool origin_lock_is_outdated(const struct record *record)
{
	struct timespec stamp = daemon_stamp();
	struct stat marker;

	return stamp.tv_sec && !stat(record_path(record->dm_uuid, MARKER).text, &marker) &&
	       (marker.st_mtim.tv_sec != stamp.tv_sec || marker.st_mtim.tv_nsec != stamp.tv_nsec);
}

/* Each step keeps a mode that excludes another node's exclusive lock. */
static int exclusive_take(const struct lock *lock, const struct record *record,
			  struct cm_errmsg *err)
{
	struct cm_errmsg ignored;
	int r;

	if (access(lock->marker.text, F_OK))
		return lvmlockd_lock_lv(&lock->lv, LVMLOCKD_EX, err);
	r = mode_drop(lock, VG_LOCKSPACE_CW, err);
	if (!r)
		r = lvmlockd_lock_lv(&lock->lv, LVMLOCKD_SH, err);
	if (!r)
		r = origin_lock_release(record, err);
	if (!r)
		r = lvmlockd_lock_lv(&lock->lv, LVMLOCKD_EX, err);
	if (r == -EAGAIN)
		cm_err_set(err, "%s/%s is active on another node: deactivate it there first",
			   record->vg, record->lv);
	return r && acquire(lock, cm_clock_ms() + SWITCH_WAIT_MS, &ignored) ? -ENOLCK : r;
}

int origin_lock_query(const struct record *record, bool *is_exclusive, struct cm_errmsg *err)
{
	enum lvmlockd_mode mode = LVMLOCKD_UN;
	struct lock lock;
	int r;

	lock_init(&lock, record);
	r = *record->lv_lock_args ? lvmlockd_query_lv(&lock.lv, &mode, err) : 0;
	if (!r)
		*is_exclusive = mode == LVMLOCKD_EX;
	return r;
}

int origin_lock_take(const struct record *record, struct cm_errmsg *err)
{
	bool was_held, was_exclusive = false;
	struct cm_errmsg ignored;
	struct lock lock;
	int r;

	lock_init(&lock, record);
	if (record->is_exclusive)
		return exclusive_take(&lock, record, err);
	was_held = !access(lock.marker.text, F_OK);
	/* Plain LVM also keeps its exclusive lock after some commands on an inactive LV. */
	r = origin_lock_query(record, &was_exclusive, err);
	if (!r && was_exclusive)
		r = lvmlockd_lock_lv(&lock.lv, LVMLOCKD_SH, err);
	if (!r)
		r = acquire(&lock, 0, err);
	if (r && !was_held && record->phase != RECORD_ACTIVE)
		(void)!origin_lock_release(record, &ignored);
	return r;
}

int origin_lock_release(const struct record *record, struct cm_errmsg *err)
{
	struct lock lock;
	int r;

	lock_init(&lock, record);
	if (access(lock.marker.text, F_OK))
		return 0;
	/* First, because it has a timeout if the DLM is blocked. */
	r = lvmlockd_lock_lv(&lock.alias, LVMLOCKD_UN, err);
	if (!r)
		r = mode_drop(&lock, VG_LOCKSPACE_CW, err);
	if (!r)
		r = mode_drop(&lock, VG_LOCKSPACE_CR, err);
	if (!r)
		(void)unlink(lock.marker.text);
	return r;
}

int origin_lock_from_shared(const struct record *record, struct cm_errmsg *err)
{
	enum lvmlockd_mode mode;
	struct lock lock;
	int r;

	if (!*record->lv_lock_args)
		return 0;
	lock_init(&lock, record);
	r = lvmlockd_query_lv(&lock.lv, &mode, err);
	return r || mode == LVMLOCKD_EX ? r : acquire(&lock, cm_clock_ms() + SWITCH_WAIT_MS, err);
}

int origin_lock_to_shared(const struct record *record, bool is_resumed, struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + (is_resumed ? PEERS_WAIT_MS : SWITCH_WAIT_MS);
	struct lock lock;
	int r;

	lock_init(&lock, record);
	if (access(lock.marker.text, F_OK))
		return 0;
	r = mode_drop(&lock, VG_LOCKSPACE_CW, err);
	if (r)
		return r;
	do
		r = lvmlockd_lock_lv(&lock.lv, LVMLOCKD_SH, err);
	while (should_retry(r, end_ms));
	if (r == -EAGAIN)
		cm_err_set(err, "%s/%s runs here, but another node has yet to complete the change",
			   record->vg, record->lv);
	return r ? r : origin_lock_release(record, err);
}
