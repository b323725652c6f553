/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_change.c - this node's part in a change of an LV that all nodes write to
 * (doc/internals/changing.md): suspend it, wait until the metadata are others, run what they say.
 * The tables are the business of its kind (lv_kind.h).
 *
 *	"ready 0"  <-  "freeze"		optional (fs_freeze.h)		->  "ready 0"
 *		   <-  "go"		suspend				->  "done 0"
 *		   <-  "resume SYNC SEQNO"  read, load, resume		->  "done 0"
 *		   <-  "undo"		resume as it was		->  "undone 0"
 *		   <-  "alone", or end of file: the leader, or our own clvmd, is gone
 *
 * Who is left alone with a suspended mirror asks the metadata. The leader holds the VG's lock from
 * before the first suspend until they are changed, or will not be; a dead leader's lock is free
 * when its node is fenced. So with that lock in our hands they are final, for all nodes alike, and
 * what they say is done as after "resume".
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "daemons/clvmd/metadata/timed_flush.h"
#include "daemons/clvmd/transaction/fs_freeze.h"
#include "daemons/clvmd/transaction/hung_leg.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/transaction/work_limits.h"
#include "lib/activate/autoact.h"
#include "lib/activate/data_device.h"
#include "lib/activate/private_devices.h"
#include "lib/daemon/temporary.h"
#include "lib/device/private_name.h"
#include "lib/locking/lvmlockd.h"

#define LOCK_WAIT_S	3600u	/* a dead node may be fenced by hand */
#define SCAN_LOCK_WAIT_S 10u
#define OWN_DISKS_TRIES	3u	/* then any disk */
#define REMOVE_RETRY_MS	3000u
#define SYNC_FOR_MS	2000u	/* less than a node needs to be found dead */

static struct {
	const struct lv_kind *kind;
	struct transaction t;
	bool is_active;
	bool was_temporary;		/* its mark goes with the record of a plain LV */
	bool is_read_only;		/* by lvm.conf here */
	uint32_t by_lvm_count;		/* how often lvm has read the metadata since the suspend */
	char vg_lock_args[128];		/* "": the VG has no locks */
} change;

/* ---- prepare and suspend ---- */

static int running_probe(struct work *w, struct cm_errmsg *err)
{
	struct transaction *t = &change.t;
	int r = lv_kind_for_change(w, &change.kind, err);

	t->w = w;
	if (record_read(w->dm_uuid, &t->record))
		t->record.phase = 0;
	if (!r && t->record.phase == RECORD_ACTIVE && record_is_changing(&t->record)) {
		cm_err_set(err, "clvmd is still completing another change of %s/%s here", w->vg,
			   w->lv);
		return -EBUSY;
	}
	if (!r && change.kind->check_kernel)
		r = change.kind->check_kernel(err);
	return r ? r : change.kind->change->probe(t, err);
}

static int change_prepare(struct work *w, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = record_dir_create(err);

	if (!r)
		r = work_lock(w, err);
	if (r)
		return r;
	r = data_device_lv_info(w->dm_uuid, &info, err);
	change.is_active = !r && info.exists && info.has_live_table;
	if (r || !change.is_active) {
		(void)snprintf(w->note, sizeof(w->note), WORK_NOTE_ABSENT);
		return r;
	}
	r = running_probe(w, err);
	if (!r && change.t.record.phase == RECORD_ACTIVE)
		r = hung_leg_check(w, err);
	if (!r)
		r = dmdev_udev_has_room(err);
	if (change.t.record.phase == RECORD_CHANGING)
		work_disks_only(w, true);
	if (!r)
		r = work_read_any(w, false, err);
	if (!r && info.is_read_only)
		r = autoact_made_read_only(w->mir, &change.is_read_only, err);
	if (r)
		return r;
	if (strcmp(w->mir->lock_type, "none"))
		(void)snprintf(change.vg_lock_args, sizeof(change.vg_lock_args), "%s",
			       w->mir->vg_lock_args);
	if (change.is_read_only)
		mir_set_read_only(w->mir);
	work_disks_note(w);
	work_limits_report(w, info.dev);
	private_devices_follow(w->mir);	/* the leader's commit creates devices too */
	r = change.kind->change->prepare(&change.t, err);
	/* Takes its time, and the others wait for the last one to be suspended. */
	return r ? r : work_protect(err);
}

