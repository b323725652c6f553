/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_limits.c - has the devices of an LV follow the queue limits of those below them. */
#include <errno.h>
#include <stdio.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_limits.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/transaction/fs_freeze.h"
#include "lib/activate/activate.h"
#include "lib/activate/guard.h"
#include "lib/device/queue_limits.h"
#include "lib/mirror/extent_map.h"

static void cache_note(void *has_cache, dev_t pv)
{
	*(bool *)has_cache |= queue_has_cache(pv);
}

/*
 * Reloads a linear or striped device whose PV has gained a write cache. Without @cookie it only
 * looks, and returns -ESTALE for such a device.
 */
static int cache_update(dev_t dev, uint32_t *cookie, struct cm_errmsg *err)
{
	const struct mir_dev number = { major(dev), minor(dev) };
	char dm_uuid[DMDEV_UUID_BYTES];
	bool pv_has_cache = false;
	struct dmdev_info info;
	int r;

	if (dev && !queue_has_cache(dev))
		extent_map_each_device(number, cache_note, &pv_has_cache);
	if (!pv_has_cache)
		return 0;
	r = cookie ? dmdev_info_by_dev(number, &info, dm_uuid, err) : -ESTALE;
	if (!r)
		r = guard_table_reload(dev, cookie, err);
	/* Makes up for the flushes that it has dropped. */
	return r ? r : fs_flush(dm_uuid, err);
}

static int caches_update(const struct model_lv *lv, uint32_t *cookie, struct cm_errmsg *err)
{
	struct snapshot_list list;
	struct dmdev_info info;
	struct mir_live live;
	int r = act_probe(lv->dm_uuid, &info, &live, err);

	for (uint32_t i = 0; !r && live.is_ours && i < mir_live_sub_count(&live); i++) {
		struct mir_dev sub = mir_live_sub_at(&live, i);

		r = cache_update(makedev(sub.major, sub.minor), cookie, err);
	}
	if (r || !lv->is_origin)
		return r;
	if (!live.is_ours && lv->data_dev != lv->dev)
		r = cache_update(lv->data_dev, cookie, err);
	stack_list(lv->dm_uuid, &list);
	for (uint32_t i = 0; !r && i < list.count; i++) {
		r = dmdev_info(device_layer(list.dm_uuid[i], MIR_STORE_LAYER).uuid, &info, err);
		if (!r && info.exists)
			r = cache_update(makedev(info.dev.major, info.dev.minor), cookie, err);
	}
	return r;
}

int job_queue_limits(struct job_run *run)
{
	const struct model_lv *lv = run->lv;
	const struct record *record = &lv->record;
	struct cm_errmsg err;
	bool lacks_cache = lv->vg->cache_gains && caches_update(lv, NULL, &err);
	int r, fd;

	if (!lacks_cache && !stack_limits_are_outdated(record->dm_uuid))
		return 0;
	fd = record_lock(record->dm_uuid, 0);
	if (fd < 0 || record_is_changing(record) ||
	    record_generation(record->dm_uuid) != lv->generation)
		return -EAGAIN;
	r = work_protect(&err);
	if (!r && lacks_cache)
		r = caches_update(lv, &run->cookie, &err);
	if (lacks_cache && lv->images && !queue_has_cache(lv->data_dev))
		record_reload_request(record->dm_uuid);
	if (!r)
		r = stack_limits_update(record->dm_uuid, &run->cookie, &err);
	(void)close(fd);	/* before the wait for udev */
	if (r)
		cm_err_set(&run->note, "cannot update the queue limits of %s/%s, retrying: %s",
			   record->vg, record->lv, err.text);
	return r;
}
