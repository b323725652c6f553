/* SPDX-License-Identifier: GPL-2.0-only */
/* mirror_change.c - suspends and resumes a mirror or a plain LV in a change (lv_kind.h). */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/metadata/work_redundancy.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/worker/client_choice.h"
#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/marks.h"
#include "daemons/clvmd/worker/origin_lock.h"
#include "daemons/clvmd/worker/pin.h"
#include "daemons/clvmd/worker/reload.h"
#include "lib/activate/activate.h"
#include "lib/activate/former_mirror.h"
#include "lib/activate/leftover.h"
#include "lib/daemon/temporary.h"
#include "lib/daemon/witness.h"

#define LOG_IO_WAIT_STEPS 20u	/* 50 ms apart */
#define PIN_WAIT_MS	10000u
#define LEAVE_WAIT_MS	22000u	/* cmirrord gives a dead log 10 s per step */

static struct {
	struct transaction *t;
	bool was_plain;			/* a linear LV becomes a mirror */
	bool is_exclusive;
	bool is_refused;		/* by cmirrord, at the last attempt to resume */
	struct mir_live before;
	enum mir_client client;
	struct act act;
} change;

static bool lacks_disk(const struct work *w)
{
	struct cm_errmsg ignored;

	if (w->mir && w->mir->is_plain)
		return !mir_sub_is_complete(&w->mir->self);
	return w->mir && mir_check_complete(w->mir, &ignored);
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

/* Its table may be that of older metadata. */
static bool was_parked(void)
{
	return change.t->record.phase == RECORD_CHANGING;
}

/* ---- prepare ---- */

static int check_table(struct work *w, struct cm_errmsg *err)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	int r = dmdev_table(change.t->device.uuid, type, params, &(uint64_t){ 0 }, err);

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
	if (change.before.legs.set.count)
		return 0;
	cm_err_set(err, "%s/%s %s lvchange -an first", w->vg, w->lv, change.before.is_ours ?
		   "runs without leg states, as release 0.4.0 has loaded it:" :
		   "is active exclusively here: use plain LVM, or");
	return -EBUSY;
}

static int check_cmirrord(struct work *w, struct cm_errmsg *err)
{
	const struct record *record = &change.t->record;
	struct client_choice choice = { .client = change.before.client };
	struct cmq_status s;
	int r = change.was_plain ? client_look(&choice, err) : 0;

	if (!r)
		r = cmq_status(change.before.log_uuid, &s, err);
	if (!r)	/* an LV that was inactive concerns only the nodes that have joined it since */
		r = temporary_mark_get(record->phase ? record_top(record) : w->dm_uuid) ?
		    work_check_log_members(w, &s, err) : work_check_view(w, &s, err);
	if (r)
		return r;
	change.client = choice.client;	/* the leader judges the obstacle (work_limits.h) */
	/* A cmirrord that was started anew meanwhile learns of it from the new table. */
	if (change.was_plain || s.has_log || was_parked())
		return 0;
	cm_err_set(err, "cmirrord does not know the log of %s/%s: lvchange --refresh %s/%s", w->vg,
		   w->lv, w->vg, w->lv);
	return -ENOENT;
}

static int check_record(const struct work *w, struct cm_errmsg *err)
{
	if (!was_parked() || lacks_disk(w))
		return 0;
	cm_err_set(err, "%s/%s is in the middle of another change here, which clvmd will complete",
		   w->vg, w->lv);
	return -EBUSY;
}

static int probe(struct transaction *t, struct cm_errmsg *err)
{
	int r;

	memset(&change, 0, sizeof(change));
	change.t = t;
	change.is_exclusive = t->record.phase && t->record.is_exclusive;
	t->device = data_device_of(t->w->dm_uuid);
	r = check_table(t->w, err);
	return r ? r : check_cmirrord(t->w, err);
}

static int prepare(struct transaction *t, struct cm_errmsg *err)
{
	int r = check_record(t->w, err);
	struct record rec;

	if (!r && change.was_plain && t->record.phase != RECORD_ACTIVE && !t->w->mir->is_store) {
		work_record_fill(t->w->mir, false, &rec);
		r = origin_lock_query(&rec, &change.is_exclusive, err);
	}
	/* After the commit there is no way back, and the mirror would stay suspended. */
	if (!r && !change.was_plain)
		r = cmq_check_access(change.before.log_uuid, err);
	/* A path to the only log that hangs must delay this node before the others suspend. */
	if (!r && change.before.log_count == 1)
		(void)!leg_io_read(change.before.log);
	return r;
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
	struct record rec = change.t->record;

	if (!rec.phase)
		work_record_fill(w->mir, false, &rec);
	rec.phase = RECORD_CHANGING;
	rec.is_exclusive = change.is_exclusive;
	return record_write(&rec, err);
}

