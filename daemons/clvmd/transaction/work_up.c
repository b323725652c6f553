/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_up.c - activate: prepare asks everything that can say no (metadata, lists, lvmlockd,
 * cmirrord), go loads.
 *
 * The LV lock is held from before the first device exists until after the last is gone (hazard
 * L16).
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/metadata/metadata_fork.h"
#include "daemons/clvmd/metadata/timed_flush.h"
#include "daemons/clvmd/metadata/work_lvm_checks.h"
#include "daemons/clvmd/transaction/lv_checkpoint.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/transaction/lv_witness.h"
#include "daemons/clvmd/transaction/mirror_up.h"
#include "daemons/clvmd/transaction/site_check.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/client_choice.h"
#include "lib/activate/activate.h"
#include "lib/activate/autoact.h"
#include "lib/activate/leftover.h"
#include "lib/activate/private_devices.h"
#include "lib/activate/resource_agent.h"
#include "lib/daemon/autostart.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/temporary.h"
#include "lib/device/private_name.h"
#include "lib/locking/lvmlockd.h"
#include "lib/mirror/vg_policy.h"

#define LEFTOVER_RETRY_MS 1000u /* udev's probes */
#define UDEV_WAIT_S	75u	/* it is busy at boot; less than HOST_TIMEOUT_S */
#define STALE_MAX	5u	/* other LVs are made at the same time */

struct up {
	struct mir *mir;
	const struct layer_ops *layer;	/* of its kind, or NULL */
	bool is_layer_started;
	struct mirror_up data;
	struct record record;
	struct record before;		/* what was known of it; phase 0 = nothing */
	bool was_active;		/* already, ours: nothing to do, nothing to take back */
	enum temporary_mark old_mark;	/* of an active one; a failure restores it */
	bool is_skipped;		/* the lists do not want it here */
	bool is_locked, may_be_locked;
	bool is_stale;			/* the metadata have changed since they were read */
};

static struct up up;

static int check_metadata(struct work *w, const struct mir *mir, struct cm_errmsg *err)
{
	if (mir->is_store) {
		cm_err_set(err, "%s/%s is a snapshot: name its origin, %s/%s", w->vg, w->lv, w->vg,
			   mir->top_name);
		return -ENOTSUP;
	}
	if (mir->is_new) {
		cm_err_set(err,
			   "%s/%s is still being created or resynchronized (tag " MIR_TAG_NEW
			   "); if that command was interrupted: lvchange --resync %s/%s, or "
			   "lvremove if it is empty",
			   w->vg, w->lv, w->vg, w->lv);
		return -EBUSY;
	}
	if (!strcmp(mir->lock_type, "none") && w->is_local_provider)
		return 0;
	if (!strcmp(mir->lock_type, "none")) {
		cm_err_set(err, "volume group %s is not shared: vgchange --lock-type dlm %s", w->vg,
			   w->vg);
		return -ENOTSUP;
	}
	if (strcmp(mir->lock_type, "dlm")) {
		cm_err_set(err,
			   "volume group %s has lock type %s: clustered mirrors need lock type dlm "
			   "(vgchange --lock-type none %s, then --lock-type dlm)",
			   w->vg, mir->lock_type, w->vg);
		return -ENOTSUP;
	}
	return mir->is_plain ? mir_check_complete(mir, err) : 0;
}

/* activation/volume_list holds for everybody, the other list for automatic activation. */
static int check_lists(struct work *w, const struct mir *mir, struct cm_errmsg *err)
{
	struct autoact_lists lists;
	int r = autoact_read(&lists, err);

	if (r)
		return r;
	up.is_skipped = !autoact_allows(&lists, AUTOACT_LIST, mir, err) ||
			(w->is_auto && !autoact_allows(&lists, AUTOACT_AUTO_LIST, mir, err));
	if (autoact_is_read_only(&lists, mir))
		mir_set_read_only(w->mir);
	autoact_free(&lists);
	return 0;
}

