/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_snapshots.c - the jobs on snapshots and their origins. */
#include <errno.h>
#include <stdio.h>
#include <sys/sysmacros.h>

#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/worker/mounts.h"
#include "daemons/clvmd/worker/origin_lock.h"
#include "lib/daemon/ctl.h"
#include "lib/lvm/lvm_cmd.h"

#define EXTEND_TIMEOUT_S	600
#define PRUNE_TIMEOUT_S		300

int job_extend(struct job_run *run)
{
	char name[2 * CVW_NAME_BYTES];
	char *const argv[] = { (char *)"lvextend", (char *)"--use-policies", name, NULL };
	struct cm_errmsg err;
	int r;

	(void)snprintf(name, sizeof(name), "%s/%s", run->lv->vg->name, run->lv->listing.name);
	r = lvm_cmd_run_at(CMLVM_PATH, argv, EXTEND_TIMEOUT_S, NULL, &err);
	if (r)
		cm_err_set(&run->note, "cannot extend snapshot %s, retrying: %s", name, err.text);
	else
		cm_err_set(&run->note, "snapshot %s was extended by policy", name);
	return r;
}

static void unmount_report(const void *ctx, const char *point, int result)
{
	const struct model_lv *lv = ctx;

	if (result)
		work_say("log cannot unmount invalid snapshot %s/%s from %s: %s", lv->vg->name,
			 lv->listing.name, point, cm_strerror(result));
	else
		work_say("log unmounted invalid snapshot %s/%s from %s", lv->vg->name,
			 lv->listing.name, point);
}

int job_unmount(struct job_run *run)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	/* The number in the model may be another device's by now. */
	if (dmdev_info(run->lv->dm_uuid, &info, &ignored) || !info.exists)
		return -ENODEV;
	mounts_detach(makedev(info.dev.major, info.dev.minor), unmount_report, run->lv);
	return 0;
}

int job_prune(struct job_run *run)
{
	char request[CTL_REQ_MAX] = "change kind=" SNAPSHOT_KIND_NAME " action=prune";
	const struct record *record = &run->lv->record;
	struct cm_errmsg ignored;	/* clvmd logs it */

	if (ctl_req_add(request, sizeof(request), "vg", record->vg) ||
	    ctl_req_add(request, sizeof(request), "lv", record->lv) ||
	    ctl_client_call(CLVMD_SOCKET, request, PRUNE_TIMEOUT_S, NULL, NULL, &ignored))
		return -EAGAIN;
	cm_err_set(&run->note, "plain LVM has removed a snapshot of %s/%s while it was active: its "
		   "extents were in use until now", record->vg, record->lv);
	return 0;
}

/* Only after a restart of lvmlockd, because the DLM may block while this holds the lock file. */
int job_relock(struct job_run *run)
{
	const struct record *record = &run->lv->record;
	struct cm_errmsg err;
	int r;

	if (record_lock(record->dm_uuid, 0) < 0 || !origin_lock_is_outdated(record) ||
	    record_is_changing(record))
		return JOB_DEFERRED;
	r = origin_lock_take(record, &err);
	if (r)
		run->note = err;
	return r;
}
