/* SPDX-License-Identifier: GPL-2.0-only */
/* data_device.c - see data_device.h. */
#include "lib/activate/data_device.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/lvm/lvm_version.h"

#define REMOVE_RETRY_MS 10000U
#define SUB_LV_SUFFIX "-real"

static const char *const layers[] = { DATA_LAYER_MIRROR, DATA_LAYER_PLAIN, (DATA_LAYER_STORE) };

static struct data_device with_suffix(const char *dm_uuid, const char *suffix)
{
	struct data_device device;

	(void)snprintf(device.uuid, sizeof(device.uuid), "%s%s", dm_uuid, suffix);
	return device;
}

struct data_device data_device_of(const char *dm_uuid)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(layers); i++) {
		struct data_device layer = with_suffix(dm_uuid, layers[i]);
		struct cm_errmsg ignored;
		struct dmdev_info info;

		if (!dmdev_info(layer.uuid, &info, &ignored) && info.has_live_table)
			return layer;
	}
	return with_suffix(dm_uuid, "");
}

int data_device_lv_info(const char *dm_uuid, struct dmdev_info *info, struct cm_errmsg *err)
{
	int r = dmdev_info(with_suffix(dm_uuid, DATA_LAYER_STORE).uuid, info, err);

	return r || info->exists ? r : dmdev_info(dm_uuid, info, err);
}

bool data_layer_has_suffix(const char *suffix)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(layers); i++)
		if (!strcmp(suffix, layers[i]))
			return true;
	return !strcmp(suffix, DATA_LAYER_STORE_NAME);
}

struct data_device data_device_for(const struct mir *mir)
{
	const char *layer = mir->is_plain ? DATA_LAYER_PLAIN : DATA_LAYER_MIRROR;

	if (mir->is_store)
		return with_suffix(mir->dm_uuid, DATA_LAYER_STORE);
	return with_suffix(mir->dm_uuid, mir->snapshot_count ? layer : "");
}

struct data_device data_device_of_sub(const struct mir *mir, const struct mir_sub *sub)
{
	bool wants_suffix = lvm_version_has(mir->lvm_version, LVM_SUB_LV_SUFFIX);
	struct data_device other = with_suffix(sub->dm_uuid, wants_suffix ? "" : SUB_LV_SUFFIX);
	struct cm_errmsg ignored;
	struct dmdev_info info;

	if (dmdev_uuid_has_suffix(sub->dm_uuid))
		return with_suffix(sub->dm_uuid, "");
	if (!dmdev_info(other.uuid, &info, &ignored) && info.exists)
		return other;
	return with_suffix(sub->dm_uuid, wants_suffix ? SUB_LV_SUFFIX : "");
}

bool data_device_is_layer(const struct data_device *device)
{
	return dmdev_uuid_has_suffix(device->uuid);
}

int data_layer_create(const struct mir *mir, struct cm_errmsg *err)
{
	struct data_device layer = data_device_for(mir);
	char name[DMDEV_NAME_BYTES];
	struct dmdev_create create = { .dm_name = name, .dm_uuid = layer.uuid };
	struct dmdev_info info;
	int r = dmdev_info(layer.uuid, &info, err);

	if (r || info.exists)
		return r;
	if (snprintf(name, sizeof(name), "%s%s", mir->dm_name,
		     mir->is_store ? DATA_LAYER_STORE_NAME : DATA_LAYER_NAME) < (int)sizeof(name))
		return dmdev_create_empty(&create, err);
	cm_err_set(err, "the name of %s/%s is too long for an origin", mir->vg_name, mir->lv_name);
	return -ENAMETOOLONG;
}

int data_layer_remove(const char *dm_uuid, uint32_t *cookie, struct cm_errmsg *err)
{
	int r = 0;

	for (size_t i = 0; !r && i < CM_ARRAY_COUNT(layers); i++)
		r = dmdev_remove(with_suffix(dm_uuid, layers[i]).uuid, REMOVE_RETRY_MS, cookie,
				 err);
	return r;
}
