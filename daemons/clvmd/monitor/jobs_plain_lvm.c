/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_plain_lvm.c - the alarm for each mirror of a shared VG that plain LVM runs on this node. */
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/monitor/jobs.h"
#include "lib/activate/activate.h"
#include "lib/daemon/alarm.h"

/* LVM also has mirror tables for a mirrored log, a conversion and its own pvmove. */
static bool is_plain_mirror(const struct model_lv *lv, struct mir_live *live)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	return lv && lv_is_foreign(lv) && !strstr(lv->listing.name, "_mlog") &&
	       !strstr(lv->listing.name, "_mimage") &&
	       strncmp(lv->listing.name, "pvmove", 6) != 0 &&
	       !act_probe(lv->dm_uuid, &info, live, &ignored) && live->leg_count && !live->is_ours;
}

static void outdated_clear(void *ctx, const struct alarm *alarm)
{
	const struct job_run *run = ctx;
	struct mir_live live;

	if (!is_plain_mirror(model_lv_find(run->model, alarm->dm_uuid), &live))
		(void)alarm_clear(alarm->kind, alarm->dm_uuid);
}

int job_plain_lvm(struct job_run *run)
{
	static const char text[] = "plain LVM runs this mirror, so an array failure holds its "
				   "writes and costs it a leg";
	char remedy[ALARM_TEXT_BYTES];
	const struct model_lv *lv;
	struct mir_live live;
	int result = 0;

	alarm_each(ALARM_PLAIN_LVM, outdated_clear, run);
	dm_list_iterate_items(lv, &run->model->lvs) {
		const char *vg = lv->vg->name, *name = lv->listing.name;
		int r;

		if (!is_plain_mirror(lv, &live))
			continue;
		(void)snprintf(remedy, sizeof(remedy), "have cmirror take it over, also while it "
			       "is open: lvchange -aey %s/%s", vg, name);
		r = alarm_raise(ALARM_PLAIN_LVM, lv->dm_uuid, vg, name, text, remedy);
		result = r < 0 ? r : result;
	}
	return result;
}
