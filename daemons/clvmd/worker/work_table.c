/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_table.c - have the metadata been changed behind our back? Some stock commands ask for no
 * lock of the LV.
 *
 * `vgreduce --removemissing --force` takes lost parts out, and writers go on waiting for them: the
 * tables have to follow.
 *
 * `vgcfgrestore`: they must not. t0: a leg is taken out; t1: an older text is restored, which names
 * it; t2: any change loads what that says, and by the log this leg is in sync.
 */
#include <string.h>

#include "daemons/clvmd/worker/work.h"
#include "lib/activate/activate.h"
#include "lib/device/dmdev.h"
#include "lib/mirror/extent_map.h"

bool work_table_find(const struct mir_live *live, const struct mir_sub *sub, struct mir_dev *dev)
{
	char uuid[DMDEV_UUID_BYTES];
	struct dmdev_info info;
	struct cm_errmsg ignored;

	for (uint32_t i = 0; i < mir_live_sub_count(live); i++) {
		*dev = mir_live_sub_at(live, i);
		if (dev->major && !dmdev_info_by_dev(*dev, &info, uuid, &ignored) && info.exists &&
		    !strncmp(uuid, sub->dm_uuid, CVW_DM_UUID_BYTES - 1))
			return true;
	}
	return false;
}

static bool has_all_parts(const struct mir_live *live, const struct mir *mir)
{
	struct mir_dev dev;

	for (uint32_t i = 0; i < mir_sub_count(mir); i++)
		if (!work_table_find(live, mir_sub_at(mir, i), &dev))
			return false;
	return true;
}

static bool has_as_leg(const struct mir_live *live, const struct mir_sub *plain)
{
	for (uint32_t i = 0; i < live->leg_count; i++)
		if (act_begins_as(live->leg[i], plain))
			return true;
	return false;
}

/* Without cmirrord nothing is changed anyway. */
static bool has_other_regions(const struct mir_live *live, const struct mir *mir)
{
	struct cm_errmsg ignored;
	struct cmq_status s;

	return !cmq_status(live->log_uuid, &s, &ignored) && s.region_count &&
	       s.region_count != mir_region_count(mir);
}

static int refuse(const struct mir *mir, struct cm_errmsg *err)
{
	cm_err_set(err, "%s/%s runs with a table that differs from its metadata, as after a plain "
		   "vgcfgrestore or pvmove: restore the metadata that it was activated "
		   "with", mir->vg_name,
		   mir->lv_name);
	return WORK_E_FOREIGN;
}

int work_table_check_shape(const struct mir *mir, struct mir_live *live, bool *is_behind,
			   struct cm_errmsg *err)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	uint64_t len_sect;
	int r = dmdev_table(data_device_of(mir->dm_uuid).uuid, type, params, &len_sect, err);

	*is_behind = false;
	if (r)
		return r;
	if (strcmp(type, "mirror"))
		return mir->is_plain ? 0 : refuse(mir, err);
	if (mir_line_parse(params, live) || len_sect != mir->len_sect)
		return refuse(mir, err);
	leg_devices_find(mir->dm_uuid, live);
	if (mir->is_plain ? !has_as_leg(live, &mir->self) :
			    !has_all_parts(live, mir) || has_other_regions(live, mir))
		return refuse(mir, err);
	*is_behind = live->leg_count != mir->leg_count || live->log_count != mir->log_count;
	return 0;
}

static bool has_moved(const struct mir_live *live, const struct mir_sub *sub)
{
	struct mir_dev dev;

	return work_table_find(live, sub, &dev) &&
	       extent_map_compare(dev, sub, false) != EXTENT_MAP_SAME;
}

int work_table_check(const struct work *w, struct mir_live *live, bool *is_behind,
		     struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	int r = work_table_check_shape(mir, live, is_behind, err);

	if (r || mir->is_plain)
		return r;
	for (uint32_t i = 0; i < mir_sub_count(mir); i++)
		if (has_moved(live, mir_sub_at(mir, i)))
			return refuse(mir, err);
	return 0;
}
