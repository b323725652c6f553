/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/transaction/plain_lvm.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/args.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/worker/client_choice.h"
#include "daemons/clvmd/worker/pin.h"
#include "lib/activate/activate.h"
#include "lib/activate/autoact.h"
#include "lib/activate/leftover.h"
#include "lib/activate/log_init.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/temporary.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/mirror/leg_view.h"

#define LVM_TIMEOUT_S	60
#define PIN_WAIT_MS	10000U
#define REMOVE_RETRY_MS	5000U

static struct {
	struct mir_live live;	/* before */
	struct data_device device;
	struct record record;
	const struct layer_ops *layer;
	struct act act;
	enum mir_client client;
} swap;

static int lvchange(const struct record *lv, const char *option, struct cm_errmsg *err)
{
	ARGS_AUTO command = args_of("lvm", "lvchange", option);

	args_addf(&command, "%s/%s", lv->vg, lv->lv);
	return lvm_cmd_run(command.word, LVM_TIMEOUT_S, NULL, err);
}

static int refuse(const struct work *w, const char *reason, struct cm_errmsg *err)
{
	cm_err_set(err, "%s/%s %s", w->vg, w->lv, reason);
	return -EBUSY;
}

/* ---- the intermediate table ---- */

static int log_alias_create(const struct mir *mir, struct mir_dev *dev, struct cm_errmsg *err)
{
	char name[DMDEV_NAME_BYTES], uuid[DMDEV_UUID_BYTES];
	struct mir alias = *mir;
	struct act act;
	int r;

	(void)snprintf(name, sizeof(name), "%.116s_mlog-alias", mir->dm_name);
	(void)snprintf(uuid, sizeof(uuid), "%.68s-alias-" MIR_LEG_LAYER, mir->log.dm_uuid);
	alias.log_count = 1;
	alias.log.dm_name = name;
	alias.log.dm_uuid = uuid;
	act_init(&act, &alias);
	r = act_log_reshape(&act, err);
	act_settle(&act);
	*dev = act.devs.log;
	return r;
}

static int intermediate_load(const struct mir *mir, struct cm_errmsg *err)
{
	char line[MIR_LINE_BYTES] = "core 1";
	struct dmdev_target target = { 0, mir->len_sect, "mirror", line };
	struct mir_dev log = { 0, 0 };
	int r = mir->has_log ? log_alias_create(mir, &log, err) : 0;
	size_t len;

	if (r)
		return r;
	if (mir->has_log)
		(void)snprintf(line, sizeof(line), "disk 2 %u:%u", log.major, log.minor);
	len = strlen(line);
	len += (size_t)snprintf(line + len, sizeof(line) - len, " %u %u", mir->region_size_sect,
				swap.live.leg_count);
	for (uint32_t i = 0; i < swap.live.leg_count; i++)
		len += (size_t)snprintf(line + len, sizeof(line) - len, " %u:%u 0",
					swap.live.leg[i].major, swap.live.leg[i].minor);
	(void)snprintf(line + len, sizeof(line) - len, " 1 handle_errors");
	return dmdev_load(swap.device.uuid, &target, 1, mir->is_read_only, err);
}

/* The first pass frees the copies below LVM's mirrored log. */
static int unused_remove(const struct record *lv, struct cm_errmsg *err)
{
	if (!leftover_remove_lv(lv->vg, lv->lv, lv->dm_uuid, 0, err))
		return 0;
	return leftover_remove_lv(lv->vg, lv->lv, lv->dm_uuid, REMOVE_RETRY_MS, err);
}

static int leg_names_free(const struct mir_live *live, uint32_t *cookie, struct cm_errmsg *err)
{
	char uuid[DMDEV_UUID_BYTES];
	struct dmdev_info leg;
	int r = 0;

	for (uint32_t i = 0; !r && i < live->leg_count; i++) {
		r = dmdev_info_by_dev(live->leg[i], &leg, uuid, err);
		if (!r && strstr(uuid + RECORD_VG_ID_LEN, "-" MIR_LEG_LAYER))
			r = dmdev_name_free(leg.name, "", cookie, err);
	}
	return r;
}

