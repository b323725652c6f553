/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_change.c - this node's part in a change of a mirror that all nodes write to
 * (doc/internals/changing.md): suspend it, wait until the metadata are others, run what they say.
 *
 *	"ready 0"  <-  "go"		suspend				->  "done 0"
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
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/log_format.h"
#include "daemons/clvmd/pin.h"
#include "daemons/clvmd/reload.h"
#include "daemons/clvmd/work_limits.h"
#include "daemons/clvmd/work_redundancy.h"
#include "lib/locking/lvmlockd.h"
#include "lib/mirror/activate.h"
#include "lib/mirror/leftover.h"
#include "lib/mirror/refresh.h"

#define LOCK_WAIT_S	3600u	/* a dead node may be fenced by hand */
#define SCAN_LOCK_WAIT_S 10u
#define OWN_DISKS_TRIES	3u	/* then any disk */
#define LOG_IO_WAIT_STEPS 20u	/* 50 ms apart */
#define PIN_WAIT_MS	10000u
#define LEAVE_WAIT_MS	22000u	/* cmirrord gives a dead log 10 s per step */
#define SYNC_FOR_MS	2000u	/* less than a node needs to be found dead */

static struct {
	bool is_active;
	bool was_plain;			/* a linear LV becomes a mirror */
	bool has_passed_by;		/* a leg, with some writes (cmq.h) */
	bool is_read_only;		/* by lvm.conf here, not by the metadata */
	uint32_t by_lvm_count;		/* how often lvm has read the metadata since the suspend */
	bool is_refused;		/* by cmirrord, at the last attempt to resume */
	bool is_scan;			/* which comes again, and has others to look after */
	struct mir_live before;
	uint64_t before_sect;
	enum mir_client client;
	uint32_t log_format;		/* of the next table, if its log leaves a choice */
	struct record record;		/* phase 0: there was none */
	char vg_lock_args[128];		/* "": the VG has no locks */
	uint32_t cookie;
} change;

static bool lacks_disk(const struct work *w)
{
	struct cm_errmsg ignored;

	if (w->mir && w->mir->is_plain)
		return !mir_sub_is_complete(&w->mir->self);
	return w->mir && mir_check_complete(w->mir, &ignored);
}

/* A new table would not know that it fails, and give its errors to whoever reads or writes a region
 * that is not in sync. */
static bool lacks_first_leg(const struct work *w)
{
	return w->mir && !w->mir->is_plain && !change.before.legs.set.count &&
	       !mir_sub_is_complete(&w->mir->leg[0]);
}

/* Until the next call. */
static const char *parked_text(const struct work *w)
{
	static struct cm_errmsg said;

	if (w->mir->is_plain)
		return "stays suspended until its disks are back: it is not a mirror";
	cm_err_set(&said, "stays suspended until its disks are back, or: lvconvert --repair %s/%s",
		   w->vg, w->lv);
	return said.text;
}

/*
 * No table can be had for want of a disk. The mirror stays suspended, and is the scan's, until that
 * is back or another change takes the mirror over: which none could while this worker waited.
 */
static void park(const struct work *w)
{
	work_say("later %s/%s %s", w->vg, w->lv, parked_text(w));
	dmdev_udev_wait(&change.cookie);
}

/* Its table may be that of older metadata. */
static bool was_parked(void)
{
	return change.record.phase == RECORD_CHANGING;
}

/*
 * t0: a repair may take out the first leg, for somebody has typed it, or all knew that the others
 * have all data; t1: all suspend, and no log knows that any more; t2: its leader dies; t3: the next
 * repair, which nobody has asked for. t0 holds until the mirror runs anywhere (host.c hears of it).
 * By uuid: had the first repair been committed, another leg would be the first now.
 */
static bool is_given_up(const struct work *w)
{
	return was_parked() && lacks_first_leg(w) &&
	       record_is_given_up(w->dm_uuid, w->mir->leg[0].uuid);
}

