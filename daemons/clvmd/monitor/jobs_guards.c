/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * jobs_guards.c - makes the guards of an active mirror follow the I/O deadline of its VG. The same
 * swap takes a sub-LV from a single path, which has no failover and no guard, to its multipath map.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/sysfs.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "lib/activate/guard.h"
#include "lib/daemon/alarm.h"
#include "lib/device/lun_id.h"
#include "lib/mirror/extent_map.h"

/* Not a write filter of a move, nor the disk in memory that pads a leg. */
static const struct model_pv *pv_find(const struct model_vg *vg, dev_t dev)
{
	const struct model_pv *pv;

	dm_list_iterate_items(pv, &vg->pvs)
		if (pv->dev == dev && *pv->uuid)
			return pv;
	return NULL;
}

static bool is_pv(const void *vg, dev_t dev)
{
	return pv_find(vg, dev);
}

static const struct model_pv *single_path_find(const struct model_vg *vg, dev_t dev)
{
	const struct model_pv *pv;

	dm_list_iterate_items(pv, &vg->pvs)
		if (pv->dev == dev && pv->map)
			return pv;
	return NULL;
}

/* Device numbers are reused, so the model's word is not enough. */
static dev_t map_of(const void *vg, dev_t dev)
{
	const struct model_pv *path = single_path_find(vg, dev);

	return path && lun_id_is_path_of(dev, path->map) ? path->map : 0;
}

struct sub_review {
	const struct model_vg *vg;
	dev_t sub;
	uint32_t deadline_s;
	bool is_outdated, is_hung;
};

static bool has_io_in_flight(dev_t dev)
{
	char counts[32];

	return cm_sysfs_line(counts, sizeof(counts), "/sys/dev/block/%u:%u/inflight", major(dev),
			     minor(dev)) && strpbrk(counts, "123456789");
}

static void pv_review(void *ctx, dev_t dev)
{
	struct sub_review *review = ctx;
	const struct model_pv *pv = pv_find(review->vg, dev) ?: single_path_find(review->vg, dev);

	if (!pv)
		return;
	review->is_outdated |= pv->map || guard_deadline_of(review->sub, dev) != review->deadline_s;
	review->is_hung |= pv->sum.is_hung && has_io_in_flight(review->sub);
}

/* A mask of the sub-LVs to swap. That would wait for I/O that hangs, so those go into @hung. */
static uint32_t subs_outdated(const struct model_lv *lv, uint32_t deadline_s, uint32_t *hung)
{
	uint32_t outdated = 0;

	for (uint32_t i = 0; i < MODEL_SUBS_MAX; i++) {
		struct sub_review review = { .vg = lv->vg, .sub = lv->sub[i],
					     .deadline_s = deadline_s };
		struct mir_dev sub = { major(review.sub), minor(review.sub) };

		if (review.sub)
			extent_map_each_device(sub, pv_review, &review);
		*(review.is_hung ? hung : &outdated) |= (uint32_t)review.is_outdated << i;
	}
	return outdated;
}

static int guards_set(struct job_run *run, uint32_t deadline_s, uint32_t *hung,
		      struct cm_errmsg *err)
{
	const struct model_lv *lv = run->lv;
	const struct guard_wish wish = { deadline_s, is_pv, lv->vg, map_of };
	uint32_t outdated = subs_outdated(lv, deadline_s, hung);
	int r, fd;

	for (const struct model_area *area = lv->area; area < lv->area + lv->area_count; area++)
		if (*area->pv->uuid)
			guard_pv_uuid_set(area->pv->dev, area->pv->uuid);
	if (!outdated)
		return 0;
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
	if (!lv->vg->deadline_s || !lv->images)
		return NULL;
	if (!lv->uses_module)
		return "it runs without the kernel module";
	if (!guard_is_available())
		return "the loaded kernel module is older than 0.4.0";
	return NULL;
}

int job_guards(struct job_run *run)
{
	const struct model_lv *lv = run->lv;
	const char *obstacle = obstacle_of(lv);
	char text[ALARM_TEXT_BYTES];
	struct cm_errmsg err;
	uint32_t hung = 0;
	int r = guards_set(run, obstacle ? 0 : lv->vg->deadline_s, &hung, &err);

	if (r == -EAGAIN)
		return r;
	if (!r && !obstacle && hung && lv->vg->deadline_s)
		obstacle = "it cannot be set on a PV until the I/O that hangs there has ended";
	if (!r && !obstacle) {
		(void)alarm_clear(ALARM_NO_DEADLINE, lv->dm_uuid);
		return 0;
	}
	(void)snprintf(text, sizeof(text), "the VG's I/O deadline does not apply: %.400s",
		       obstacle ?: err.text);
	(void)alarm_raise(ALARM_NO_DEADLINE, lv->dm_uuid, lv->record.vg, lv->record.lv, text,
			  hung ? "use cmirrorctl leg offline, or make the array's paths fail" :
				 "load the module of this release");
	return r;
}