/* The live table has the kernel's log: resumes it, and has LVM replace it with its own. */
static int plain_restore(const struct record *lv, struct cm_errmsg *err)
{
	struct dmdev_info info;
	struct mir_live live;
	int r;

	(void)!legs_ctl_unpin(CMIRRORD_SOCKET, lv->log_uuid, err);
	r = dmdev_clear(swap.device.uuid, err);
	if (!r)
		r = dmdev_resume(swap.device.uuid, &swap.act.cookie, err);
	if (!r)
		r = act_probe(lv->dm_uuid, &info, &live, err);
	if (r)
		return r;
	(void)!leftover_legs_remove(lv->vg, lv->lv, lv->dm_uuid, REMOVE_RETRY_MS, err);
	r = leg_names_free(&live, &swap.act.cookie, err);
	act_settle(&swap.act);
	if (!r)
		r = lvchange(lv, "--refresh", err);
	if (!r)
		r = leftover_legs_remove(lv->vg, lv->lv, lv->dm_uuid, REMOVE_RETRY_MS, err);
	work_forget(lv, false);
	return r;
}

bool plain_lvm_recover(const struct record *record)
{
	struct dmdev_info info;
	struct cm_errmsg err;
	struct mir_live live;

	if (!record->is_exclusive ||
	    (record->phase != RECORD_STARTING && record->phase != RECORD_STOPPING) ||
	    act_probe(record->dm_uuid, &info, &live, &err) || !live.leg_count || live.is_ours)
		return false;
	swap.device = data_device_of(record->dm_uuid);
	if (plain_restore(record, &err))
		work_say("log %s/%s: %s", record->vg, record->lv, err.text);
	return true;
}

/* ---- both directions ---- */

static int legs_check(const struct work *w, struct cm_errmsg *err)
{
	uint32_t read_errors, write_errors;
	struct leg_view view;

	dmdev_leg_errors(swap.device.uuid, &read_errors, &write_errors);
	if (write_errors)
		return refuse(w, "has a failed leg: restore or repair it first", err);
	leg_view_read(w->mir, &view);
	return leg_change_check(w->mir, &view, &(struct leg_change){ .needs_all = true }, err);
}

/* Until a delayed merge starts, its snapshot runs like any other. */
static bool merge_has_started(const struct mir *mir)
{
	return mir->merging && !(dmdev_is_type(mir->dm_uuid, "snapshot-origin") &&
				 dmdev_is_type(mir->merging->dm_uuid, "snapshot"));
}

static int swap_prepare(struct work *w, struct cm_errmsg *err)
{
	struct dmdev_info info;
	bool is_listed = false;
	int r = work_read_mir(w, err);

	if (!r)
		r = work_lock(w, err);
	if (!r)
		r = act_probe(w->dm_uuid, &info, &swap.live, err);
	if (!r && info.is_read_only)
		r = autoact_made_read_only(w->mir, &is_listed, err);
	if (r)
		return r;
	swap.device = data_device_of(w->dm_uuid);
	if (merge_has_started(w->mir) || w->mir->move)
		return refuse(w, "is being merged or moved: close and deactivate it first", err);
	if (swap.live.leg_count != w->mir->leg_count || info.is_suspended || !info.has_live_table)
		return refuse(w, "is not running here as its metadata describes it", err);
	if (is_listed)
		mir_set_read_only(w->mir);
	w->mir->is_read_only = info.is_read_only;
	act_init(&swap.act, w->mir);
	r = mir_check_complete(w->mir, err);
	return r || w->mir->is_plain ? r : legs_check(w, err);
}

/* ---- from plain LVM ---- */