static void note_over(const struct work *w)
{
	struct cm_errmsg err;

	if (!change.t->record.phase)
		record_remove(w->dm_uuid);
	else if (record_write(&change.t->record, &err))
		work_say("log %s", err.text);
}

/* One that was suspended while it joined the log goes on with that, and writes when it leaves. */
static bool may_write_log(const struct cmq_status *s)
{
	return s->log_io_count || (change.before.has_log && s->has_log &&
				   strcmp(s->state, "idle") && strcmp(s->state, "refused"));
}

/* This node's last generation may be one that the leader has not seen. */
static bool has_dropped_leg(void)
{
	struct leg_record witness;

	return witness_file_read(CM_RUN_DIR, change.before.log_uuid, &witness) ||
	       witness.states.live != leg_bit(witness.count) - 1;
}

/*
 * What only this node's cmirrord knows, for the leader.
 *
 * Core log. t0: it says that all is in sync; t1: a leg fails here, and may lose its cache; t2: all
 * are suspended, and nobody knows of t1 but us.
 *
 * Log on disk. t0: the path to it hangs here, and cmirrord's last write with it; t1: the kernel is
 * answered all the same, and the mirror is suspended; t2: it gets another log, and somebody else
 * the extents of this one; t3: the path is back, and the write lands there.
 */
static void log_note(struct work *w)
{
	struct cm_errmsg ignored;
	struct cmq_status s;
	int r;

	if (change.was_plain)
		return;
	r = cmq_status(change.before.log_uuid, &s, &ignored);
	for (uint32_t i = 0; !r && may_write_log(&s) && i < LOG_IO_WAIT_STEPS; i++) {
		(void)poll(NULL, 0, 50);
		r = cmq_status(change.before.log_uuid, &s, &ignored);
	}
	if (was_parked() ? !w->mir->has_log :
	    !change.before.has_log && (r || !s.has_log || s.needs_reload || has_dropped_leg()))
		(void)snprintf(w->note, sizeof(w->note), "%s", WORK_NOTE_DOUBT);
	else if (!r && may_write_log(&s))
		(void)snprintf(w->note, sizeof(w->note), "%s", WORK_NOTE_HANGING);
}

static bool keeps_table(void)
{
	return false;
}

/* Legs may have failed meanwhile. If it cannot run now, the monitor keeps trying. */
static int undo(struct transaction *t, struct cm_errmsg *err)
{
	const struct work *w = t->w;
	struct reload reload = { w->dm_uuid, PIN_WAIT_MS, keeps_table, &t->cookie };
	struct cm_errmsg ignored;
	struct cmq_status s;

	if (was_parked()) {
		cm_err_set(err, "%s/%s %s", w->vg, w->lv, parked_text(w));
		return -ENODEV;
	}
	if (change.was_plain) {
		while (dmdev_resume(t->device.uuid, &t->cookie, &ignored))
			(void)poll(NULL, 0, 1000);
		note_over(w);
		return 0;
	}
	if (cmq_status(change.before.log_uuid, &s, &ignored) || s.has_failed_leg || s.needs_reload)
		reload.needs_table = NULL;
	(void)log_rest(false, &ignored);
	note_over(w);
	if (reload_run(&reload, &ignored) && !record_reload_is_due(w->dm_uuid, NULL))
		record_reload_set(w->dm_uuid, "");
	return 0;
}

/* A suspend waits until the node has left the log, but the end of a pin does not. */
static void leave_wait(void)
{
	uint64_t end_ms = cm_clock_ms() + LEAVE_WAIT_MS;
	struct cm_errmsg ignored;
	struct cmq_status s;

	while (cm_clock_ms() < end_ms && !cmq_status(change.before.log_uuid, &s, &ignored) &&
	       may_write_log(&s))
		(void)poll(NULL, 0, 50);
}

/* The last node to leave exports the log, so no pin of an unfinished reload may stay. */
static int suspend_unpinned(const struct work *w, struct cm_errmsg *err)
{
	int r, fd = record_lock_table(w->dm_uuid, err);

	if (fd < 0)
		return fd;
	quiesce(change.before.log_uuid, true);
	r = dmdev_suspend(change.t->device.uuid, err);
	if (r)
		quiesce(change.before.log_uuid, false);
	else
		pin_release(&change.before);
	if (!r && record_reload_is_due(w->dm_uuid, NULL))
		leave_wait();
	(void)close(fd);
	return r;
}