/* Plain LVM could activate a linear LV until the leader had the VG lock. */
static int check_still_inactive(const struct work *w, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = data_device_lv_info(w->dm_uuid, &info, err);

	if (r || !info.has_live_table)
		return r;
	cm_err_set(err, "%s/%s has just been activated here: try again", w->vg, w->lv);
	return -EAGAIN;
}

static int suspend(struct work *w, struct cm_errmsg *err)
{
	if (!change.is_active)
		return check_still_inactive(w, err);
	if (change.kind != &mirror_kind && record_change_set(w->dm_uuid, change.kind->name)) {
		cm_err_set(err, "cannot write to " RECORD_DIR);
		return -EIO;
	}
	dmdev_cookie_create(&change.t.cookie);
	return change.kind->change->suspend(&change.t, err);
}

/*
 * After an error the LV is the scan's, until it runs or another change takes it over. No change
 * could do that while this worker waited.
 */
static void conclude(const struct work *w, int r, const struct cm_errmsg *err)
{
	struct record record;

	if (r && !record_read(w->dm_uuid, &record) && record_is_changing(&record))
		work_say("later %s", err->text);
	else
		(void)record_change_set(w->dm_uuid, NULL);
	fs_thaw(w->dm_uuid);
}

/* ---- what the metadata say ---- */

/*
 * By lvm, which finds physical volumes again whose names are others now. Without a @seqno that has
 * been announced, final is what can be read with the VG's lock in hand. No longer: others may want
 * to change the VG while a path of this node is gone.
 */
static int read_by_lvm(struct work *w, uint64_t seqno, struct cm_errmsg *err)
{
	int r = 0, fd = -1;

	if (!seqno && *change.vg_lock_args)
		r = lvmlockd_vg_hold(w->vg, change.vg_lock_args, LVMLOCKD_SH,
				     change.t.is_scan ? SCAN_LOCK_WAIT_S : LOCK_WAIT_S, &fd, err);
	/* Each time: the disk that is waited for may be back under another name. */
	work_disks_only(w, change.t.is_scan || change.by_lvm_count++ >= OWN_DISKS_TRIES);
	if (!r)
		r = work_read_any(w, fd >= 0, err);
	if (fd >= 0)
		lvmlockd_vg_release(w->vg, change.vg_lock_args, fd);
	if (r || w->mir->seqno >= seqno)
		return r;
	cm_err_set(err, "lvm reads older metadata of %s", w->vg);
	return -EAGAIN;
}

static int try_resume(struct work *w, uint64_t synced_until_ms, bool by_lvm, struct cm_errmsg *err)
{
	uint64_t seqno = change.t.seqno;
	int r = by_lvm || !seqno ? read_by_lvm(w, seqno, err) : work_read_disks(w, seqno, err);

	if (r)
		return r;
	if (!seqno)	/* the leader may have died between its commit and its flush */
		timed_flush(w->pvs);
	w->mir->is_synced = cm_clock_ms() < synced_until_ms;
	if (change.is_read_only)
		mir_set_read_only(w->mir);
	private_devices_follow(w->mir);
	change.was_temporary |= temporary_mark_get(w->dm_uuid) != TEMPORARY_NO;
	r = change.kind->change->resume(&change.t, err);
	if (!r)
		fs_thaw(w->dm_uuid);
	return r;
}

