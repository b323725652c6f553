/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/kinds/snapshot_store.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/transaction/mirror_up.h"
#include "daemons/clvmd/transaction/work_degraded.h"
#include "daemons/clvmd/worker/client_choice.h"
#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/reload.h"
#include "lib/activate/leftover.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/format/snap_store.h"
#include "lib/mirror/store_read.h"
#include "lib/store/bdev.h"

#define LOCK_WAIT_MS	20000U
#define RELOAD_MS	10000U

static int store_lock(const char *snapshot, struct cm_errmsg *err)
{
	cm_err_set(err, "another operation on the store of a snapshot is still running here");
	return record_lock(snapshot, LOCK_WAIT_MS);
}

static bool mirror_runs(const char *snapshot, struct mirror_table *table)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	return !data_device_lv_info(snapshot, &info, &ignored) && info.has_live_table &&
	       !mirror_table_read(snapshot, table, &ignored) && table->live.is_ours;
}

static int record_publish(struct record *record, struct cm_errmsg *err)
{
	int r;

	record->phase = RECORD_ACTIVE;
	r = record_write(record, err);
	work_say("mirror 0 %s %s %s", record->vg, record->lv, record->dm_uuid);
	return r;
}

/* The device may be open, with its error table. */
static void start_undo(struct mirror_up *up)
{
	struct cm_errmsg err;

	pin_release(&up->act.table.live);
	if (up->act.is_mirror_up && dmdev_clear(up->act.table.device.uuid, &err))
		work_say("log %s", err.text);
	up->act.is_mirror_up = up->act.awaits_links = false;
	up->act.cookie = 0;
	if (act_undo(&up->act, &err))
		work_say("log %s", err.text);
	else
		record_remove(up->act.mir->dm_uuid);
}

/* -ETOOMANYREFS: its legs have diverged. */
static int mirror_try(const struct mir_snapshot *snapshot, const struct work *activation,
		      const char *force, uint32_t *cookie, struct cm_errmsg *err)
{
	struct work w = {
		.mir = snapshot->mirror,
		.mode = activation ? activation->mode : "degraded",
		.is_auto = activation && activation->is_auto,
		.force = force,
	};
	struct mirror_up up = { .client = MIR_CLIENT_STOCK };
	struct mirror_table table;
	struct record record;
	bool has_new_fault;
	int r;

	if (!record_read(w.mir->dm_uuid, &record))	/* a start was cut short */
		(void)!dmdev_clear(snapshot->store.dm_uuid, err);
	work_record_fill(w.mir, false, &record);
	record.phase = RECORD_STARTING;
	memcpy(w.vg, record.vg, sizeof(w.vg));
	memcpy(w.lv, record.lv, sizeof(w.lv));
	memcpy(w.dm_uuid, record.dm_uuid, sizeof(w.dm_uuid));
	act_init(&up.act, w.mir);
	up.act.cookie = *cookie;
	r = record_write(&record, err) ?: client_choose(w.mir, &up.client, err) ?:
	    mirror_up_prepare(&up, &w, err) ?: mirror_up_start(&up, &w, err);
	*cookie = up.act.cookie;
	if (mirror_runs(w.dm_uuid, &table))	/* the monitor mends the rest */
		return record_publish(&record, err) ?: activation ? r : 0;
	/* The activation has checked that it can do without the missing legs, but not these. */
	has_new_fault = activation && !w.force && !snapshot->is_marked_invalid && up.pin.refusal &&
			leg_io_unreadable(&up.act.table.live, ~up.pin.missing);
	start_undo(&up);
	if (has_new_fault)
		return r;
	if (activation && up.pin.refusal == LEG_REFUSAL_DIVERGED && !snapshot->is_marked_invalid)
		return -ETOOMANYREFS;
	if (activation && !w.force && !snapshot->is_marked_invalid && !up.pin.refusal &&
	    store_source(snapshot))
		return r;
	if (activation && !w.force && up.pin.refusal == LEG_REFUSAL_NO_WITNESS)
		return r;
	if (up.pin.refusal)	/* its advice is for a mirror that can be forced */
		cm_err_set(err, "no visible leg is known to be current; restore the missing PV");
	work_say("log the store of %s/%s is out of reach: %s", w.vg, w.lv, err->text);
	return act_store_up(&snapshot->store, cookie, err);
}

/*
 * A stale leg is never forced: the snapshot would silently show newer data of its origin. Of two
 * versions, the store takes the one that belongs to its origin's.
 */
static int mirror_start(const struct mir_snapshot *snapshot, const struct work *activation,
			uint32_t *cookie, struct cm_errmsg *err)
{
	const char *force = activation && activation->force ? FORCE_UNLESS_STALE : NULL;
	int r = mirror_try(snapshot, activation, force, cookie, err);

	if (r == -ETOOMANYREFS && force)
		r = mirror_try(snapshot, activation,
			       degraded_store_pv(activation, snapshot->mirror), cookie, err);
	return r;
}