static int take_prepare(struct work *w, struct cm_errmsg *err)
{
	struct cmq_status status;
	int r = swap_prepare(w, err);

	if (r)
		return r;
	if (swap.live.is_ours || lv_kind_running(w->dm_uuid)->layer)
		return refuse(w, "is not run by plain LVM", err);
	for (uint32_t i = 0; i < w->mir->snapshot_count; i++)
		if (w->mir->snapshot[i].mirror)
			return refuse(w, "has a mirrored snapshot: deactivate it first", err);
	swap.layer = lv_kind_of(w->mir)->layer;
	if (swap.layer)
		r = swap.layer->check(w, true, err);
	if (!r && !w->mir->is_plain)
		r = log_check_room(w->mir, err) ?: client_choose(w->mir, &swap.client, err);
	if (!r)
		r = cmq_status(NULL, &status, err);
	if (r)
		return r;
	work_record_fill(w->mir, false, &swap.record);
	swap.record.is_exclusive = true;
	swap.record.phase = RECORD_STARTING;
	/* Plain LVM also runs a linear origin under a shared lock. */
	return w->mir->is_plain ? swap.layer->lock(&swap.record, err) : 0;
}

static int clustered_load(const struct work *w, struct cm_errmsg *err)
{
	struct act *act = &swap.act;
	int r = intermediate_load(w->mir, err);

	if (!r)
		r = dmdev_suspend(swap.device.uuid, err);
	if (!r)
		r = dmdev_resume(swap.device.uuid, &act->cookie, err);
	if (!r)
		r = unused_remove(&swap.record, err);
	for (uint32_t i = 0; !r && i < mir_sub_count(w->mir); i++)
		r = act_sub_reshape(act, i, err);
	act_settle(act);
	if (r)
		return r;
	r = cmq_preflight(w->mir, &act->devs, NULL, err);
	act->table.device = swap.device;
	return r ? r : act_reshape(act, swap.client, err);
}

/* The intermediate table has written only the first copy. */
static int log_copies_update(const struct mir *mir, struct cm_errmsg *err)
{
	struct bits oos;
	int r;

	if (mir->log_count < 2)
		return 0;
	r = log_look(mir, 1, &oos, err);
	if (r)
		return r;
	r = log_tell(mir, LOG_COPIES_ALL & ~1U, &oos, LOG_ERASE_NOTHING, err);
	bits_free(&oos);
	return r;
}

static int clustered_resume(const struct work *w, struct cm_errmsg *err)
{
	struct pin pin = { .table = &swap.act.table, .cookie = &swap.act.cookie,
			   .timeout_ms = PIN_WAIT_MS };
	int r = dmdev_suspend(swap.device.uuid, err);

	if (!r)
		r = legs_check(w, err);
	if (!r)
		r = log_copies_update(w->mir, err);
	if (!r)
		r = pin_prepare_resume(&pin, err);
	return r ? r : dmdev_resume(swap.device.uuid, &swap.act.cookie, err);
}

static int mirror_take(struct work *w, struct cm_errmsg *err)
{
	struct cm_errmsg second;
	int r = record_write(&swap.record, err);

	if (r)
		return r;
	r = temporary_mark_set(swap.record.dm_uuid, TEMPORARY_NO, err);
	if (!r)
		r = lvchange(&swap.record, "--monitor=n", err);
	if (!r)
		r = work_protect(err);
	if (!r)
		r = clustered_load(w, err);
	if (!r)
		r = clustered_resume(w, err);
	if (r) {
		if (plain_restore(&swap.record, &second))
			work_say("log %s", second.text);
		return r;
	}
	swap.record.phase = RECORD_ACTIVE;
	r = record_write(&swap.record, err);
	if (!r)
		r = cmq_legs(w->mir->log_uuid, swap.act.devs.leg, w->mir->leg_count, err);
	work_read_policy_apply(w->mir);
	act_settle(&swap.act);
	return r ? r : unused_remove(&swap.record, err);
}

static int linear_take(struct cm_errmsg *err)
{
	int r = lvchange(&swap.record, "--monitor=n", err);

	swap.record.phase = RECORD_ACTIVE;
	return r ? r : record_write(&swap.record, err);
}

