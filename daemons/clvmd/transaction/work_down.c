/* SPDX-License-Identifier: GPL-2.0-only */
/* work_down.c - deactivate: prepare finds out whether it may, go removes; the LV lock goes last
 * (hazard L16). */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/args.h"
#include "daemons/clvmd/transaction/lv_checkpoint.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/marks.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/activate/activate.h"
#include "lib/activate/former_mirror.h"
#include "lib/activate/leftover.h"
#include "lib/daemon/autostart.h"
#include "lib/daemon/temporary.h"
#include "lib/lvm/lvm_cmd.h"

#define OPEN_WAIT_MS 3000u /* udev's probes of a device that was just written to or activated */
#define REMOVE_RETRY_MS	5000u
#define CMIRRORD_WAIT_S	6

struct down {
	struct record record;
	bool has_record;
	bool is_active;		/* ours, here */
	bool is_exclusive;	/* stock lvm's, here */
	bool is_kept;		/* the request is for the other nodes only */
	bool is_former_mirror;	/* linear now, but activated by clvmd */
	struct mir_live live;
};

static struct down down;

static int check_members(struct work *w, struct cm_errmsg *err)
{
	struct cmq_status s;

	/* Without a cmirrord nobody can say; deactivating is allowed all the same. */
	if (!w->is_all || !w->view_count || cmq_status(down.live.log_uuid, &s, err))
		return 0;
	return work_check_log_members(w, &s, err);
}

static int wait_closed(struct work *w, struct cm_errmsg *err)
{
	struct dmdev_info info;

	for (uint32_t waited_ms = 0;; waited_ms += 100) {
		int r = dmdev_info(w->dm_uuid, &info, err);

		if (r || !info.exists || !info.open_count)
			return r;
		if (waited_ms >= OPEN_WAIT_MS)
			break;
		(void)poll(NULL, 0, 100);
	}
	cm_err_set(err, "%s/%s is in use (open count %u): unmount or close it first", w->vg, w->lv,
		   info.open_count);
	return -EBUSY;
}

static void quiesce_end(void)
{
	struct cm_errmsg ignored;

	if (down.live.is_ours && cmq_quiesce(down.live.log_uuid, false, &ignored))
		work_say("log cmirrord does not answer");
}

/*
 * Without cmirrord the kernel's log client waits for it in the middle of the removal, in an ioctl
 * that nothing ends. It is started again within a second or two; longer is for a person to mend.
 */
static int quiesce_begin(struct cm_errmsg *err)
{
	int r = cmq_quiesce(down.live.log_uuid, true, err);

	for (int i = 0; i < CMIRRORD_WAIT_S && r == -ECONNREFUSED; i++) {
		(void)poll(NULL, 0, 1000);
		r = cmq_quiesce(down.live.log_uuid, true, err);
	}
	if (r == -ECONNREFUSED || r == -ETIMEDOUT)
		return r;
	if (r)
		work_say("log cmirrord: %s", err->text);
	return 0;
}

/* With the lock file held. */
static int down_check(struct work *w, struct cm_errmsg *err)
{
	const struct layer_ops *layer;
	struct dmdev_info info;
	bool is_former;
	int r;

	down.has_record = !record_read(w->dm_uuid, &down.record);
	r = act_probe(w->dm_uuid, &info, &down.live, err);
	/*
	 * The probe refuses a linear table. A command on this node asks for one if the LV has just
	 * gone back to plain LVM, as at the end of a merge.
	 */
	is_former = (r == -EBADMSG && w->own && !strcmp(w->own, "default")) ||
		    former_mirror_is_noted(FORMER_MIRROR_DIR, w->dm_uuid);
	if (r == -EBADMSG && is_former)
		r = dmdev_info(w->dm_uuid, &info, err);
	if (r)
		return r;
	layer = lv_kind_running(w->dm_uuid)->layer;
	down.is_active = layer || (info.exists && down.live.is_ours);
	down.is_exclusive = info.exists && info.has_live_table && !down.is_active;
	down.is_kept = down.is_active && down.has_record && down.record.is_exclusive &&
		       w->is_all && !w->own;
	down.is_former_mirror = down.is_exclusive && is_former;
	if (down.is_former_mirror)
		return wait_closed(w, err);
	if (down.is_exclusive || down.is_kept) {
		(void)snprintf(w->note, sizeof(w->note), "active exclusively there, left alone");
		return 0;
	}
	if (!down.is_active)
		return 0;
	r = layer ? layer->check_closed(w->dm_uuid, err) : 0;
	if (!r && !down.live.is_ours)
		return wait_closed(w, err);
	if (!r)
		r = check_members(w, err);
	if (r)
		return r;
	r = quiesce_begin(err);
	if (r)
		return r;
	r = wait_closed(w, err);
	if (r)
		quiesce_end();
	return r;
}

static bool ends_temporary(const struct work *w)
{
	return w->own && !strcmp(w->own, TEMPORARY_OWN);
}

static int down_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = record_dir_create(err);

	down.is_kept = (w->own && !strcmp(w->own, "keep")) ||
		       (!record_read(w->dm_uuid, &down.record) && *down.record.origin);
	if (down.is_kept)
		return r;
	/* Before the lock file, without which no table can be reloaded for a failed leg. */
	if (!r && !w->is_alone && !record_read(w->dm_uuid, &down.record) &&
	    down.record.phase == RECORD_ACTIVE)
		marks_before_deactivation(&down.record);
	if (!r)
		r = work_lock(w, err);
	down.is_kept = ends_temporary(w) &&
		       (!temporary_mark_get(w->dm_uuid) || temporary_is_leased(w->dm_uuid));
	return r || down.is_kept ? r : down_check(w, err);
}

