/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_tables.c - the jobs on the tables of active mirrors. */
#include <errno.h>
#include <inttypes.h>
#include <strings.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/block_path.h"
#include "base/sysfs.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/worker/reload.h"
#include "lib/activate/data_device.h"
#include "lib/activate/leftover.h"
#include "lib/activate/target.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/mirror/extent_map.h"

#define LAYOUT_WAIT_MS	3000U
#define REMOVE_WAIT_MS	2000U

/* What the planner saw may have been another worker's reload, so this waits for its end. */
static int table_judge(const struct model_lv *lv, bool *is_outdated, struct cm_errmsg *err)
{
	int r, fd = record_lock_table(lv->dm_uuid, err);
	struct legs_report report;
	struct mirror_table table;
	struct dmdev_info info;

	if (fd < 0)
		return fd;
	*is_outdated = record_reload_is_due(lv->dm_uuid, NULL);
	(void)close(fd);
	if (*is_outdated)
		return 0;
	r = legs_ctl_status(CMIRRORD_SOCKET, lv->record.log_uuid, &report, err);
	*is_outdated = !r && report.status.needs_table;
	if (r || *is_outdated)
		return r;
	if (mirror_table_read(lv->dm_uuid, &table, err) ||
	    data_device_lv_info(table.device.uuid, &info, err) || info.is_suspended)
		return -EBUSY;
	*is_outdated = reload_check_errors(&table) ||
		       (report.status.is_cut_off && table.live.client == MIR_CLIENT_STOCK);
	return 0;
}

int job_reload(struct job_run *run)
{
	struct reload reload = { run->lv->dm_uuid, LAYOUT_WAIT_MS, NULL, &run->cookie };
	struct cm_errmsg ignored;	/* a reload logs its own errors */
	bool is_outdated = false;

	if (table_judge(run->lv, &is_outdated, &ignored))
		return JOB_DEFERRED;
	return is_outdated ? reload_run(&reload, &ignored) : 0;
}

static enum table_errors errors_read(const struct model_lv *lv)
{
	uint32_t read_errors, write_errors;
	struct target_status status;

	dmdev_leg_errors(lv->data_dev == lv->dev ? lv->dm_uuid : data_device_of(lv->dm_uuid).uuid,
			 &read_errors, &write_errors);
	if (!read_errors)
		return ERRORS_NONE;
	target_status_by_uuid(lv->dm_uuid, &status);
	return target_has_bad_ranges(&status) ? ERRORS_BAD_SECTORS : ERRORS_READ;
}

static void unreadable_raise(const struct model_lv *lv, const struct target_status *status)
{
	const char *vg = lv->record.vg, *name = lv->record.lv;
	uint64_t sect = status->unreadable_sect;
	struct cm_errmsg text, remedy;
	struct extent_place place;
	char pv[BLOCK_PATH_BYTES], map[DMDEV_NAME_BYTES];
	struct mir_live live;

	if (!status->unreadable_legs || !mirror_is_running(lv->dm_uuid, &live))
		return;
	place = extent_map_locate(live.leg[ffs((int)status->unreadable_legs) - 1], sect);
	block_path(place.device, pv);
	(void)cm_sysfs_line(map, sizeof(map), "/sys/dev/block/%u:%u/dm/name", major(place.device),
			    minor(place.device));
	cm_err_set(&text, "the resync cannot finish: no current leg can read sector %" PRIu64
		   " (sector %" PRIu64 " of %s%s)", sect, place.sect, *map ? "/dev/mapper/" : pv,
		   map);
	if (*lv->record.origin)
		cm_err_set(&remedy, "copy what you need from the snapshot, and remove it");
	else
		cm_err_set(&remedy, "restore that data from a backup, or give up its 4 KiB block: "
			   "dd if=/dev/zero of=/dev/%s/%s bs=4k seek=%" PRIu64 " count=1 "
			   "oflag=direct", vg, name, sect / 8);
	if (alarm_raise(ALARM_UNREADABLE, lv->dm_uuid, vg, name, text.text, remedy.text))
		work_say("alarm %s/%s: %s", vg, name, text.text);
}

/* One job serves all mirrors, because only cmirrord can block it. */
int job_errors(struct job_run *run)
{
	struct dm_hash_table *targets = NULL;
	struct target_status status;
	const struct model_lv *lv;

	dm_list_iterate_items(lv, &run->model->lvs) {
		struct mir_dev dev = { major(lv->data_dev), minor(lv->data_dev) };

		if (!lv->errors.asked)
			continue;
		targets = targets ?: target_index_read();
		target_status_find(targets, dev, &status);
		job_tell(lv->dm_uuid, (struct fact){
			.type = FACT_ERRORS,
			.errors = status.needs_resume ? ERRORS_SUSPEND : errors_read(lv) });
		unreadable_raise(lv, &status);
	}
	return 0;
}

int job_cleanup(struct job_run *run)
{
	const struct record *record = &run->lv->record;
	struct dmdev_info info;
	struct cm_errmsg err;
	int r;

	if (record_lock(record->dm_uuid, 0) < 0 ||
	    data_device_lv_info(record->dm_uuid, &info, &err))
		return -EAGAIN;
	if (info.exists)
		return 0;
	r = leftover_legs_remove(record->vg, record->lv, record->dm_uuid, REMOVE_WAIT_MS, &err);
	if (r)
		run->note = err;
	return r;
}