static int check_device(struct work *w, const struct mir *mir, struct cm_errmsg *err)
{
	struct dmdev_info info;
	struct mir_live live;
	uint32_t cookie = 0;
	bool has_layer = lv_kind_running(mir->dm_uuid)->layer;
	int r = dmdev_info(mir->dm_uuid, &info, err);

	if (!r && has_layer && !info.has_live_table)	/* plain LVM has removed only the top */
		return lv_devices_remove(mir->dm_uuid, LEFTOVER_RETRY_MS, err);
	if (!r)
		r = act_probe(mir->dm_uuid, &info, &live, err);
	if (r || !info.exists)
		return r;
	if (!info.has_live_table) {	/* left by a worker that was killed */
		r = dmdev_remove(mir->dm_uuid, 1000, &cookie, err);
		dmdev_udev_wait(&cookie);
		return r;
	}
	if (!live.is_ours && !has_layer) {
		cm_err_set(err, "%s/%s is active exclusively here: lvchange -an %s/%s first", w->vg,
			   w->lv, w->vg, w->lv);
		return WORK_E_EXCLUSIVE;
	}
	up.was_active = true;
	if (w->force) {
		cm_err_set(err, "%s/%s is already active, so no leg can be forced", w->vg, w->lv);
		return -EBUSY;
	}
	return 0;
}

/* An activation replaces the record, and so cancels the rollback of an earlier one. */
static int check_rollback(const struct work *w, struct cm_errmsg *err)
{
	char link[2 * CVW_NAME_BYTES + 8];

	(void)snprintf(link, sizeof(link), "/dev/%s/%s", w->vg, w->lv);
	if (!up.was_active || !up.before.phase || !up.before.rollback || !access(link, F_OK))
		return 0;
	cm_err_set(err, "udev has still not created %s: check systemd-udevd", link);
	return -EBUSY;
}

static bool is_own(const struct work *w, const char *word)
{
	return w->own && !strcmp(w->own, word);
}

static bool is_temporary(const struct work *w)
{
	return is_own(w, TEMPORARY_OWN);
}

static bool is_for_command(const struct work *w)
{
	return is_own(w, TEMPORARY_OWN_COMMAND) || is_own(w, TEMPORARY_OWN_COMMAND_EXCLUSIVE);
}

/* No user has asked for it, so no program must take it for its own. */
static bool is_private(const struct work *w)
{
	return is_temporary(w) || is_for_command(w);
}

/* A merge, a stopped csnapd or many snapshots. A command that changes the LV starts no merge. */
static bool temporary_is_exclusive(struct work *w, struct cm_errmsg *err)
{
	if (up.mir->merging)
		return !w->access;
	return up.layer && !up.was_active && up.layer->check(w, false, err);
}

/* Only a request on this node for this node changes the mode of the lock. */
static int mode_choose(struct work *w, struct cm_errmsg *err)
{
	bool was_exclusive = up.was_active && up.before.phase && up.before.is_exclusive;

	up.record.is_exclusive = is_own(w, "exclusive") ||
				 is_own(w, TEMPORARY_OWN_COMMAND_EXCLUSIVE) ||
				 (was_exclusive && w->is_auto) ||
				 (is_temporary(w) && temporary_is_exclusive(w, err));
	up.record.is_exclusive &= !*up.record.pool;	/* It shares its lock with a mirror. */
	up.record.is_all &= !up.record.is_exclusive;
	w->mir->is_synced = w->is_sync && up.record.is_exclusive;
	w->mir->has_minor &= up.record.is_exclusive;
	if (!was_exclusive || !w->is_all)
		return 0;
	cm_err_set(err, "%s/%s is active exclusively here: run lvchange -asy on this node", w->vg,
		   w->lv);
	return WORK_E_EXCLUSIVE;
}

static int check_cmirrord(struct work *w, struct cm_errmsg *err)
{
	struct cmq_status s;
	int r = cmq_status(NULL, &s, err);

	if (r)
		return r;
	if (!s.is_quorate) {
		cm_err_set(err, "no quorum: start more nodes of the cluster");
		return CM_E_CLU_NO_QUORUM;
	}
	return w->is_all ? work_check_view(w, &s, err) : 0;
}

static int lock_take(struct cm_errmsg *err)
{
	struct record *rec = &up.record;
	int r;

	/* Written first: whoever finds the record without a worker knows what to take away. */
	rec->phase = up.was_active ? RECORD_ACTIVE : RECORD_STARTING;
	if (up.was_active)	/* its tables stay, whatever the metadata says now */
		rec->extents = up.before.extents;
	/* An active mirror counts as exclusive only once the lock is. */
	r = up.was_active && rec->is_exclusive ? 0 : record_write(rec, err);
	if (r)
		return r;
	if (*rec->lv_lock_args && up.layer)
		r = up.layer->lock(rec, err);
	else if (*rec->lv_lock_args)
		r = work_lock_lv(rec, rec->is_exclusive ? LVMLOCKD_EX : LVMLOCKD_SH, err);
	up.is_locked = !r;
	up.may_be_locked = r == -ETIMEDOUT || r == -EPROTO;
	return !r && up.was_active && rec->is_exclusive ? record_write(rec, err) : r;
}

