/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_scrub_list.c - makes the names, alarms and baselines of scrubs follow the LVs. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/scrub/discards.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/scrub_reason.h"
#include "lib/daemon/scrub_store.h"
#include "lib/daemon/scrub_summary.h"

#define NAME_BYTES	(2 * CVW_NAME_BYTES)

static void name_make(const struct model_lv *lv, char name[NAME_BYTES])
{
	(void)snprintf(name, (size_t)NAME_BYTES, "%s/%s", lv->vg->name, lv->listing.name);
}

/* An earlier monitor's names and alarms stand until their VG has been read. */
static bool is_unread(const struct model *model, const char *name)
{
	const struct model_vg *vg;

	dm_list_iterate_items(vg, &model->vgs)
		if (!vg->metadata.ended_ms && !strncmp(name, vg->name, strlen(vg->name)) &&
		    name[strlen(vg->name)] == '/')
			return true;
	return false;
}

static void name_expire(void *ctx, const struct scrub_mirror *mirror)
{
	const struct job_run *run = ctx;
	const struct model_lv *lv = model_lv_find(run->model, mirror->dm_uuid);
	char name[NAME_BYTES] = "";

	if (is_unread(run->model, mirror->name))
		return;
	if (lv && lv_can_be_scrubbed(lv)) {
		name_make(lv, name);
	} else {
		discards_forget(mirror->dm_uuid);
		(void)scrub_reason_set(mirror->dm_uuid, "");
	}
	if (strcmp(name, mirror->name) != 0)
		(void)scrub_mirror_set(mirror->name, NULL);
}

/* Not by its name, which a new LV may have taken. */
static void alarm_expire(void *ctx, const struct alarm *alarm)
{
	const struct job_run *run = ctx;
	const struct model_lv *lv = model_lv_find(run->model, alarm->dm_uuid);

	if (!is_unread(run->model, alarm->lv) && !(lv && lv_can_be_scrubbed(lv)))
		(void)alarm_clear(alarm->kind, alarm->dm_uuid);
}

static int alarm_update(const struct model_lv *lv, const struct scrub_record *record)
{
	struct scrub_summary summary;
	const char *vg = lv->vg->name, *name = lv->listing.name;
	char text[ALARM_TEXT_BYTES], remedy[2 * ALARM_TEXT_BYTES];

	scrub_summarize(record, 0, &summary);
	if (!scrub_has_damage(&summary)) {
		(void)alarm_clear(ALARM_SCRUB, lv->dm_uuid);
		return 0;
	}
	(void)snprintf(text, sizeof(text), "a scrub has found %s", summary.findings);
	(void)snprintf(remedy, sizeof(remedy), "locate them with cmirrorctl check %s/%s; replace "
		       "the bad leg and scrub again, or name the good leg: cmirrorctl scrub start "
		       "--repair --from PV %s/%s", vg, name, vg, name);
	return alarm_raise(ALARM_SCRUB, lv->dm_uuid, vg, name, text, remedy);
}

static void baseline_remove(const char *dm_uuid)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), SCRUB_BASELINE_FILE, dm_uuid);
	(void)unlink(path);
}

static int mirror_list(const struct model_lv *lv)
{
	struct scrub_record record = scrub_store_read(lv->dm_uuid);
	struct scrub_mirror old;
	char name[NAME_BYTES];
	bool is_new;

	name_make(lv, name);
	is_new = !scrub_mirror_find(name, &old);
	if (scrub_mirror_set(name, lv->dm_uuid))
		return -EIO;
	/* After a boot, or if the request has come before the metadata. */
	if (is_new && record.request.id)
		scrub_stamp_advance(SCRUB_STAMP_REQUESTS);
	if (!scrub_pending(&record))
		(void)scrub_reason_set(lv->dm_uuid, "");
	if (record.state.finished_s && !record.state.zone_sect)
		baseline_remove(lv->dm_uuid);
	if (alarm_update(lv, &record) < 0)
		return -EIO;
	if (!lv->data_dev) {	/* an older report can still show its log as active */
		discards_forget(lv->dm_uuid);
		return 0;
	}
	if (!lv->log.is_active)
		return 0;
	return discards_watch(lv->dm_uuid, lv->data_dev, lv_can_miss_discards(lv));
}

int job_scrub_list(struct job_run *run)
{
	const struct model_lv *lv;
	int r = 0;

	scrub_mirror_each(name_expire, run);
	alarm_each(ALARM_SCRUB, alarm_expire, run);
	dm_list_iterate_items(lv, &run->model->lvs)
		if (lv_can_be_scrubbed(lv) && mirror_list(lv))
			r = -EIO;
	return r;
}