/* The command of a move may leave before its end. The monitor ends no LV without a record. */
static void temporary_follow(const struct work *w)
{
	struct cm_errmsg err;
	struct record record;

	if (move_state_of(w->mir) && private_devices_exist(w->mir->top_dm_uuid))
		temporary_adopt(w->mir->top_dm_uuid);
	if (!change.was_temporary || !w->mir->is_plain || !record_read(w->dm_uuid, &record) ||
	    temporary_is_leased(w->dm_uuid) || !private_devices_exist(w->dm_uuid))
		return;
	dmdev_udev_wait(&change.t.cookie);
	if (dmdev_remove(w->dm_uuid, REMOVE_RETRY_MS, &change.t.cookie, &err) ||
	    work_unlock(&change.t.record, true, &err))
		work_say("log %s/%s stays active: %s", w->vg, w->lv, err.text);
}

static int finish(const struct work *w, struct cm_errmsg *err)
{
	const struct layer_ops *layer = lv_kind_running(w->mir->top_dm_uuid)->layer;
	struct cm_errmsg why;
	/* First, while the record still has a scan repeat it. */
	int r = layer && w->mir->is_store ? layer->store_changed(w->mir, &change.t.cookie, err) : 0;

	if (!r)
		r = change.kind->change->finish(&change.t, err);
	layer = lv_kind_running(w->dm_uuid)->layer;
	if (!r && layer && layer->update_limits(w->dm_uuid, &change.t.cookie, &why))
		work_say("log %s/%s keeps its queue limits until the monitor retries: %s", w->vg,
			 w->lv, why.text);
	if (!r)
		temporary_follow(w);
	return r;
}

/*
 * The former table is wrong from now on, so there is no way back: until the new one runs, the
 * writers of this node wait, as they would for a path that is to come back. @seqno 0: not known.
 *
 * That a core log is in sync holds for a moment: others write meanwhile, and when the last of them
 * has died, nobody else knows where. While one lives it tells.
 *
 * Returns 0, -ENODEV when it is parked, or an error of finish().
 */
static int resume_new(struct work *w, bool is_synced, uint64_t seqno, struct cm_errmsg *err)
{
	struct cm_errmsg state, last = { .text = "" };
	uint64_t until_ms = is_synced ? cm_clock_ms() + SYNC_FOR_MS : 0;

	change.t.seqno = seqno;
	for (unsigned int n = 0; try_resume(w, until_ms, n % 2, err); n++) {
		/* When lvm has looked for it; and a scan would take older metadata for final. */
		if ((!seqno || n % 2) && w->mir->seqno >= seqno &&
		    change.kind->change->is_parked(&change.t, &state)) {
			cm_err_set(err, "%s/%s %s%s", w->vg, w->lv, seqno ? "is changed, and " : "",
				   state.text);
			return -ENODEV;
		}
		if (strcmp(err->text, last.text))
			work_say("log %s/%s stays suspended here, trying again: %s", w->vg, w->lv,
				 err->text);
		last = *err;
		(void)poll(NULL, 0, 1000);
	}
	return finish(w, err);
}

static int resume_alone(struct work *w, struct cm_errmsg *err)
{
	work_say("log %s/%s is suspended, and the node that led the change has left: it will "
		 "resume according to the metadata",
		 w->vg, w->lv);
	return resume_new(w, false, 0, err);
}

static int recover(struct work *w, struct cm_errmsg *err)
{
	struct cm_errmsg state;
	int r = lv_kind_for_change(w, &change.kind, err);

	if (!r)
		r = work_protect(err);
	if (!r)
		r = change.kind->change->recover(&change.t, err);
	if (r)
		return r;
	r = try_resume(w, 0, true, err);
	if (r && change.kind->change->is_parked(&change.t, &state))
		cm_err_set(err, "it %s", state.text);
	return r ? r : finish(w, err);
}