static bool names_leg(const struct work *w)
{
	return w->force && strcmp(w->force, FORCE_UNLESS_STALE) != 0;
}

/* Whoever forces a leg also gives up the metadata of the missing PVs. */
static int check_missing_pvs(const struct work *w, struct metadata_view *view,
			     struct cm_errmsg *err)
{
	int r;

	if (up.was_active || !view->newest || !view->lacks_pv || !*up.mir->vg_lock_args ||
	    names_leg(w))
		return 0;
	r = lv_witness_check(view, up.mir, err);
	up.is_stale = r && metadata_view_refresh(view);	/* a commit has overtaken the request */
	if (r || w->force || !(w->is_all || is_temporary(w)))
		return r;
	return site_check(view, up.mir, is_temporary(w), err);
}

/*
 * t0: this has read the metadata; t1: a stock lvreduce on another node is through, for nobody had
 * the LV; t2: its lock is ours, which keeps others out from now on; t3: tables would be loaded over
 * extents that are somebody else's. (Disks that have other names now lvm alone finds: then what it
 * has read has to do.)
 */
static int check_unchanged(struct work *w, struct cm_errmsg *err)
{
	struct metadata_view view = { .pv_count = 0 };
	int r = metadata_view_open_known(&view, w->vg, w->pvs, up.mir->seqno, err);

	if (!r && *up.mir->vg_lock_args)
		r = metadata_fork_check(&view, err);
	up.is_stale = !r && view.newest && view.newest->seqno != up.mir->seqno;
	if (!r && !up.is_stale)
		r = check_missing_pvs(w, &view, err);
	if (!r && !up.is_stale && !up.was_active && *up.mir->vg_lock_args) {
		r = lv_checkpoint_check(&view, up.mir, err);
		up.is_stale = r > 0;
		r = names_leg(w) ? 0 : r;
	}
	metadata_view_close(&view);
	if (!up.is_stale)
		return r;
	cm_err_set(err, "the metadata of volume group %s keeps changing: try again", w->vg);
	return -EAGAIN;
}

/* udev may hang with a device open. Scans then retry, and no other node follows this one. */
static void rollback_postpone(const struct cm_errmsg *reason)
{
	struct cm_errmsg err;

	up.record.is_all = false;
	up.record.rollback = up.before.phase == RECORD_DOWN ? RECORD_ROLLBACK_KEEP_DOWN :
							      RECORD_ROLLBACK_FORGET;
	if (record_write(&up.record, &err))
		work_say("log %s", err.text);
	work_say("later %s", reason->text);
}

/* What was not active before is gone, lock last. */
static int take_down(struct cm_errmsg *err)
{
	struct cm_errmsg second;
	int r = 0, u = 0;

	if (up.old_mark)
		return temporary_mark_set(up.mir->dm_uuid, up.old_mark, err);
	if (up.was_active || up.is_skipped)
		return 0;
	if (up.is_layer_started)
		r = up.layer->stop(up.mir->dm_uuid, err);
	if (!r)
		r = act_undo(&up.data.act, err);
	if (r) {
		rollback_postpone(err);
		return r;
	}
	(void)temporary_mark_set(up.mir->dm_uuid, TEMPORARY_NO, &second);
	private_names_forget(up.mir->dm_uuid);
	/* t0: a node is being fenced, and the DLM waits; t1: we do not, any more; t2: it is fenced,
	 * and lvmlockd gets the lock, for nobody. A scan gives it back. */
	if (up.may_be_locked) {
		work_unlock_later(&up.record, true);
		return 0;
	}
	if (up.is_locked)
		u = work_unlock(&up.record, true, &second);
	if (u)
		cm_err_set(err, "%s", second.text);
	else if (up.before.phase)
		u = record_write(&up.before, err);
	else
		record_remove(up.record.dm_uuid);
	up.is_locked = false;
	return u;
}

/* A store whose mirror is refused later would count as out of reach, and lose its snapshot. */
static int check_client(const struct work *w, struct cm_errmsg *err)
{
	bool has_mirror = !up.mir->is_plain;
	int r;

	for (uint32_t i = 0; i < up.mir->snapshot_count; i++)
		has_mirror |= up.mir->snapshot[i].mirror != NULL;
	r = has_mirror ? client_choose(up.mir, &up.data.client, err) : 0;
	if (r == -ENOTSUP && w->is_all) {
		const struct cm_errmsg cause = *err;

		cm_err_set(err, "%.300s; or leave this node out by activating with -aly",
			   cause.text);
	}
	return r;
}

