/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * jobs_hiding.c - lists the disks that hang (hung_devices.h). Besides our PVs, LVM scans the other
 * LUNs of their array, so those are read too while a PV hangs.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "lib/activate/guard.h"
#include "lib/daemon/paths.h"
#include "lib/device/disk_watch.h"
#include "lib/device/pv_binding.h"
#include "lib/device/pv_mark.h"
#include "lib/lvm/guarded_io.h"
#include "lib/lvm/hung_devices.h"

#define HIDE_FILE	"hung-pvs"	/* model.hide_ms, for the job that is already running */
#define KNOWN_FILE	"hung-known"	/* likewise, the time of the leg states behind that */
#define ROUND_MS	500
#define PATIENCE_MS	5000U
#define HUNG_ROUNDS	3U

/* LVM scans the PVs of all VGs, so one deadline is enough. */
static void watched_publish(const struct model *model)
{
	const struct model_vg *vg;
	const struct model_pv *pv;
	bool has_deadline = false;
	char *devs = NULL;
	size_t len;
	FILE *out = open_memstream(&devs, &len);

	if (!out)
		return;
	dm_list_iterate_items(vg, &model->vgs) {
		has_deadline |= vg->deadline_s != 0;
		dm_list_iterate_items(pv, &vg->pvs)
			if (pv->dev)
				(void)fprintf(out, " %u:%u", major(pv->dev), minor(pv->dev));
	}
	if (!fclose(out))
		hung_devices_watch(has_deadline ? devs : "");
	free(devs);
}

/*
 * A commit goes on to the other PVs when a write fails. If one of them takes it, the late write can
 * only leave a copy that is equal, older or damaged. Otherwise it could undo a later commit.
 */
static bool may_abandon_writes(const struct model_pv *hung)
{
	const struct model_pv *pv;

	if (!hung->vg->lockspace || !hung->vg->deadline_s || !*hung->uuid)
		return false;
	dm_list_iterate_items(pv, &hung->vg->pvs)
		if (pv->dev && !pv->hide_ms && !pv->found.is_unreadable && pv->found.stamp)
			return true;
	return false;
}

static void pv_list(const struct model_pv *pv, uint64_t known_ms)
{
	bool with_writes = may_abandon_writes(pv);

	hung_device_set(pv->dev, pv->hide_ms, known_ms);
	if (with_writes)
		guard_pv_uuid_set(pv->dev, pv->uuid);
	guarded_io_abandon(pv->dev, with_writes);
}

int job_hide_pvs(struct job_run *run)
{
	const struct model *model = run->model;
	uint64_t known_ms = model->has_cmirrord ? model->logs_ms : model->tick_ms;
	const struct model_vg *vg;
	const struct model_pv *pv;

	dm_list_iterate_items(vg, &model->vgs) {
		dm_list_iterate_items(pv, &vg->pvs) {
			if (pv->hide_ms)
				pv_list(pv, known_ms);
			else if (pv->found_ms)	/* or it may be hidden since before we started */
				hung_device_clear(pv->dev);
		}
	}
	(void)hung_devices_review();
	watched_publish(model);
	if (!model->hung_pvs)	/* readers must not wait for another run */
		known_ms = NEVER;
	return file_printf(CM_RUN_DIR, HIDE_FILE, FILE_CACHED, "%llu\n",
			   (unsigned long long)model->hide_ms) ?:
	       file_printf(CM_RUN_DIR, KNOWN_FILE, FILE_CACHED, "%llu\n",
			   (unsigned long long)known_ms);
}

/* Only its duration counts. A mark does no harm, however late it lands. */
int job_write_probe(struct job_run *run)
{
	char path[PV_PATH_BYTES];

	pv_path(run->pv, path);
	(void)pv_mark_write(path, pv_key(run->pv->uuid), 0);
	return 0;
}

static bool is_probed(const void *ctx, dev_t dev)
{
	const struct model *model = ctx;
	const struct model_vg *vg;
	const struct model_pv *pv;

	dm_list_iterate_items(vg, &model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			if (pv->dev == dev)
				return true;
	return false;
}

/* It lasts as long as one of them hangs, and hides them from the same time as the PVs. */
int job_hide_luns(struct job_run *run)
{
	uint64_t earliest_ms = cm_clock_ms() + PATIENCE_MS;
	static struct disk_watch watch;
	pid_t monitor = getppid();

	disk_watch_start(&watch, is_probed, run->model);
	for (uint32_t round = 1; watch.count && getppid() == monitor; round++) {
		uint64_t known_ms = cm_sysfs_number(CM_RUN_DIR "/" KNOWN_FILE);
		uint64_t hide_ms = cm_sysfs_number(CM_RUN_DIR "/" HIDE_FILE) ?: NEVER;

		(void)poll(NULL, 0, ROUND_MS);
		disk_watch_collect(&watch);
		if (round >= HUNG_ROUNDS)
			disk_watch_list(&watch, MAX(hide_ms, earliest_ms), known_ms);
	}
	return 0;
}