/* ---- prepare ---- */

static int check_table(struct work *w, struct cm_errmsg *err)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	int r = dmdev_table(w->dm_uuid, type, params, &change.before_sect, err);

	if (r)
		return r;
	change.was_plain = !strcmp(type, "linear") || !strcmp(type, "striped");
	if (change.was_plain)
		return 0;
	if (strcmp(type, "mirror") || mir_line_parse(params, &change.before)) {
		cm_err_set(err, "%s/%s has a table of type %s here, which cannot be changed", w->vg,
			   w->lv, type);
		return -ENOTSUP;
	}
	leg_devices_find(w->dm_uuid, &change.before);
	if (change.before.is_ours)
		return 0;
	cm_err_set(err, "%s/%s is active exclusively here: use plain LVM, or lvchange -an "
		   "first", w->vg, w->lv);
	return -EBUSY;
}

static int check_cmirrord(struct work *w, struct cm_errmsg *err)
{
	struct cmq_status s;
	int r = cmq_status(change.before.log_uuid, &s, err);

	if (!r)
		r = work_check_view(w, &s, err);
	if (r)
		return r;
	if (!change.is_scan)
		log_format_announce(&s, w->is_local_provider);
	/* A log at rest does not say. */
	change.has_passed_by = s.has_passed_by || was_parked();
	change.client = change.was_plain ? s.client : change.before.client;
	/* A cmirrord that was started anew meanwhile learns of it from the new table. */
	if (change.was_plain || s.has_log || was_parked())
		return 0;
	cm_err_set(err, "cmirrord does not know the log of %s/%s: lvchange --refresh %s/%s", w->vg,
		   w->lv, w->vg, w->lv);
	return -ENOENT;
}

/*
 * A path to the log that hangs makes this node late, and before it is too late: once the others
 * have suspended the mirror their writers wait for us, and none of them can take it back while we
 * hold its log. What fails is of interest to a repair by policy only, which looks at the legs, too.
 */
static int parts_look(struct work *w)
{
	bool is_whole = (w->was_whole && !change.has_passed_by) || is_given_up(w);
	struct mir_live live = change.before;
	char names[CVW_TEXT_BYTES] = "";
	int r = 0;

	if (!w->is_auto)
		live.leg_count = 0;	/* a dead one may take a minute to say so */
	if (!w->is_auto && live.log_count > 1)	/* a copy may have failed */
		live.log_count = 0;
	if (was_parked() && w->is_auto)	/* a new part has no device to be read */
		work_parts_missing(w->mir, names);
	else if (!change.was_plain)
		r = work_parts_lost(&live, names);
	if (!r && *names && w->is_auto)
		(void)snprintf(w->note, sizeof(w->note), "%.400s%s", names,
			       is_whole ? WORK_NOTE_WHOLE : "");
	return r;
}

static int check_record(const struct work *w, struct cm_errmsg *err)
{
	if (!was_parked() || lacks_disk(w))
		return 0;
	cm_err_set(err, "%s/%s is in the middle of another change here, which clvmd ends by itself",
		   w->vg, w->lv);
	return -EBUSY;
}

static int change_prepare(struct work *w, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = record_dir_create(err);

	if (!r)
		r = work_lock(w, err);
	if (r)
		return r;
	r = dmdev_info(w->dm_uuid, &info, err);
	change.is_active = !r && info.exists && info.has_live_table;
	if (r || !change.is_active) {
		(void)snprintf(w->note, sizeof(w->note), WORK_NOTE_ABSENT);
		return r;
	}
	if (record_read(w->dm_uuid, &change.record))
		change.record.phase = 0;
	r = check_table(w, err);
	if (!r)
		r = check_cmirrord(w, err);
	if (!r)
		r = dmdev_udev_has_room(err);
	if (was_parked())
		work_disks_only(w, true);
	if (!r)
		r = work_read_any(w, false, err);
	if (!r)
		r = check_record(w, err);
	if (r)
		return r;
	if (strcmp(w->mir->lock_type, "none"))
		(void)snprintf(change.vg_lock_args, sizeof(change.vg_lock_args), "%s",
			       w->mir->vg_lock_args);
	change.is_read_only = info.is_read_only && !w->mir->is_read_only;
	if (!w->is_auto)
		work_disks_note(w);
	work_limits_report(w, info.dev);
	r = parts_look(w);
	/* Takes its time, and the others wait for the last one to be suspended. */
	return r ? r : work_protect(err);
}