static int prepare_devices(struct work *w, struct cm_errmsg *err)
{
	int r = check_cmirrord(w, err);

	if (!r && !up.was_active)
		r = check_client(w, err) ?: dmdev_udev_has_room(err);
	if (!r && !up.was_active && up.layer)
		r = up.layer->check(w, up.record.is_exclusive, err);
	if (!r && up.was_active && up.layer && up.before.is_exclusive && !up.record.is_exclusive)
		r = up.layer->share(w, err);
	if (!r)
		r = lock_take(err);
	if (!r)
		r = check_unchanged(w, err);
	if (r || up.was_active)
		return r;
	timed_flush(w->pvs);	/* plain LVM, or a node that died, may have made the last commit */
	if (leftover_remove(up.mir->dm_name, up.mir->dm_uuid, LEFTOVER_RETRY_MS, err))
		work_say("log %s", err->text);	/* what is in the way has its own error */
	private_names_forget(up.mir->dm_uuid);
	if (is_private(w))
		r = private_devices_plan(up.mir, err);
	return r || up.mir->is_plain ? r : mirror_up_prepare(&up.data, w, err);
}

/* Cheap questions before the costly ones: this one is asked every few seconds until locking is
 * started. */
static int check_started(struct work *w, struct cm_errmsg *err)
{
	bool is_started;
	int r;

	if (!w->is_auto || w->is_local_provider)
		return 0;
	r = lvmlockd_vg_started(w->vg, &is_started, err);
	if (!r && !is_started) {
		cm_err_set(err,
			   "locking of volume group %s is not started: vgchange --lockstart %s",
			   w->vg, w->vg);
		return WORK_E_NOT_YET;
	}
	return r;
}

static int find_mirror(struct work *w, struct cm_errmsg *err)
{
	int r = is_for_command(w) ? work_read_any_cached(w, err) : work_read_mir_cached(w, err);

	up.mir = w->mir;
	if (r && !w->pvs && w->is_all && !w->is_local_provider && !vg_lockspace_instance(w->vg))
		cm_err_wrap(err, "restore the storage of this node and run vgchange --lockstart "
			    "%s there, or leave it out by activating with -aly", w->vg);
	if (!r)
		r = check_metadata(w, up.mir, err);
	if (!r && w->access && !strcmp(w->access, "ro"))
		mir_set_read_only(w->mir);
	if (!r && !w->access)
		r = check_lists(w, up.mir, err);
	if (!r && !up.is_skipped && w->is_auto && !up.mir->may_autoactivate) {
		up.is_skipped = true;
		cm_err_set(err, "autoactivation of %s/%s is switched off", w->vg, w->lv);
	}
	/* No command has asked: other nodes have run it since before the policy was set. */
	if (!r && w->is_auto && !w->own && vg_policy_of(mir_vg_tags(up.mir)).is_local) {
		up.is_skipped = true;
		cm_err_set(err, "%s has node-local activation", w->vg);
	}
	if (!r && !up.is_skipped)
		r = work_check_reservation(w, err);
	if (!r && up.mir->stray_count)	/* all who knew have died */
		work_say(WORK_LINE_STRAYS);
	return r;
}

/* A temporary activation leaves an active mirror as it is. Any other makes it permanent. */
static int lifetime_choose(const struct work *w, struct cm_errmsg *err)
{
	up.old_mark = up.was_active ? temporary_mark_get(w->dm_uuid) : TEMPORARY_NO;
	if (!is_temporary(w)) {
		/* A command must not end what a user has activated just before. */
		if (!is_for_command(w) || (up.was_active && !private_devices_exist(w->dm_uuid)))
			temporary_lease_break(w->dm_uuid);
		return temporary_mark_set(w->dm_uuid, TEMPORARY_NO, err);
	}
	up.is_skipped = up.was_active;
	if (up.is_skipped)
		return 0;
	return temporary_mark_set(w->dm_uuid, up.before.phase == RECORD_DOWN ?
				  TEMPORARY_WAS_DOWN : TEMPORARY_YES, err);
}

static bool invites_others(const struct work *w)
{
	return w->is_all || (w->is_auto && !vg_policy_of(mir_vg_tags(up.mir)).is_local &&
			     !resource_agent_holds(w->vg));
}

