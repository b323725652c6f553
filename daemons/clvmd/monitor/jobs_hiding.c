/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * jobs_hiding.c - lists the disks that hang (hung_devices.h). Besides our PVs, LVM scans the other
 * LUNs of their array, so those are read too while a PV hangs.
 */
#include <glob.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/process.h"
#include "base/sysfs.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "lib/daemon/paths.h"
#include "lib/device/device_filter.h"
#include "lib/device/pvdev.h"
#include "lib/lvm/hung_devices.h"

#define HIDE_FILE	"hung-pvs"	/* model.hide_ms, for the job that is already running */
#define KNOWN_FILE	"hung-known"	/* likewise, the time of the leg states behind that */
#define LUNS_MAX	1024U
#define PV_MIN_SECT	1024U
#define ROUND_MS	500
#define PATIENCE_MS	5000U
#define HUNG_ROUNDS	3U

int job_hide_pvs(struct job_run *run)
{
	const struct model *model = run->model;
	uint64_t known_ms = model->has_cmirrord ? model->logs_ms : model->tick_ms;
	const struct model_vg *vg;
	const struct model_pv *pv;

	dm_list_iterate_items(vg, &model->vgs) {
		dm_list_iterate_items(pv, &vg->pvs) {
			if (pv->hide_ms)
				hung_device_set(pv->dev, pv->hide_ms, known_ms);
			else
				hung_device_clear(pv->dev);
		}
	}
	(void)hung_devices_review();
	if (!model->has_hung_pv)	/* readers must not wait for another run */
		known_ms = NEVER;
	return file_printf(CM_RUN_DIR, HIDE_FILE, FILE_CACHED, "%llu\n",
			   (unsigned long long)model->hide_ms) ?:
	       file_printf(CM_RUN_DIR, KNOWN_FILE, FILE_CACHED, "%llu\n",
			   (unsigned long long)known_ms);
}

static bool is_probed(const struct model *model, dev_t dev)
{
	const struct model_vg *vg;
	const struct model_pv *pv;

	dm_list_iterate_items(vg, &model->vgs)
		dm_list_iterate_items(pv, &vg->pvs)
			if (pv->dev == dev)
				return true;
	return false;
}

static bool has_uuid(const char *dir, const char *prefix)
{
	char uuid[16];

	return cm_sysfs_line(uuid, sizeof(uuid), "%s/dm/uuid", dir) &&
	       !strncmp(uuid, prefix, strlen(prefix));
}

/* LVM leaves out its own devices, and the paths of a multipath map. */
static bool may_be_pv(const char *dir)
{
	bool is_path = false;
	char pattern[128];
	glob_t holders;

	if (has_uuid(dir, "LVM-") || cm_sysfs_number("%s/size", dir) < PV_MIN_SECT)
		return false;
	(void)snprintf(pattern, sizeof(pattern), "%s/holders/*", dir);
	if (!glob(pattern, 0, NULL, &holders)) {
		is_path = has_uuid(holders.gl_pathv[0], "mpath-");
		globfree(&holders);
	}
	return !is_path;
}

struct reader {
	dev_t dev;
	pid_t pid;
};

static uint32_t readers_start(const struct model *model, struct reader reader[LUNS_MAX])
{
	struct device_filter *filter = device_filter_load();
	char path[PV_PATH_BYTES], uuid[MIR_UUID_BYTES];
	uint32_t count = 0;
	struct stat st;
	glob_t all;

	if (glob("/sys/class/block/*", 0, NULL, &all))
		return 0;
	for (char **dir = all.gl_pathv; *dir && count < LUNS_MAX; dir++) {
		(void)snprintf(path, sizeof(path), "/dev/%s", basename(*dir));
		if (!may_be_pv(*dir) || stat(path, &st) || is_probed(model, st.st_rdev) ||
		    !device_filter_accepts(filter, path))
			continue;
		reader[count].dev = st.st_rdev;
		reader[count].pid = process_fork((struct process){ PROCESS_FDS(PROCESS_SILENT) });
		if (!reader[count].pid)
			_exit(pvdev_uuid(path, uuid) != 0);
		count += reader[count].pid > 0;
	}
	globfree(&all);
	device_filter_free(filter);
	return count;
}

/* It lasts as long as one of them hangs, and hides them from the same time as the PVs. */
int job_hide_luns(struct job_run *run)
{
	static struct reader reader[LUNS_MAX];
	uint64_t earliest_ms = cm_clock_ms() + PATIENCE_MS;
	uint64_t hide_ms = NEVER;
	pid_t monitor = getppid();
	uint32_t count;

	hung_devices_mode_set(HUNG_READ_ALL);
	count = readers_start(run->model, reader);
	for (uint32_t round = 1; count && getppid() == monitor; round++) {
		uint64_t known_ms = cm_sysfs_number(CM_RUN_DIR "/" KNOWN_FILE);

		/* Once hidden they stay so, even if the PVs' paths have been made to fail. */
		if (hide_ms != 1)
			hide_ms = cm_sysfs_number(CM_RUN_DIR "/" HIDE_FILE) ?: NEVER;
		(void)poll(NULL, 0, ROUND_MS);
		for (uint32_t i = count; i--;) {
			if (waitpid(reader[i].pid, NULL, WNOHANG)) {
				hung_device_clear(reader[i].dev);
				reader[i] = reader[--count];
			} else if (round >= HUNG_ROUNDS) {
				hung_device_set(reader[i].dev, MAX(hide_ms, earliest_ms), known_ms);
			}
		}
	}
	return 0;
}