/* ---- suspend ---- */

static void quiesce(const char *log_uuid, bool is_on)
{
	struct cm_errmsg ignored;

	if (*log_uuid && cmq_quiesce(log_uuid, is_on, &ignored))
		work_say("log cmirrord does not answer");
}

/* 0 or -EBUSY. A cmirrord that is away, or new, sees for itself that the mirror is suspended. */
static int log_rest(bool is_on, struct cm_errmsg *err)
{
	if (change.was_plain || change.before.client == MIR_CLIENT_MODULE)
		return 0;
	return cmq_rest(change.before.log_uuid, is_on, err) == -EBUSY ? -EBUSY : 0;
}

/* Should this process be killed now: a scan finds it, and does as in resume_alone(). */
static int note_changing(struct work *w, struct cm_errmsg *err)
{
	struct record rec = change.record;

	if (!rec.phase)
		work_record_fill(w->mir, false, &rec);
	rec.phase = RECORD_CHANGING;
	change.log_format = log_format_of(&change.before);
	if (!change.log_format || (w->is_reformat && w->cluster_format))
		change.log_format = w->cluster_format;
	rec.log_format = change.log_format;
	if (w->is_sync && lacks_first_leg(w))
		record_give_up(w->dm_uuid, w->mir->leg[0].uuid);
	else if (!was_parked())
		record_give_up(w->dm_uuid, NULL);
	return record_write(&rec, err);
}

static void note_over(const struct work *w)
{
	struct cm_errmsg err;

	if (!change.record.phase)
		record_remove(w->dm_uuid);
	else if (record_write(&change.record, &err))
		work_say("log %s", err.text);
}

/* One that was suspended while it joined the log goes on with that, and writes when it leaves. */
static bool may_write_log(const struct cmq_status *s)
{
	return s->log_io_count || (change.before.has_log && s->has_log &&
				   strcmp(s->state, "idle") && strcmp(s->state, "refused"));
}

/*
 * What only this node's cmirrord knows, for the leader.
 *
 * Core log. t0: it says that all is in sync; t1: a leg fails here, and what is written goes to the
 * other one; t2: all are suspended, and nobody knows of t1 but us.
 *
 * Log on disk. t0: the path to it hangs here, and cmirrord's last write with it; t1: the kernel is
 * answered all the same, and the mirror is suspended; t2: it gets another log, and somebody else
 * the extents of this one; t3: the path is back, and the write lands there.
 */
static void log_note(struct work *w)
{
	static const struct timespec step = { .tv_nsec = 50 * 1000000 };
	struct cm_errmsg ignored;
	struct cmq_status s;
	int r;

	if (change.was_plain)
		return;
	r = cmq_status(change.before.log_uuid, &s, &ignored);
	for (uint32_t i = 0; !r && may_write_log(&s) && i < LOG_IO_WAIT_STEPS; i++) {
		(void)nanosleep(&step, NULL);
		r = cmq_status(change.before.log_uuid, &s, &ignored);
	}
	if (was_parked() ? !w->mir->has_log :
	    !change.before.has_log && (r || !s.has_log || s.has_failed_leg || s.needs_reload))
		(void)snprintf(w->note, sizeof(w->note), "%s", WORK_NOTE_DOUBT);
	else if (!r && may_write_log(&s))
		(void)snprintf(w->note, sizeof(w->note), "%s", WORK_NOTE_HANGING);
}