static int suspend(struct transaction *t, struct cm_errmsg *err)
{
	struct work *w = t->w;
	struct cm_errmsg parked;
	int r = note_changing(w, err);

	if (r)
		return r;
	r = suspend_unpinned(w, err);
	if (r) {
		note_over(w);
		return r;
	}
	r = log_rest(true, err);
	if (!r)
		log_note(w);
	else if (undo(t, &parked))
		work_say("later %s", parked.text);
	return r;
}

/* ---- what the metadata say ---- */

static void record_renew(const struct mir *mir)
{
	struct cm_errmsg err;
	struct record rec;

	work_record_fill(mir, change.t->record.phase && change.t->record.is_all, &rec);
	rec.is_exclusive = change.is_exclusive;
	rec.rollback = change.t->record.phase ? change.t->record.rollback : RECORD_ROLLBACK_NONE;
	rec.phase = RECORD_ACTIVE;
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
	if (*act->warning.text)
		work_say("log %s", act->warning.text);
	if (!mir->is_plain && cmq_legs(mir->log_uuid, act->devs.leg, mir->leg_count, &err))
		work_say("log legs of %s/%s: %s", mir->vg_name, mir->lv_name, err.text);
	if (!mir->is_plain) {
		work_read_policy_apply(mir);
		mirror_table_tidy(&act->table, &act->cookie);
		record_renew(mir);
		quiesce(mir->log_uuid, false);
		marks_notice_change(mir);
	}
	if (act_tidy(act, &change.before, &err) ||
	    leftover_remove(mir->dm_name, mir->dm_uuid, 0, &err))
		work_say("log %s", err.text);
	if (mir->is_plain && change.before.is_ours && change.t->record.is_all &&
	    !change.t->record.move)
		former_mirror_note(FORMER_MIRROR_DIR, mir->dm_uuid);
	/* Stock lvm's from now on, and so is the LV's lock, which this host keeps in `sh`. Last:
	 * without the record no scan would find the former parts. */
	if (mir->is_plain && !mir->is_store && data_device_is_layer(&act->table.device))
		record_renew(mir);
	else if (mir->is_plain)
		record_remove(mir->dm_uuid);
}

static int tables_resume(struct act *act, struct cm_errmsg *err)
{
	struct pin pin = { .table = &act->table, .cookie = &act->cookie,
			   .timeout_ms = PIN_WAIT_MS };
	int r;

	act->allows_missing = act->mir->log_count > 1;
	r = act_log_reshape(act, err);
	if (r)
		return r;
	act->allows_missing = true;
	r = act_reshape(act, change.client, err);
	pin.missing = act_missing_legs(act);
	pin.is_log_new = strcmp(change.before.log_uuid, act->mir->log_uuid) != 0;
	if (!r)
		r = pin_prepare_resume(&pin, err);
	if (!r)
		r = dmdev_resume(act->table.device.uuid, &act->cookie, err);
	if (r)
		pin_release(&act->table.live);
	change.is_refused = pin.refusal;
	if (r && (pin.refusal || pin.missing)) {
		pin_explain_suspension(r, act->mir->vg_name, act->mir->lv_name, err);
		reload_defer(act->mir->dm_uuid, err);
	}
	return r;
}

static int resume(struct transaction *t, struct cm_errmsg *err)
{
	struct act *act = &change.act;
	int r;

	act_init(act, t->w->mir);
	act->table.device = t->device;
	act->cookie = t->cookie;
	r = tables_resume(act, err);
	t->cookie = act->cookie;
	return r;
}

static bool is_parked(struct transaction *t, struct cm_errmsg *state)
{
	if (!lacks_disk(t->w) && (t->is_scan || !change.is_refused))
		return false;
	cm_err_set(state, "%s", parked_text(t->w));
	if (t->is_scan && !t->w->mir->is_plain)
		work_say(WORK_LINE_PARKED " %s", t->w->dm_uuid);
	return true;
}

static int finish(struct transaction *t, struct cm_errmsg *err)
{
	(void)err;
	change.act.cookie = t->cookie;
	tidy(&change.act);
	t->cookie = change.act.cookie;
	return 0;
}

/* The worker may have died before its suspend, which a resume would do with a flush (L19). */
static int recover(struct transaction *t, struct cm_errmsg *err)
{
	int r = probe(t, err);

	return r ? r : suspend_unpinned(t->w, err);
}

const struct change_ops mirror_change_ops = {
	.probe = probe, .prepare = prepare, .suspend = suspend, .undo = undo, .recover = recover,
	.resume = resume, .is_parked = is_parked, .finish = finish,
};
