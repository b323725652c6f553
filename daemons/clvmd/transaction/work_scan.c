/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_scan.c - what does this node have? Run when clvmd starts and when cmirrord came back.
 *
 * Running mirrors are found by their tables and left as they are; what a dead worker left half done
 * is finished or taken back. One line per active mirror: "mirror ALL VG LV DM_UUID LOG_UUID". What
 * needs locks and cannot have them is left, with a line "later TEXT".
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <libdevmapper.h>

#include "base/capacity.h"
#include "daemons/clvmd/transaction/fs_freeze.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/transaction/plain_lvm.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "lib/activate/activate.h"
#include "lib/activate/leftover.h"
#include "lib/activate/real_layer.h"

#define FOUND_MAX	(2 * CM_MIRRORS_MAX)

struct found {
	char name[DMDEV_NAME_BYTES], uuid[DMDEV_UUID_BYTES];
};

struct found_list {
	uint32_t count;
	struct found at[FOUND_MAX];
};

static bool lv_is_live(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	return !data_device_lv_info(dm_uuid, &info, &ignored) && info.has_live_table;
}

/* A node may have thousands of other LVs. */
static bool is_mirror_of_ours(const char *uuid, struct mir_live *live)
{
	struct mirror_table table;
	struct cm_errmsg err;

	if (mirror_table_read(uuid, &table, &err) || !lv_is_live(uuid))
		return false;
	*live = table.live;
	return live->is_ours;
}

/* "VG-LV_mlog-new" (work_commit.c). Its LV may be linear yet, and have no record. */
static void new_log_say(const char *name)
{
	const char *end = strstr(name, "_mlog-new");
	char *vg = strndupa(name, DMDEV_NAME_BYTES), *lv, *layer;

	if (end && !strcmp(end, "_mlog-new") && dm_split_lvm_name(NULL, NULL, &vg, &lv, &layer) &&
	    !strcmp(layer, "new"))
		work_say(WORK_LINE_STRAYS " %s %.*s", vg, (int)(strlen(lv) - strlen("_mlog")), lv);
}

static void collect(void *ctx, const char *name, const char *uuid)
{
	struct found_list *list = ctx;
	const char *suffix = strstr(uuid, DATA_LAYER_STORE);
	struct record record;
	struct mir_live live;

	new_log_say(name);
	/* A store counts in place of its snapshot's device, which it may lack. */
	if (suffix)
		uuid = strndupa(uuid, (size_t)(suffix - uuid));
	if (cvw_dm_uuid_is_valid(uuid) &&
	    !suffix == (!record_read(uuid, &record) && *record.origin))
		return;
	if (!cvw_dm_uuid_is_valid(uuid) || !is_mirror_of_ours(uuid, &live))
		return;
	if (list->count == FOUND_MAX) {
		work_say("log %s is not managed: clvmd supports at most %u mirrors",
			 name, FOUND_MAX);
		return;
	}
	(void)snprintf(list->at[list->count].name, DMDEV_NAME_BYTES, "%.*s",
		       real_layer_top_len(name), name);
	(void)snprintf(list->at[list->count].uuid, DMDEV_UUID_BYTES, "%.128s", uuid);
	list->count++;
}

/* A mirror of ours without a record (tables loaded by hand): names out of the dm name. */
static int record_adopt(const struct found *found, const struct mir_live *live, struct record *rec,
			struct cm_errmsg *err)
{
	char *vg = strdupa(found->name), *lv, *layer;

	if (!dm_split_lvm_name(NULL, NULL, &vg, &lv, &layer) || !*vg || !*lv)
		return -EINVAL;
	*rec = (struct record){ .phase = RECORD_ACTIVE };
	(void)snprintf(rec->vg, sizeof(rec->vg), "%.127s", vg);
	(void)snprintf(rec->lv, sizeof(rec->lv), "%.127s", lv);
	(void)snprintf(rec->dm_uuid, sizeof(rec->dm_uuid), "%.68s", found->uuid);
	(void)snprintf(rec->log_uuid, sizeof(rec->log_uuid), "%.128s", live->log_uuid);
	return record_write(rec, err);
}

static void say_mirror(const struct record *rec)
{
	work_say("mirror %d %s %s %s %s", rec->is_all, rec->vg, rec->lv, rec->dm_uuid,
		 rec->log_uuid);
}

static bool is_changing(const char *dm_uuid)
{
	struct record rec;

	return !record_read(dm_uuid, &rec) && record_is_changing(&rec);
}

/* No worker holds it any more, and a refresh changes no extents: it can always run again. */
static void suspended_resume(const struct found *found)
{
	struct cm_errmsg err;
	struct dmdev_info info;
	struct data_device device = data_device_of(found->uuid);

	if (record_reload_is_due(found->uuid, NULL) || dmdev_info(device.uuid, &info, &err) ||
	    !info.is_suspended)
		return;
	work_say("log %s was left suspended: resuming it", found->name);
	record_reload_set(found->uuid, "");	/* its layout may be outdated */
}

static void scan_device(const struct found *found)
{
	struct cm_errmsg err;
	struct mir_live live;
	struct record rec;
	int lock_fd;

	lock_fd = record_lock(found->uuid, 0);
	/* With the lock: a worker may have died, or replaced the table, just now. */
	if (!is_mirror_of_ours(found->uuid, &live) || is_changing(found->uuid))
		goto out;
	if (lock_fd >= 0)
		suspended_resume(found);
	if (record_read(found->uuid, &rec) && record_adopt(found, &live, &rec, &err)) {
		work_say("log %s", err.text);
		goto out;
	}
	/* The worker died after it was up, or before it went down. */
	if (lock_fd >= 0 && (rec.phase != RECORD_ACTIVE || rec.log_count != live.log_count)) {
		rec.phase = RECORD_ACTIVE;
		rec.log_count = live.log_count;
		if (record_write(&rec, &err))
			work_say("log %s", err.text);
	}
	say_mirror(&rec);
	/* One that is open is told by who wants it gone. */
	if (lock_fd >= 0 && leftover_remove(found->name, found->uuid, 0, &err) == -EIO)
		work_say("log leftovers of %s: %s", found->name, err.text);
	/* A cmirrord that was started anew does not know the legs of tables it replays. */
	if (cmq_legs(live.log_uuid, live.leg, live.leg_count, &err))
		work_say("log legs of %s: %s", found->name, err.text);
out:
	if (lock_fd >= 0)
		(void)close(lock_fd);
}