/* Legs may have failed meanwhile. If it cannot run now, the leg monitor keeps trying. */
static void undo_with_pin(const struct work *w, bool (*needs_table)(void))
{
	struct reload reload = { w->dm_uuid, PIN_WAIT_MS, needs_table, &change.cookie };
	struct cm_errmsg ignored;

	(void)log_rest(false, &ignored);
	note_over(w);
	if (reload_run(&reload, &ignored) && !record_reload_is_due(w->dm_uuid, NULL))
		record_reload_set(w->dm_uuid, "");
	dmdev_udev_wait(&change.cookie);
}

static bool keeps_table(void)
{
	return false;
}

static void undo(struct work *w)
{
	struct cm_errmsg ignored;
	struct cmq_status s;
	bool with_reload = !change.was_plain &&
			   (cmq_status(change.before.log_uuid, &s, &ignored) ||
			    s.has_failed_leg || s.needs_reload);

	if (change.before.legs.set.count && !was_parked()) {
		undo_with_pin(w, with_reload ? NULL : keeps_table);
		return;
	}
	if (was_parked() || lacks_first_leg(w) ||
	    (with_reload && work_parts_first_fails(&change.before))) {
		park(w);
		return;
	}
	(void)log_rest(false, &ignored);
	refresh_resume(w->dm_uuid, with_reload, &change.cookie);
	note_over(w);
	quiesce(change.before.log_uuid, false);
	dmdev_udev_wait(&change.cookie);
}

/* A suspend waits until the node has left the log, but the end of a pin does not. */
static void leave_wait(void)
{
	static const struct timespec step = { .tv_nsec = 50 * 1000000 };
	uint64_t end_ms = cm_clock_ms() + LEAVE_WAIT_MS;
	struct cm_errmsg ignored;
	struct cmq_status s;

	while (cm_clock_ms() < end_ms && !cmq_status(change.before.log_uuid, &s, &ignored) &&
	       may_write_log(&s))
		(void)nanosleep(&step, NULL);
}

/* The last node to leave exports the log, so no pin of an unfinished reload may stay. */
static int suspend_unpinned(const struct work *w, struct cm_errmsg *err)
{
	int r, fd = record_lock_table(w->dm_uuid, err);

	if (fd < 0)
		return fd;
	quiesce(change.before.log_uuid, true);
	r = dmdev_suspend(w->dm_uuid, err);
	if (r)
		quiesce(change.before.log_uuid, false);
	else
		pin_release(&change.before);
	if (!r && record_reload_is_due(w->dm_uuid, NULL))
		leave_wait();
	(void)close(fd);
	return r;
}

static int suspend(struct work *w, struct cm_errmsg *err)
{
	int r = note_changing(w, err);

	if (r)
		return r;
	dmdev_cookie_create(&change.cookie);
	r = suspend_unpinned(w, err);
	if (r) {
		note_over(w);
		return r;
	}
	r = log_rest(true, err);
	if (r)
		undo(w);
	else
		log_note(w);
	return r;
}

/* ---- what the metadata say ---- */

static void record_renew(const struct mir *mir, const struct mir_live *live)
{
	struct cm_errmsg err;
	struct record rec;

	work_record_fill(mir, change.record.phase && change.record.is_all, &rec);
	rec.phase = RECORD_ACTIVE;
	rec.log_format = log_format_of(live);
	record_reload_set(mir->dm_uuid, NULL);
	if (record_write(&rec, &err))
		work_say("log %s", err.text);
}

