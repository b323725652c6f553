/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_device.c - the steps on single devices that both drivers take. */
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"

struct data_device device_layer(const char *dm_uuid, const char *layer)
{
	struct data_device device;

	(void)snprintf(device.uuid, sizeof(device.uuid), "%.68s-%s", dm_uuid, layer);
	return device;
}

int device_number(const char *dm_uuid, char number[DEVICE_NUMBER_BYTES], struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = dmdev_info(dm_uuid, &info, err);

	if (!r)
		(void)snprintf(number, DEVICE_NUMBER_BYTES, "%u:%u", info.dev.major,
			       info.dev.minor);
	return r;
}

int device_layer_rename(const char *dm_uuid, const char *dm_name, const char *layer,
			uint32_t *cookie, struct cm_errmsg *err)
{
	char name[DMDEV_NAME_BYTES];
	struct dmdev_info info;
	int r = dmdev_info(dm_uuid, &info, err);

	(void)snprintf(name, sizeof(name), "%s-%s", dm_name, layer);
	return r || !info.exists ? r : dmdev_rename(&info, name, dm_uuid, true, cookie, err);
}

/* dm-snapshot allows only one inactive table per store, also while it is being replaced. */
static int device_reload(const struct dmdev_create *create, struct dmdev_info *info,
			 struct cm_errmsg *err)
{
	int r = dmdev_clear(create->dm_uuid, err);

	if (!r)
		r = dmdev_rename(info, create->dm_name, create->dm_uuid, false, create->cookie,
				 err);
	if (!r)
		r = dmdev_load(create->dm_uuid, create->target, 1, create->is_read_only, err);
	if (!r)
		r = dmdev_suspend(create->dm_uuid, err);
	if (r)
		return r;
	return create->is_snapshot ? dmdev_start(create, &info->dev, err) :
				     dmdev_resume(create->dm_uuid, create->cookie, err);
}

static int device_create(const struct dmdev_create *create, struct mir_dev *dev,
			 struct cm_errmsg *err)
{
	int r = dmdev_remove(create->dm_uuid, DEVICE_OPEN_WAIT_MS, create->cookie, err);

	if (!r)
		r = dmdev_name_free(create->dm_name, create->dm_uuid, create->cookie, err);
	return r ? r : dmdev_create(create, dev, err);
}

static bool is_exclusive(const struct mir *mir)
{
	struct record record;

	return !record_read(mir->dm_uuid, &record) && record.is_exclusive;
}

int device_start(const struct stack *stack, const struct mir_snapshot *snapshot,
		 const struct dmdev_target *target, struct cm_errmsg *err)
{
	const struct mir *mir = stack->mir;
	int64_t read_ahead_sect = snapshot && snapshot->read_ahead_sect >= 0 ?
				  snapshot->read_ahead_sect : mir->read_ahead_sect;
	const struct dmdev_create create = {
		.dm_name = snapshot ? snapshot->dm_name : mir->dm_name,
		.dm_uuid = snapshot ? snapshot->dm_uuid : mir->dm_uuid,
		.is_read_only = snapshot ? snapshot->is_read_only : mir->is_read_only,
		.is_snapshot = snapshot, .minor = snapshot ? snapshot->minor : mir->minor,
		.has_minor = snapshot ? snapshot->has_minor && is_exclusive(mir) : mir->has_minor,
		.target_count = 1, .target = target, .cookie = stack->cookie,
	};
	struct dmdev_info info;
	int r = dmdev_info(create.dm_uuid, &info, err);

	if (r)
		return r;
	if (!info.has_live_table)
		r = device_create(&create, &info.dev, err);
	else if (info.is_suspended || info.is_read_only != create.is_read_only ||
		 strcmp(info.name, create.dm_name) != 0)
		r = device_reload(&create, &info, err);
	if (!r && read_ahead_sect >= 0)
		dmdev_read_ahead(info.dev, (uint32_t)read_ahead_sect);
	return r;
}
