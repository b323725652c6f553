/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_refresh.c - refresh: suspend and resume a mirror here, with a new table where the old one
 * has seen an error. While the only log still fails that is for nothing, so it is read first.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/transaction/hung_leg.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/reload.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/activate/activate.h"
#include "lib/device/dmdev.h"
#include "lib/mirror/extent_map.h"

#define LAYOUT_WAIT_MS 30000u
#define UDEV_WAIT_S 2u

static struct {
	bool is_active, with_reload;
	struct data_device device;
	uint32_t cookie;		/* of udev */
	struct mir_live live;
	const struct layer_ops *layer;	/* above a plain origin */
} refresh;

/* The stock client takes a refused resume for a success, and runs on with errors for answers. */
static bool was_refused(const struct cmq_status *s)
{
	return !strcasecmp(s->state, "refused");
}

/* The kernel remembers a failed leg, the regions it writes past a leg, and errors of the log, per
 * table. */
static bool needs_new_table(const struct cmq_status *s)
{
	uint32_t read_errors, write_errors;

	if (s->has_failed_leg || s->needs_reload || was_refused(s))
		return true;
	dmdev_leg_errors(refresh.device.uuid, &read_errors, &write_errors);
	return read_errors;
}

/* With the mirror suspended. A new table is always right, so also when nobody can say. */
static bool look_again(void)
{
	struct cm_errmsg ignored;
	struct cmq_status s;

	return refresh.with_reload || cmq_status(refresh.live.log_uuid, &s, &ignored) ||
	       needs_new_table(&s);
}

static const char *reload_reason(const struct cmq_status *s)
{
	if (s->has_failed_log)
		return "the log has failed";
	if (was_refused(s))
		return "the log was not served";
	return "a leg has failed";
}

/* ---- does its log answer? ---- */

/* The monitor needs our lock file to give them new devices. None is read, because one may hang. */
static int check_log_copies(const struct mir_live *live, struct cm_errmsg *err)
{
	for_each_leg(nr, live->legs.set.logs)
		if (!extent_map_has_vanished(mir_live_log_of(live, nr)))
			return 0;
	cm_err_set(err, "the disks of all its logs are gone; nothing is changed, refresh when one "
		   "is back");
	return WORK_E_LOST;
}

/* The read may block for as long as the device likes: nothing is suspended yet. */
static int check_log(const struct mir_live *live, struct cm_errmsg *err)
{
	if (live->log_count > 1)
		return check_log_copies(live, err);
	if (!live->has_log || (!leg_io_read(live->log) && !extent_map_has_copy(live->log)))
		return 0;
	cm_err_set(err, "its log (%u:%u) still fails; nothing is changed, refresh when it is back",
		   live->log.major, live->log.minor);
	return WORK_E_LOST;
}

/* ---- the stages ---- */

/* A log that has failed does not take the mirror back after a suspend either, while it fails. */
static int decide_reload(struct work *w, const struct cmq_status *s, struct cm_errmsg *err)
{
	refresh.with_reload = needs_new_table(s);
	if (refresh.with_reload)
		(void)snprintf(w->note, sizeof(w->note), "with a new table: %s", reload_reason(s));
	return refresh.with_reload || s->has_failed_log ? check_log(&refresh.live, err) : 0;
}

static void read_policy_renew(struct work *w)
{
	struct cm_errmsg err;

	if (work_read_mir(w, &err))
		work_say("log %s/%s keeps its read policy: %s", w->vg, w->lv, err.text);
	else
		work_read_policy_apply(w->mir);
}

/* As LVM does for an LV without snapshots. The monitor looks after the legs of mirrors. */
static int layer_prepare(struct work *w, struct cm_errmsg *err)
{
	struct record record;

	if (record_read(w->dm_uuid, &record) || record.phase != RECORD_ACTIVE ||
	    record_is_changing(&record))
		return 0;
	refresh.layer = lv_kind_running(w->dm_uuid)->layer;
	return work_read_any(w, false, err);
}

static int refresh_prepare(struct work *w, struct cm_errmsg *err)
{
	struct cmq_status s;
	struct dmdev_info info;
	struct record record;
	int r = record_dir_create(err);

	if (!r)
		r = work_lock(w, err);
	if (r)
		return r;
	r = act_probe(w->dm_uuid, &info, &refresh.live, err);
	if (r)
		return r;
	refresh.device = data_device_of(w->dm_uuid);
	/* Its table is not what the metadata say any more, maybe: nobody resumes it as it was. */
	if (!record_read(w->dm_uuid, &record) && record.phase == RECORD_CHANGING) {
		cm_err_set(err, "%s/%s is in the middle of a change here, which clvmd will "
			   "complete", w->vg, w->lv);
		return -EBUSY;
	}
	refresh.is_active = info.exists && refresh.live.is_ours;
	if (!refresh.is_active && data_device_is_layer(&refresh.device))
		return layer_prepare(w, err);
	if (!refresh.is_active) {
		(void)snprintf(w->note, sizeof(w->note), "not active there");
		return 0;
	}
	/* Without cmirrord the RESUME would wait for it: nothing is suspended then. */
	r = cmq_status(refresh.live.log_uuid, &s, err);
	if (!r && w->is_all)
		r = hung_leg_check(w, err);
	if (!r)
		r = decide_reload(w, &s, err);
	/* lvchange --refresh applies new PV tags and settings. Recovery must not wait for lvm. */
	if (!r && w->is_all && !refresh.with_reload && refresh.live.client == MIR_CLIENT_MODULE)
		read_policy_renew(w);
	return r;
}

static int refresh_go(struct work *w, struct cm_errmsg *err)
{
	int r;

	if (!refresh.is_active && !refresh.layer)
		return 0;
	r = work_protect(err);
	if (r)
		return r;
	if (refresh.layer)
		return refresh.layer->relocate(w->mir, &refresh.cookie, err);
	return reload_run(&(struct reload){ w->dm_uuid, LAYOUT_WAIT_MS, look_again,
					    &refresh.cookie }, err);
}

/* udev finds nothing new, and its read of the mirror may need the next refresh to complete. */
static void refresh_settle(void)
{
	dmdev_udev_limit(UDEV_WAIT_S);
	dmdev_udev_wait(&refresh.cookie);
}

const struct work_ops work_refresh_ops = {
	.verb = "refresh", .prepare = refresh_prepare, .go = refresh_go, .settle = refresh_settle,
};
