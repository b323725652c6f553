/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_devices.c - see leg_devices.h. */
#include "lib/activate/leg_devices.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "lib/activate/target.h"

#define VG_PREFIX_LEN	36	/* "LVM-" and the VG's uuid */
#define LV_PREFIX_LEN	68	/* and the LV's */

static uint32_t legs_unknown(const struct mir_live *live)
{
	uint32_t unknown = 0;

	for_each_leg(nr, live->legs.set.images)
		if (!live->leg[nr].major)
			unknown |= leg_bit(nr);
	return unknown;
}

/* The id is the one that mir_legs_get() derives from the sub-LV's uuid. */
static void device_match(void *ctx, const char *name, const char *dm_uuid)
{
	const char *id = dm_uuid + VG_PREFIX_LEN;
	struct mir_live *live = ctx;
	char uuid[MIR_UUID_BYTES];
	struct cm_errmsg ignored;
	struct dmdev_info info;

	(void)name;
	if (strlen(dm_uuid) < LV_PREFIX_LEN ||
	    strcmp(dm_uuid + LV_PREFIX_LEN, "-" MIR_LEG_LAYER) != 0)
		return;
	(void)snprintf(uuid, sizeof(uuid), "%.6s-%.4s-%.4s-%.4s-%.4s-%.4s-%.6s", id, id + 6,
		       id + 10, id + 14, id + 18, id + 22, id + 26);
	for_each_leg(nr, legs_unknown(live))
		if (live->legs.set.id[nr] == cm_crc32c(0, uuid, MIR_UUID_BYTES - 1) &&
		    !dmdev_info(dm_uuid, &info, &ignored))
			live->leg[nr] = info.dev;
}

static void temporary_leg_find(const char *dm_uuid, struct mir_live *live)
{
	char uuid[DMDEV_UUID_BYTES];
	struct cm_errmsg ignored;
	struct dmdev_info info;

	(void)snprintf(uuid, sizeof(uuid), "%.*s-" MIR_LEG_LAYER, LV_PREFIX_LEN, dm_uuid);
	for_each_leg(nr, legs_unknown(live) & leg_set_temporary(&live->legs.set))
		if (!dmdev_info(uuid, &info, &ignored) && info.exists)
			live->leg[nr] = info.dev;
}

void leg_devices_find(const char *dm_uuid, struct mir_live *live)
{
	char vg_prefix[VG_PREFIX_LEN + 1];
	struct cm_errmsg ignored;
	struct dmdev_info info;

	temporary_leg_find(dm_uuid, live);
	if (!legs_unknown(live) || strlen(dm_uuid) < LV_PREFIX_LEN ||
	    dmdev_info(dm_uuid, &info, &ignored))
		return;
	(void)snprintf(vg_prefix, sizeof(vg_prefix), "%.*s", VG_PREFIX_LEN, dm_uuid);
	/* The legs have other names than the mirror only after an interrupted rename. */
	if (!dmdev_each_named(info.name, vg_prefix, device_match, live, &ignored) &&
	    legs_unknown(live))
		(void)!dmdev_each(vg_prefix, device_match, live, &ignored);
}

int mirror_table_fill(const char *dm_uuid, const struct dmdev_info *info,
		      struct mirror_table *table, struct cm_errmsg *err)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	int r = dmdev_table(table->device.uuid, type, params, &table->len_sect, err);

	if (r)
		return r;
	if (strcmp(type, "mirror") != 0 || mir_line_parse(params, &table->live)) {
		cm_err_set(err, "device %s has no mirror table but: %s %.100s", info->name, type,
			   params);
		return -EBADMSG;
	}
	table->dm_uuid = dm_uuid;
	table->is_read_only = info->is_read_only;
	leg_devices_find(dm_uuid, &table->live);
	return 0;
}

int mirror_table_read(const char *dm_uuid, struct mirror_table *table, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r;

	table->device = data_device_of(dm_uuid);
	r = dmdev_info(table->device.uuid, &info, err);
	return r ? r : mirror_table_fill(dm_uuid, &info, table, err);
}

struct device_names {
	char name[DMDEV_NAME_BYTES], uuid[DMDEV_UUID_BYTES];
};

static int write_only_names(struct mir_dev leg, struct device_names *names, struct cm_errmsg *err)
{
	char uuid[DMDEV_UUID_BYTES];
	struct dmdev_info info;
	int r = dmdev_info_by_dev(leg, &info, uuid, err);

	if (r)
		return r;
	(void)snprintf(names->name, sizeof(names->name), "%.124s-wo", info.name);
	(void)snprintf(names->uuid, sizeof(names->uuid), "%.*s" LEG_WRITE_ONLY_SUFFIX,
		       LV_PREFIX_LEN, uuid);
	return 0;
}

static int write_only_set_up(struct mirror_table *table, uint32_t nr, uint32_t *cookie,
			     struct cm_errmsg *err)
{
	struct mir_live *live = &table->live;
	struct mir_dev source = live->leg[live->legs.layout.source], leg = live->leg[nr];
	struct device_names names;
	struct dmdev_info info;
	char params[96];
	struct dmdev_target target = { 0, table->len_sect, "delay", params };
	struct dmdev_create create = {
		.dm_name = names.name, .dm_uuid = names.uuid, .is_hidden = true,
		.target_count = 1, .target = &target, .cookie = cookie,
	};
	int r = write_only_names(leg, &names, err);

	if (!r)
		r = dmdev_info(names.uuid, &info, err);
	if (!r && !info.exists)
		r = dmdev_name_free(names.name, names.uuid, cookie, err);
	if (r)
		return r;
	/* With two devices, flushes go to the one for writes. */
	(void)snprintf(params, sizeof(params), "%u:%u 0 0 %u:%u 0 0", source.major, source.minor,
		       leg.major, leg.minor);
	if (!info.exists)
		return dmdev_create(&create, &live->write_only[nr], err);
	live->write_only[nr] = info.dev;
	(void)!dmdev_rename(&info, names.name, names.uuid, true, cookie, err);
	return dmdev_renew(names.uuid, &target, 1, false, cookie, err);
}

int mirror_table_load(struct mirror_table *table, uint32_t *cookie, struct cm_errmsg *err)
{
	char params[MIR_LINE_BYTES];
	struct dmdev_target target = { .len_sect = table->len_sect, .params = params };

	for_each_leg(nr, table->live.legs.layout.write_only)
		if (write_only_set_up(table, nr, cookie, err))
			return -EIO;
	mir_line_print(&table->live, params);
	target.type = target_type_for(params);
	return dmdev_load(table->device.uuid, &target, 1, table->is_read_only, err);
}

int leg_write_only_remove(struct mir_dev leg, uint32_t retry_ms, uint32_t *cookie,
			  struct cm_errmsg *err)
{
	struct device_names names;
	int r = write_only_names(leg, &names, err);

	return r ? r : dmdev_remove(names.uuid, retry_ms, cookie, err);
}

void mirror_table_tidy(const struct mirror_table *table, uint32_t *cookie)
{
	const struct mir_live *live = &table->live;
	uint32_t legs = live->legs.set.images & ~live->legs.layout.write_only;
	struct cm_errmsg ignored;	/* one that is open goes with its leg */

	for_each_leg(nr, legs & ~legs_unknown(live))
		(void)!leg_write_only_remove(live->leg[nr], 0, cookie, &ignored);
}