/* It runs. What is left is nobody's I/O. */
static void tidy(struct act *act)
{
	const struct mir *mir = act->mir;
	struct cm_errmsg err;

	work_redundancy_alarm(mir);
	if (*act->old_name.text)
		work_say("log %s", act->old_name.text);
	if (!mir->is_plain && cmq_legs(mir->log_uuid, act->devs.leg, mir->leg_count, &err))
		work_say("log legs of %s/%s: %s", mir->vg_name, mir->lv_name, err.text);
	if (!mir->is_plain) {
		work_read_policy_apply(mir);
		mirror_table_tidy(&act->table, &act->cookie);
		record_renew(mir, &act->table.live);
		quiesce(mir->log_uuid, false);
	}
	if (act_tidy(act, &change.before, &err) ||
	    leftover_remove(mir->dm_name, mir->dm_uuid, 0, &err))
		work_say("log %s", err.text);
	/* Stock lvm's from now on, and so is the LV's lock, which this host keeps in `sh`. Last:
	 * without the record no scan would find the former parts. */
	if (mir->is_plain)
		record_remove(mir->dm_uuid);
}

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
				     change.is_scan ? SCAN_LOCK_WAIT_S : LOCK_WAIT_S, &fd, err);
	/* Each time: the disk that is waited for may be back under another name. */
	work_disks_only(w, change.is_scan || change.by_lvm_count++ >= OWN_DISKS_TRIES);
	if (!r)
		r = work_read_any(w, fd >= 0, err);
	if (fd >= 0)
		lvmlockd_vg_release(w->vg, change.vg_lock_args, fd);
	if (r || w->mir->seqno >= seqno)
		return r;
	cm_err_set(err, "lvm reads older metadata of %s", w->vg);
	return -EAGAIN;
}

static int tables_resume(struct act *act, struct cm_errmsg *err)
{
	struct pin pin = { .table = &act->table, .cookie = &act->cookie,
			   .timeout_ms = PIN_WAIT_MS };
	uint32_t format;
	int r;

	act->allows_missing = act->mir->log_count > 1;
	act->keeps_lost &= !act->allows_missing;
	r = act_log_reshape(act, err);
	if (r)
		return r;
	format = log_format_for(act->mir, &act->devs, change.log_format);
	if (format == 2) {
		act->allows_missing = true;
		act->keeps_lost = false;
	}
	r = act_reshape(act, format, change.client, err);
	pin.missing = act_missing_legs(act);
	if (!r)
		r = pin_prepare_resume(&pin, err);
	if (!r)
		r = dmdev_resume(act->mir->dm_uuid, &act->cookie, err);
	if (r)
		pin_release(&act->table.live);
	change.is_refused = pin.refusal;
	if (r && (pin.refusal || pin.missing)) {
		pin_explain_suspension(r, act->mir->vg_name, act->mir->lv_name, err);
		reload_defer(act->mir->dm_uuid, err);
	}
	return r;
}

static int try_resume(struct work *w, uint64_t synced_until_ms, uint64_t seqno, bool by_lvm,
		      struct cm_errmsg *err)
{
	struct act act;
	int r = by_lvm || !seqno ? read_by_lvm(w, seqno, err) : work_read_disks(w, seqno, err);

	if (r)
		return r;
	w->mir->is_synced = cm_clock_ms() < synced_until_ms;
	w->mir->is_read_only |= change.is_read_only;
	act_init(&act, w->mir);
	act.cookie = change.cookie;
	/* t0: all have suspended for a repair; t1: its leader dies; t2: the metadata name a disk
	 * that will never be back, and no other repair begins while we wait for it. */
	act.keeps_lost = !seqno && w->mir->len_sect == change.before_sect && !lacks_first_leg(w);
	r = tables_resume(&act, err);
	change.cookie = act.cookie;
	if (!r)
		tidy(&act);
	return r;
}

/*
 * The former table is wrong from now on, so there is no way back: until the new one runs, the
 * writers of this node wait, as they would for a path that is to come back. @seqno 0: not known.
 *
 * That a core log is in sync holds for a moment: others write meanwhile, and when the last of them
 * has died, nobody else knows where. While one lives it tells.
 *
 * Returns 0, or -ENODEV when it is parked.
 */