/* An agent stops the lockspace with its last LV, and alone decides what the node runs next. */
static bool is_in_standby(const struct work *w)
{
	return w->is_all && !w->own && !w->is_local_provider && !vg_lockspace_instance(w->vg) &&
	       resource_agent_may_manage(w->vg);
}

static int prepare_by_metadata(struct work *w, struct cm_errmsg *err)
{
	struct cm_errmsg undo_err;
	int r = find_mirror(w, err);

	if (r)
		return r;
	if (up.is_skipped) {
		(void)snprintf(w->note, sizeof(w->note), "not activated: %.400s", err->text);
		return 0;
	}
	if (record_read(w->dm_uuid, &up.before))
		up.before.phase = 0;
	/* Its table is not what the metadata say any more, maybe: nobody calls it active. */
	if (up.before.phase && record_is_changing(&up.before)) {
		cm_err_set(err, "%s/%s is in the middle of a change here, which clvmd will "
			   "complete", w->vg, w->lv);
		return -EBUSY;
	}
	up.layer = lv_kind_of(up.mir)->layer;
	act_init(&up.data.act, up.mir);
	work_record_fill(up.mir, invites_others(w), &up.record);
	r = check_device(w, up.mir, err);
	if (!r)
		r = check_rollback(w, err);
	if (!r)
		r = mode_choose(w, err);
	if (!r)
		r = lifetime_choose(w, err);
	if (!r && !up.is_skipped)
		r = prepare_devices(w, err);
	if (r && take_down(&undo_err))
		work_say("log undo: %s", undo_err.text);
	return r;
}

static int up_prepare(struct work *w, struct cm_errmsg *err)
{
	unsigned int tries = 0;
	int r = record_dir_create(err);

	dmdev_udev_limit(UDEV_WAIT_S);
	if (!r && w->force && record_reload_is_due(w->dm_uuid, err) && *err->text) {
		up.was_active = true;
		return degraded_force_resume(w, err);
	}
	if (!r && is_in_standby(w)) {
		up.is_skipped = true;
		(void)snprintf(w->note, sizeof(w->note), "not activated: the VG is stopped");
		return 0;
	}
	if (!r)
		r = check_started(w, err);
	if (!r)
		r = work_lock(w, err);
	if (r)
		return r;
	do {
		memset(&up, 0, sizeof(up));
		r = prepare_by_metadata(w, err);
	} while (up.is_stale && ++tries < STALE_MAX);
	return r;
}

static int plain_start(struct cm_errmsg *err)
{
	int r = act_mirror_load(&up.data.act, up.data.client, err);

	return r ? r : act_mirror_start(&up.data.act, err);
}

static int up_go(struct work *w, struct cm_errmsg *err)
{
	struct cm_errmsg undo_err;
	/* A forced resume reads no metadata. */
	bool publishes = up.was_active && up.mir && !is_private(w);
	int r = publishes ? private_devices_publish(up.mir, err) : 0;

	if (r && take_down(&undo_err))
		work_say("log undo: %s", undo_err.text);
	if (r || up.is_skipped)
		return r;
	if (up.was_active) {
		autostart_exclude(w->vg, w->dm_uuid);
		(void)snprintf(w->note, sizeof(w->note), "was active");
		return 0;
	}
	r = up.mir->is_plain ? plain_start(err) : mirror_up_start(&up.data, w, err);
	up.is_layer_started = !r && up.layer;
	if (up.is_layer_started)
		r = up.layer->start(w, err);
	if (!r) {
		up.record.phase = RECORD_ACTIVE;
		r = record_write(&up.record, err);
	}
	act_settle(&up.data.act);
	/* The caller would open a link that is missing, or that still leads to another device. */
	if (!r && dmdev_udev_is_late()) {
		cm_err_set(err, "udev has not created /dev/%s/%s within %u s: check systemd-udevd",
			   w->vg, w->lv, UDEV_WAIT_S);
		r = -EIO;
	}
	if (!r && !is_temporary(w))
		autostart_exclude(w->vg, w->dm_uuid);
	if (r && take_down(&undo_err))
		work_say("log undo: %s", undo_err.text);
	/* A linear LV and its lock are plain LVM's from now on, as those of a former mirror. */
	if (!r && up.mir->is_plain && !up.layer)
		record_remove(w->dm_uuid);
	return r;
}

static int up_undo(struct work *w, struct cm_errmsg *err)
{
	(void)w;
	return take_down(err);
}

const struct work_ops work_up_ops = {
	.verb = "activate", .prepare = up_prepare, .go = up_go, .undo = up_undo,
};