static int take_go(struct work *w, struct cm_errmsg *err)
{
	int r;

	if (swap.layer)		/* from here on, a scan completes the layer */
		(void)record_change_set(w->dm_uuid, lv_kind_of(w->mir)->name);
	r = w->mir->is_plain ? linear_take(err) : mirror_take(w, err);
	if (!r)
		(void)alarm_clear(ALARM_PLAIN_LVM, w->dm_uuid);
	else if (swap.layer)
		work_say("later %s", err->text);
	return r || !swap.layer ? r : swap.layer->take_over(w, err);
}

const struct work_ops work_take_over_ops = {
	.verb = "take-over", .prepare = take_prepare, .go = take_go,
};

/* ---- to plain LVM ---- */

static int hand_prepare(struct work *w, struct cm_errmsg *err)
{
	struct cmq_status status;
	bool is_behind = false;
	int r = swap_prepare(w, err);

	if (!r && (record_read(w->dm_uuid, &swap.record) || !swap.record.is_exclusive ||
		   swap.record.phase != RECORD_ACTIVE || !swap.live.is_ours))
		return refuse(w, "is not active exclusively here", err);
	if (!r && w->mir->snapshot_count)
		return refuse(w, "has snapshots: close and deactivate it first", err);
	if (!r && w->mir->log_count > 1)
		return refuse(w, "has a mirrored log, on which plain LVM can deadlock", err);
	if (!r)
		r = work_table_check(w, &swap.live, &is_behind, err);
	if (!r)
		r = cmq_status(swap.live.log_uuid, &status, err);
	if (!r && (status.log_member_count > 1 || status.unproven_count))
		return refuse(w, "may still be in use on another node: try again", err);
	return r ? r : work_protect(err);
}

static void hand_undo(const struct work *w)
{
	struct cm_errmsg ignored;

	(void)!dmdev_clear(swap.device.uuid, &ignored);
	(void)!cmq_rest(swap.live.log_uuid, false, &ignored);
	swap.record.phase = RECORD_ACTIVE;
	(void)!record_write(&swap.record, &ignored);
	record_reload_set(w->dm_uuid, "");	/* the layout may have changed */
	(void)!cmq_quiesce(swap.live.log_uuid, false, &ignored);
	act_settle(&swap.act);
}

/* A write of cmirrord that is still under way could overwrite the kernel's log. */
static int log_stop(const struct work *w, struct cm_errmsg *err)
{
	struct cmq_status status;
	int r = dmdev_suspend(swap.device.uuid, err);

	if (r)
		return r;
	pin_release(&swap.live);
	if (swap.live.client == MIR_CLIENT_STOCK)
		r = cmq_rest(swap.live.log_uuid, true, err);
	if (!r)
		r = cmq_status(swap.live.log_uuid, &status, err);
	if (!r && (status.log_io_count || strcmp(status.state, "idle") != 0))
		return refuse(w, "has a log that is still being written: try again", err);
	return r ? r : legs_check(w, err);
}

static int hand_go(struct work *w, struct cm_errmsg *err)
{
	int r, fd = record_lock_table(w->dm_uuid, err);

	if (fd < 0)
		return fd;
	swap.record.phase = RECORD_STOPPING;
	r = record_write(&swap.record, err);
	if (!r)
		r = cmq_quiesce(swap.live.log_uuid, true, err);
	if (!r)
		r = intermediate_load(w->mir, err);
	if (!r)
		r = log_stop(w, err);
	if (!r)
		r = dmdev_resume(swap.device.uuid, &swap.act.cookie, err);
	if (r)
		hand_undo(w);
	(void)close(fd);
	if (r)
		return r;
	if (unused_remove(&swap.record, err))
		work_say("log %s", err->text);
	return plain_restore(&swap.record, err);
}

const struct work_ops work_hand_over_ops = {
	.verb = "hand-over", .prepare = hand_prepare, .go = hand_go,
};