/* cmirrord reads the name when a table is loaded. */
static int mirror_rename(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = 0; !r && i < mir_sub_count(mir); i++) {
		struct data_device device = data_device_of_sub(mir, mir_sub_at(mir, i));
		struct dmdev_info info;

		r = dmdev_info(device.uuid, &info, err);
		if (!r && info.exists)
			r = dmdev_rename(&info, mir_sub_at(mir, i)->dm_name, device.uuid, true,
					 cookie, err);
	}
	if (!r && reload_run(&(struct reload){ mir->dm_uuid, RELOAD_MS, NULL, cookie }, err))
		work_say("log %s", err->text);
	return r;
}

static int mirror_up(const struct mir_snapshot *snapshot, const struct work *activation,
		     uint32_t *cookie, struct cm_errmsg *err)
{
	const struct mir *mir = snapshot->mirror;
	struct mirror_table table;
	struct record record;
	int r = 0;

	if (!mirror_runs(mir->dm_uuid, &table))
		return mirror_start(snapshot, activation, cookie, err);
	if (record_read(mir->dm_uuid, &record))
		work_record_fill(mir, false, &record);
	if (strcmp(record.lv, mir->lv_name) != 0)
		r = mirror_rename(mir, cookie, err);
	(void)snprintf(record.lv, sizeof(record.lv), "%s", mir->lv_name);
	return r ? r : record_publish(&record, err);
}

int store_up(const struct mir_snapshot *snapshot, const struct work *activation, uint32_t *cookie,
	     struct cm_errmsg *err)
{
	const struct mir_sub *store = &snapshot->store;
	struct record record = { .phase = 0 };
	int fd, r = dmdev_name_free(store->dm_name, store->dm_uuid, cookie, err);

	if (!r)
		r = device_layer_rename(store->dm_uuid, snapshot->dm_name, "cow", cookie, err);
	/* The table of a running mirror belongs to its own changes. */
	if (r || (!record_read(snapshot->dm_uuid, &record) &&
		  (record.phase == RECORD_CHANGING || !snapshot->mirror ||
		   (record.phase == RECORD_ACTIVE && !strcmp(record.lv, store->lv_name) &&
		    store_is_reachable(snapshot)))))
		return r;
	fd = store_lock(snapshot->dm_uuid, err);
	if (fd < 0)
		return fd;
	r = snapshot->mirror ? mirror_up(snapshot, activation, cookie, err) :
			       act_store_up(store, cookie, err);
	(void)close(fd);
	return r;
}

static int mirror_down(struct record *record, uint32_t *cookie, struct cm_errmsg *err)
{
	int r, fd = record_lock_table(record->dm_uuid, err);
	struct mirror_table table;
	struct cm_errmsg ignored;
	bool runs;

	if (fd < 0)
		return fd;
	runs = mirror_runs(record->dm_uuid, &table);
	if (runs)
		(void)!cmq_quiesce(record->log_uuid, true, &ignored);
	r = dmdev_remove(device_layer(record->dm_uuid, MIR_STORE_LAYER).uuid, DEVICE_OPEN_WAIT_MS,
			 cookie, err);
	if (r && runs)
		(void)!cmq_quiesce(record->log_uuid, false, &ignored);
	if (!r && runs)
		r = act_subs_down(record->dm_uuid, &table.live, cookie, err);
	if (!r && (!runs || record->move))	/* a move's write filters are in no mirror table */
		r = leftover_remove_lv(record->vg, record->lv, record->dm_uuid, DEVICE_OPEN_WAIT_MS,
				       err);
	(void)close(fd);
	if (!r)
		work_forget(record, false);
	return r;
}

int store_down(const char *snapshot, uint32_t *cookie, struct cm_errmsg *err)
{
	struct record record;
	int r, fd;

	if (record_read(snapshot, &record))
		return dmdev_remove(device_layer(snapshot, MIR_STORE_LAYER).uuid,
				    DEVICE_OPEN_WAIT_MS, cookie, err);
	fd = store_lock(snapshot, err);
	if (fd < 0)
		return fd;
	r = mirror_down(&record, cookie, err);
	(void)close(fd);
	return r;
}

bool store_is_reachable(const struct mir_snapshot *snapshot)
{
	struct mirror_table table;

	return snapshot->mirror ? mirror_runs(snapshot->dm_uuid, &table) :
				  store_source(snapshot) != NULL;
}

int store_mark_merging(const struct mir_snapshot *snapshot, struct cm_errmsg *err)
{
	_Alignas(SNAP_BLOCK_BYTES) uint8_t block[SNAP_BLOCK_BYTES];
	char number[DEVICE_NUMBER_BYTES];
	int fd = -1, r = device_number(snapshot->store.dm_uuid, number, err);
	bool is_done;

	if (!r)
		r = bdev_open(number, O_RDWR | O_DIRECT | O_DSYNC, &fd, err);
	if (r)
		return r;
	is_done = pread(fd, block, sizeof(block), 0) == sizeof(block);
	block[STORE_BEGUN_OFFSET] = 1;
	is_done = is_done && (!*block || pwrite(fd, block, sizeof(block), 0) == sizeof(block));
	(void)close(fd);
	cm_err_set(err, "cannot write to the store of %s", snapshot->store.lv_name);
	return is_done ? 0 : -EIO;
}