int work_change_alone(const struct record *record, struct cm_errmsg *err)
{
	static char kind[CVW_KIND_BYTES];
	static struct work w;
	struct dmdev_info info;
	int r = data_device_lv_info(record->dm_uuid, &info, err);

	if (r)
		return r;
	if (!info.exists) {
		cm_err_set(err, "its device no longer exists");
		return -ENODEV;
	}
	record_change_get(record->dm_uuid, kind);
	w = (struct work){ .kind = kind, .action = "" };
	memset(&change, 0, sizeof(change));
	(void)snprintf(w.vg, sizeof(w.vg), "%s", record->vg);
	(void)snprintf(w.lv, sizeof(w.lv), "%s", record->lv);
	(void)snprintf(w.dm_uuid, sizeof(w.dm_uuid), "%s", record->dm_uuid);
	change.t = (struct transaction){ .w = &w, .record = *record, .is_scan = true };
	(void)snprintf(change.vg_lock_args, sizeof(change.vg_lock_args), "%s",
		       record->vg_lock_args);
	r = recover(&w, err);
	if (!r) {
		(void)record_change_set(w.dm_uuid, NULL);
		dmdev_udev_wait(&change.t.cookie);
	}
	mir_free(w.mir);
	vgtext_pvs_free(w.pvs);
	return r ? -EAGAIN : 0;
}

/* ---- the orders ---- */

static int freeze(struct work *w)
{
	static const char *const notes[] = {
		[FREEZE_LOCAL] = "", [FREEZE_SOME_NODES] = WORK_NOTE_FROZEN_PART,
		[FREEZE_ALL_NODES] = WORK_NOTE_FROZEN,
	};
	enum freeze_reach reach = FREEZE_LOCAL;
	struct cm_errmsg err = { .text = "" };
	int r = !change.is_active ? 0 :
		fs_freeze(w->dm_uuid, change.kind->change->check_writes, &reach, &err);

	if (r)
		cm_err_wrap(&err, "cannot freeze the file system on %s/%s", w->vg, w->lv);
	(void)snprintf(w->note, sizeof(w->note), "%s", notes[reach]);
	work_say_result("ready", r, w, &err);
	return r;
}

static int suspended_run(struct work *w)
{
	struct cm_errmsg err = { .text = "" };
	struct work_order order = work_order_read();
	bool is_undo = !strcmp(order.word, "undo");
	int r = 0;

	w->note[0] = '\0';
	if (change.is_active) {
		if (is_undo)
			r = change.kind->change->undo(&change.t, &err);
		else if (!strcmp(order.word, "resume"))
			r = resume_new(w, order.number[0], order.number[1], &err);
		else
			r = resume_alone(w, &err);
		conclude(w, r, &err);
		dmdev_udev_wait(&change.t.cookie);
	}
	work_say_result(is_undo ? "undone" : "done", is_undo ? 0 : r, w, &err);
	return r;
}

static int change_run(struct work *w)
{
	struct cm_errmsg err = { .text = "" };
	struct work_order order = work_order_read();
	int r;

	if (!strcmp(order.word, "freeze")) {
		r = freeze(w);
		if (r)
			return r;
		order = work_order_read();
	}
	if (strcmp(order.word, "go")) {
		fs_thaw(w->dm_uuid);
		work_say_result("undone", 0, w, &err);
		return 0;
	}
	w->note[0] = '\0';
	r = suspend(w, &err);
	work_say_result("done", r, w, &err);
	if (!r)
		return suspended_run(w);
	conclude(w, r, &err);
	dmdev_udev_wait(&change.t.cookie);
	return r;
}

/* Plain LVM deactivates an LV without a record, and would leave its list of private names. */
static void change_settle(void)
{
	struct record record;

	if (change.t.w && record_read(change.t.w->dm_uuid, &record))
		private_names_forget(change.t.w->dm_uuid);
}

const struct work_ops work_change_ops = {
	.verb = "change", .prepare = change_prepare, .run = change_run,
	.settle = change_settle,
};