static int resume_new(struct work *w, bool is_synced, uint64_t seqno)
{
	static const struct timespec second = { .tv_sec = 1 };
	struct cm_errmsg err = { .text = "" }, last = { .text = "" };
	uint64_t until_ms = is_synced ? cm_clock_ms() + SYNC_FOR_MS : 0;

	for (unsigned int n = 0; try_resume(w, until_ms, seqno, n % 2, &err); n++) {
		/* When lvm has looked for it; and a scan would take older metadata for final. */
		if ((lacks_disk(w) || change.is_refused) && (!seqno || n % 2) &&
		    w->mir->seqno >= seqno) {
			park(w);
			return -ENODEV;
		}
		if (strcmp(err.text, last.text))
			work_say("log %s/%s stays suspended here, trying again: %s", w->vg, w->lv,
				 err.text);
		last = err;
		(void)nanosleep(&second, NULL);
	}
	return 0;
}

static int resume_alone(struct work *w)
{
	work_say("log %s/%s is suspended, and the node that led the change has left: it will "
		 "resume according to the metadata",
		 w->vg, w->lv);
	return resume_new(w, false, 0);
}

/* Its worker may have died before it had suspended the mirror, and a resume would do that with a
 * flush, which may wait for us (hazard L19). */
static int suspend_alone(struct work *w, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = dmdev_info(w->dm_uuid, &info, err);

	if (r)
		return r;
	if (!info.exists) {
		cm_err_set(err, "its device is gone");
		return -ENODEV;
	}
	r = check_table(w, err);
	if (!r)
		r = check_cmirrord(w, err);
	if (!r)
		r = work_protect(err);
	return r ? r : suspend_unpinned(w, err);
}

int work_change_alone(const struct record *record, struct cm_errmsg *err)
{
	static struct work w;
	int r;

	memset(&w, 0, sizeof(w));
	memset(&change, 0, sizeof(change));
	(void)snprintf(w.vg, sizeof(w.vg), "%s", record->vg);
	(void)snprintf(w.lv, sizeof(w.lv), "%s", record->lv);
	(void)snprintf(w.dm_uuid, sizeof(w.dm_uuid), "%s", record->dm_uuid);
	change.record = *record;
	(void)snprintf(change.vg_lock_args, sizeof(change.vg_lock_args), "%s",
		       record->vg_lock_args);
	change.is_scan = true;
	change.log_format = record->log_format;
	r = suspend_alone(&w, err);
	if (!r && try_resume(&w, 0, 0, true, err))
		r = -EAGAIN;	/* whatever it was, the device is there */
	if (r && lacks_disk(&w)) {
		cm_err_set(err, "it %s", parked_text(&w));
		if (!w.mir->is_plain)
			work_say(WORK_LINE_PARKED " %s", w.dm_uuid);
	}
	mir_free(w.mir);
	vgtext_pvs_free(w.pvs);
	return r;
}

/* ---- the orders ---- */

static int change_run(struct work *w)
{
	struct cm_errmsg err = { .text = "" };
	struct work_order order = work_order_read();
	int r;

	if (strcmp(order.word, "go")) {
		work_say_result("undone", 0, w, &err);
		return 0;
	}
	w->note[0] = '\0';
	w->cluster_format = (uint32_t)order.number[1];
	r = change.is_active ? suspend(w, &err) : 0;
	work_say_result("done", r, w, &err);
	if (r)
		return r;
	order = work_order_read();
	w->note[0] = '\0';
	if (!strcmp(order.word, "undo")) {
		if (change.is_active)
			undo(w);
		work_say_result("undone", 0, w, &err);
		return 0;
	}
	if (change.is_active && !strcmp(order.word, "resume"))
		r = resume_new(w, order.number[0], order.number[1]);
	else if (change.is_active)
		r = resume_alone(w);
	if (r)
		cm_err_set(&err, "%s/%s %s%s", w->vg, w->lv,
			   order.number[1] ? "is changed, and " : "", parked_text(w));
	work_say_result("done", r, w, &err);
	return r;
}

const struct work_ops work_change_ops = {
	.verb = "change", .prepare = change_prepare, .run = change_run,
};
