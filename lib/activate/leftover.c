/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/leftover.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/activate/leg_devices.h"
#include "lib/activate/write_filter.h"
#include "lib/device/dm_auto.h"
#include "lib/lvm/lvm_version.h"
#include "lib/metadata/mir.h"
#include "lib/mirror/mir_line.h"

#define VG_PREFIX_BYTES	36u	/* "LVM-" and the VG's 32 characters */
#define FOUND_MAX	32u	/* the rest is found the next time */

struct search {
	const char *dm_name;
	uint32_t count;
	char uuid[FOUND_MAX][DMDEV_UUID_BYTES];
};

/* Names in device-mapper have each dash of LVM's doubled, and "_" as it is; "-new" and "-old" are
 * ours (dmdev.h, work_commit.c). */
static bool is_part_name(const char *name, const char *dm_name)
{
	size_t len = strlen(dm_name);

	if (strncmp(name, dm_name, len) != 0)
		return false;
	name += len;
	return !strncmp(name, "_mimage_", 8) || !strcmp(name, "_mlog") ||
	       !strncmp(name, "_mlog_mimage_", 13) ||
	       (!strncmp(name, "_mlog-", 6) && name[6] != '-');
}

static void collect(void *ctx, const char *name, const char *uuid)
{
	struct search *search = ctx;
	/* A write-only device holds legs open, so it is removed first. */
	uint32_t at = strstr(uuid, LEG_WRITE_ONLY_SUFFIX) ? 0 : search->count;

	if (search->count == FOUND_MAX || !is_part_name(name, search->dm_name))
		return;
	memmove(search->uuid + at + 1, search->uuid + at,
		(search->count++ - at) * DMDEV_UUID_BYTES);
	(void)snprintf(search->uuid[at], DMDEV_UUID_BYTES, "%.128s", uuid);
}

static bool uses(const struct mir_live *live, struct mir_dev dev)
{
	for (uint32_t i = 0; i < mir_live_sub_count(live); i++)
		if (mir_dev_equal(mir_live_sub_at(live, i), dev) ||
		    (i < live->leg_count && mir_dev_equal(live->write_only[i], dev)))
			return true;
	return false;
}

/* Without a mirror's table, or itself, it uses none of them. */
static int live_read(const char *dm_uuid, struct mir_live *live, struct cm_errmsg *err)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	struct dmdev_info info;
	uint64_t len_sect;
	struct data_device device = data_device_of(dm_uuid);
	int r = dmdev_info(device.uuid, &info, err);

	memset(live, 0, sizeof(*live));
	if (r || !info.exists || !info.has_live_table)
		return r;
	r = dmdev_table(device.uuid, type, params, &len_sect, err);
	if (r || strcmp(type, "mirror"))
		return r;
	r = mir_line_parse(params, live);
	leg_devices_find(dm_uuid, live);
	return r;
}

static bool is_hidden_leg(const char *uuid)
{
	size_t len = strlen(uuid), layer_len = strlen("-" MIR_LEG_LAYER);

	return len > layer_len && !strcmp(uuid + len - layer_len, "-" MIR_LEG_LAYER);
}

/* An LVM whose sub-LVs have a suffix does not find a log that was activated before its upgrade. */
static bool is_hidden_log(const char *uuid)
{
	return !strchr(uuid + VG_PREFIX_BYTES, '-') && lvm_has(LVM_SUB_LV_SUFFIX);
}

static int remove_found(const struct search *search, const struct mir_live *live, bool just_legs,
			uint32_t retry_ms, struct cm_errmsg *err)
{
	struct cm_errmsg second;
	struct dmdev_info info;
	uint32_t cookie = 0;
	int one, r = 0;

	for (uint32_t i = 0; i < search->count; i++) {
		if (just_legs && !is_hidden_leg(search->uuid[i]) && !is_hidden_log(search->uuid[i]))
			continue;
		one = dmdev_info(search->uuid[i], &info, r ? &second : err);
		if (!one && info.exists && !uses(live, info.dev))
			one = dmdev_remove(search->uuid[i], retry_ms, &cookie, r ? &second : err);
		r = r ? r : one;
	}
	dmdev_udev_wait(&cookie);
	return r;
}

static int search_and_remove(const char *dm_name, const char *dm_uuid, bool just_legs,
			     uint32_t retry_ms, struct cm_errmsg *err)
{
	struct search search = { .dm_name = dm_name };
	char vg_prefix[VG_PREFIX_BYTES + 1];
	struct mir_live live;
	int r = live_read(dm_uuid, &live, err);

	(void)snprintf(vg_prefix, sizeof(vg_prefix), "%s", dm_uuid);
	dmdev_list_hold();
	if (!r)
		r = dmdev_each_named(dm_name, vg_prefix, collect, &search, err);
	if (!r)
		r = remove_found(&search, &live, just_legs, retry_ms, err);
	write_filter_tidy(dm_name, dm_uuid);
	dmdev_list_release();
	return r;
}

int leftover_remove(const char *dm_name, const char *dm_uuid, uint32_t retry_ms,
		    struct cm_errmsg *err)
{
	return search_and_remove(dm_name, dm_uuid, false, retry_ms, err);
}

static int by_lv(const char *vg, const char *lv, const char *dm_uuid, bool just_legs,
		 uint32_t retry_ms, struct cm_errmsg *err)
{
	DM_POOL_AUTO *mem = dm_pool_create("leftover", 512);
	const char *dm_name = mem ? dm_build_dm_name(mem, vg, lv, NULL) : NULL;

	return dm_name ? search_and_remove(dm_name, dm_uuid, just_legs, retry_ms, err) : -ENOMEM;
}

int leftover_remove_lv(const char *vg, const char *lv, const char *dm_uuid, uint32_t retry_ms,
		       struct cm_errmsg *err)
{
	return by_lv(vg, lv, dm_uuid, false, retry_ms, err);
}

int leftover_legs_remove(const char *vg, const char *lv, const char *dm_uuid, uint32_t retry_ms,
			 struct cm_errmsg *err)
{
	return by_lv(vg, lv, dm_uuid, true, retry_ms, err);
}