/* An LV below a layer may have no mirror table to be found by. */
static void scan_layered(void *ctx, const struct record *listed)
{
	struct cm_errmsg err;
	struct record rec;
	int lock_fd;

	(void)ctx;
	if (!lv_kind_running(listed->dm_uuid)->layer)
		return;
	lock_fd = record_lock(listed->dm_uuid, 0);
	if (lock_fd >= 0 && !record_read(listed->dm_uuid, &rec) && lv_is_live(rec.dm_uuid) &&
	    (rec.phase == RECORD_STARTING || rec.phase == RECORD_STOPPING)) {
		rec.phase = RECORD_ACTIVE;
		if (record_write(&rec, &err))
			work_say("log %s", err.text);
	}
	say_mirror(listed);
	if (lock_fd >= 0)
		(void)close(lock_fd);
}

/* ---- records without a running mirror ---- */

/* Left in the middle of a change: ends it. True when there is nothing left to do that with. */
static bool is_without_device(const struct record *rec)
{
	struct cm_errmsg err;
	int r = work_change_alone(rec, &err);

	if (r == -ENODEV)
		return true;
	if (r)
		work_say("later %s/%s, left in the middle of a change: %s", rec->vg, rec->lv,
			 err.text);
	say_mirror(rec);	/* clvmd reads the new one */
	return false;
}

static void scan_record(void *ctx, const struct record *rec)
{
	struct dmdev_info info;
	struct cm_errmsg err;
	const struct work *w = ctx;
	bool has_layer = lv_kind_running(rec->dm_uuid)->layer, in_change = record_is_changing(rec);
	int lock_fd = record_lock(rec->dm_uuid, 0);

	if (lock_fd < 0 || (in_change && w->is_alone)) {
		/* A worker is at it, and may leave it to us; or it has to wait for the lock
		 * manager, which a start must not. */
		if (in_change)
			work_say("later %s/%s is suspended in the middle of a change", rec->vg,
				 rec->lv);
		if (lock_fd >= 0)
			(void)close(lock_fd);
		return;
	}
	if (!w->is_alone && plain_lvm_recover(rec)) {
		say_mirror(rec);
		goto out;
	}
	/* @rec was read without the lock: its worker may have ended the change since. */
	if (in_change && (!is_changing(rec->dm_uuid) || !is_without_device(rec)))
		goto out;
	if (*rec->origin && lv_kind_running(rec->origin)->layer)	/* goes with that stack */
		goto out;
	if (rec->phase == RECORD_DOWN || data_device_lv_info(rec->dm_uuid, &info, &err) ||
	    info.has_live_table)
		goto out;
	if (w->is_alone) {
		work_say("later %s/%s is not active here: its lock waits for quorum", rec->vg,
			 rec->lv);
		goto out;
	}
	if (rec->phase == RECORD_STARTING || rec->phase == RECORD_STOPPING || in_change ||
	    has_layer) {
		work_say("log %s/%s was left partly activated: rolling back", rec->vg, rec->lv);
		if (lv_devices_remove(rec->dm_uuid, 0, &err)) {	/* its table may be pinned */
			work_say("later %s", err.text);
			goto out;
		}
		if (leftover_remove_lv(rec->vg, rec->lv, rec->dm_uuid, 0, &err))
			work_say("log %s", err.text);
	} else if (leftover_legs_remove(rec->vg, rec->lv, rec->dm_uuid, 0, &err)) {
		work_say("log %s", err.text);	/* of a deactivation by stock lvm */
	}
	if (!work_unlock(rec, false, &err)) {
		work_forget(rec, rec->phase == RECORD_UNLOCKING && !rec->is_all);
		say_mirror(rec);	/* clvmd takes it for active yet */
		goto out;
	}
	if (rec->phase != RECORD_UNLOCKING)
		work_unlock_later(rec, true);
	work_say("later %s", err.text);
out:
	(void)close(lock_fd);
}

static void scan_rollback(void *ctx, const struct record *rec)
{
	struct cm_errmsg err = { "no quorum" };
	const struct work *w = ctx;

	if (!rec->rollback || rec->phase == RECORD_UNLOCKING)
		return;
	if (w->is_alone || work_rollback_finish(rec, &err))
		work_say("later the failed activation of %s/%s is not rolled back yet: %s", rec->vg,
			 rec->lv, err.text);
	say_mirror(rec);
}

static int scan_prepare(struct work *w, struct cm_errmsg *err)
{
	static struct found_list list;
	int r = record_dir_create(err);

	if (!r)
		r = dmdev_each("LVM-", collect, &list, err);
	if (r)
		return r;
	dmdev_list_hold();
	for (uint32_t i = 0; i < list.count; i++)
		scan_device(&list.at[i]);
	dmdev_list_release();
	fs_thaw_abandoned();
	record_each(scan_layered, NULL);
	record_each(scan_rollback, w);
	record_each(scan_record, w);
	return 0;
}

const struct work_ops work_scan_ops = {
	.verb = "scan", .prepare = scan_prepare, .is_recovery = true,
};