/* The mirror is gone; when its lock cannot be given back now, a scan does it later. */
static int lock_drop(struct work *w, struct cm_errmsg *err)
{
	bool stays_down = ends_temporary(w) ? temporary_mark_get(w->dm_uuid) == TEMPORARY_WAS_DOWN :
					      !w->is_all;
	bool must_wait = w->is_alone && *down.record.lv_lock_args;
	int r = must_wait ? -EAGAIN : work_unlock(&down.record, down.is_active, err);

	if (!r) {
		work_forget(&down.record, stays_down);
		return 0;
	}
	work_unlock_later(&down.record, !stays_down);
	if (!w->is_alone)
		return r;
	(void)snprintf(w->note, sizeof(w->note),
		       "its lock in lvmlockd will be released when quorum returns");
	return 0;
}

/* Somebody has opened it since we looked. The watch goes by what the record says. */
static void stays_active(const struct record *former)
{
	struct dmdev_info info;
	struct cm_errmsg err;

	if (down.is_active && down.has_record && !dmdev_info(former->dm_uuid, &info, &err) &&
	    info.has_live_table && record_write(former, &err))
		work_say("log %s", err.text);
}

static int devices_remove(const char *dm_uuid, struct cm_errmsg *err)
{
	const struct layer_ops *layer = lv_kind_running(dm_uuid)->layer;
	int fd, r = layer ? layer->stop(dm_uuid, err) : 0;

	if (r)
		return r;
	/* Only now: the layer's last I/O may have needed a reload for a failed leg. */
	fd = record_lock_table(dm_uuid, err);
	if (fd < 0)
		return fd;
	r = lv_devices_remove(dm_uuid, REMOVE_RETRY_MS, err);
	(void)close(fd);
	return r;
}

/* Its device and its lock belong to plain LVM. */
static int former_mirror_deactivate(const struct work *w, struct cm_errmsg *err)
{
	ARGS_AUTO command = args_of("lvm", "lvchange", "-an");

	args_addf(&command, "%s/%s", w->vg, w->lv);
	return lvm_cmd_run(command.word, WORK_TEXT_WAIT_S, NULL, err);
}

static int down_go(struct work *w, struct cm_errmsg *err)
{
	struct record former = down.record;
	bool needs_checkpoint;
	int r = 0;

	if (!w->own || (*w->own && !ends_temporary(w)))	/* neither a rollback nor healing */
		autostart_exclude(w->vg, w->dm_uuid);
	if (down.is_kept)
		return 0;
	if (down.is_former_mirror && former_mirror_deactivate(w, err))
		return -EIO;
	former_mirror_forget(FORMER_MIRROR_DIR, w->dm_uuid);
	/* A record that stock lvm has left behind, which took the mirror down and has it now: so is
	 * the lock. */
	if (down.is_exclusive) {
		if (down.has_record && former.phase != RECORD_DOWN)
			record_remove(w->dm_uuid);
		return 0;
	}
	needs_checkpoint = down.has_record && !w->is_alone && lv_checkpoint_is_due(&former);
	/* If we die, a scan must not resume a parked one as it is. */
	if (down.is_active && down.has_record && former.phase != RECORD_CHANGING) {
		down.record.phase = RECORD_STOPPING;
		r = record_write(&down.record, err);
	}
	if (!r && down.is_active)
		r = devices_remove(w->dm_uuid, err);
	/* A leg that an earlier try has left stands in stock lvm's way. */
	if (!r)
		r = leftover_legs_remove(w->vg, w->lv, w->dm_uuid, REMOVE_RETRY_MS, err);
	if (r) {
		stays_active(&former);
		quiesce_end();
		return r;
	}
	if (!down.has_record || down.record.phase == RECORD_DOWN)
		return 0;
	r = lock_drop(w, err);
	if (needs_checkpoint)
		lv_checkpoint_write(&former);
	return r;
}

static int rollback_run(const struct record *record, struct cm_errmsg *err)
{
	struct work w = { .own = "", .is_all = record->rollback == RECORD_ROLLBACK_FORGET };
	int r;

	memcpy(w.vg, record->vg, sizeof(w.vg));
	memcpy(w.lv, record->lv, sizeof(w.lv));
	memcpy(w.dm_uuid, record->dm_uuid, sizeof(w.dm_uuid));
	memset(&down, 0, sizeof(down));
	r = down_check(&w, err);
	return r ? r : down_go(&w, err);
}

int work_rollback_finish(const struct record *listed, struct cm_errmsg *err)
{
	struct dmdev_info info;
	struct record record;
	int lock_fd, r = dmdev_info(listed->dm_uuid, &info, err);

	if (r)
		return r;
	cm_err_set(err, "it is in use");
	if (info.open_count)
		return -EBUSY;
	marks_before_deactivation(listed);
	lock_fd = record_lock(listed->dm_uuid, 0);
	if (lock_fd < 0)
		return -EBUSY;
	if (!record_read(listed->dm_uuid, &record) && record.rollback)
		r = record_is_changing(&record) ? -EBUSY : rollback_run(&record, err);
	(void)close(lock_fd);
	return r;
}

static int down_undo(struct work *w, struct cm_errmsg *err)
{
	(void)w;
	(void)err;
	quiesce_end();
	return 0;
}

const struct work_ops work_down_ops = {
	.verb = "deactivate", .prepare = down_prepare, .go = down_go, .undo = down_undo,
};
