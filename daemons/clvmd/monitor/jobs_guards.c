/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_guards.c - gives the sub-LVs of an active mirror the I/O deadline of its VG. */
#include <errno.h>
#include <stdio.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "daemons/clvmd/monitor/jobs.h"
#include "lib/activate/guard.h"
#include "lib/daemon/alarm.h"
#include "lib/mirror/extent_map.h"

/* Not a write filter of a move, nor the disk in memory that pads a leg. */
static bool is_pv(const void *ctx, dev_t dev)
{
	const struct model_vg *vg = ctx;
	const struct model_pv *pv;

	dm_list_iterate_items(pv, &vg->pvs)
		if (pv->dev == dev)
			return *pv->uuid;
	return false;
}

struct pv_search {
	const struct model_vg *vg;
	bool is_found;
};

static void pv_note(void *ctx, dev_t dev)
{
	struct pv_search *search = ctx;

	search->is_found |= is_pv(search->vg, dev);
}

static bool is_outdated(const struct model_vg *vg, dev_t sub, uint32_t deadline_s)
{
	struct pv_search search = { .vg = vg };

	if (!sub || guard_deadline_of(sub) == deadline_s)
		return false;
	extent_map_each_device((struct mir_dev){ major(sub), minor(sub) }, pv_note, &search);
	return search.is_found;
}

static int guards_set(struct job_run *run, uint32_t deadline_s, struct cm_errmsg *err)
{
	const struct model_lv *lv = run->lv;
	struct guard_wish wish = { deadline_s, is_pv, lv->vg };
	uint32_t outdated = 0;
	int r, fd;

	for (uint32_t i = 0; i < MODEL_SUBS_MAX; i++)
		outdated |= (uint32_t)is_outdated(lv->vg, lv->sub[i], deadline_s) << i;
	if (!outdated)
		return 0;
	holds_prepare(lv);
	fd = record_lock(lv->dm_uuid, 0);
	if (fd < 0)
		return -EAGAIN;
	r = record_is_changing(&lv->record) || record_generation(lv->dm_uuid) != lv->generation ?
		-EAGAIN : work_protect(err);
	for (uint32_t i = 0; !r && i < MODEL_SUBS_MAX; i++)
		if (outdated & 1U << i)
			r = guard_table_set(lv->sub[i], &wish, &run->cookie, err);
	(void)close(fd);	/* before the wait for udev */
	return r;
}

static const char *obstacle_of(const struct model_lv *lv)
{
	if (!lv->uses_module)
		return "it runs without the kernel module";
	if (!guard_is_available())
		return "the loaded kernel module is older than 0.4.0";
	if (lv->legs.states.gen && !lv->legs.drain_epoch)
		return "the running cmirrord is older than 0.4.0";
	return lv->has_leg_states ? NULL : "it has a core log or log format 1";
}

int job_guards(struct job_run *run)
{
	const struct model_lv *lv = run->lv;
	const char *obstacle = lv->vg->deadline_s && lv->images ? obstacle_of(lv) : NULL;
	char text[ALARM_TEXT_BYTES];
	struct cm_errmsg err;
	int r = guards_set(run, obstacle ? 0 : lv->vg->deadline_s, &err);

	if (r == -EAGAIN)
		return r;
	if (!r && !obstacle) {
		(void)alarm_clear(ALARM_NO_DEADLINE, lv->dm_uuid);
		return 0;
	}
	(void)snprintf(text, sizeof(text), "the VG's I/O deadline does not apply: %.400s",
		       obstacle ?: err.text);
	(void)alarm_raise(ALARM_NO_DEADLINE, lv->dm_uuid, lv->record.vg, lv->record.lv, text,
			  "upgrade this node and load the module; for a core log, run lvconvert "
			  "--mirrorlog mirrored");
	return r;
}
