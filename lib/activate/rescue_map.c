/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/rescue_map.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/sysinfo.h>
#include <unistd.h>

#include "lib/activate/activate.h"
#include "lib/device/memory_disk.h"

#define RETRY_MS 3000U

struct device {
	char name[DMDEV_NAME_BYTES], uuid[DMDEV_UUID_BYTES];
	struct dmdev_create create;
	struct dmdev_info info;
	uint32_t cookie;
};

const char *rescue_dm_name(const struct rescue_lv *lv)
{
	return lv->snapshot ? lv->snapshot->dm_name : lv->mir->dm_name;
}

static uint64_t sectors_of(const struct rescue_lv *lv)
{
	return lv->snapshot ? lv->snapshot->len_sect : lv->mir->len_sect;
}

static int device_find(struct device *device, const struct rescue_lv *lv, const char *layer,
		       struct cm_errmsg *err)
{
	*device = (struct device){ .create = {
		.dm_name = device->name, .dm_uuid = device->uuid, .cookie = &device->cookie,
		.is_hidden = *layer, .is_snapshot = lv->snapshot, .is_read_only = true } };
	(void)snprintf(device->name, sizeof(device->name), RESCUE_PREFIX "%.115s%s",
		       rescue_dm_name(lv), layer);
	(void)snprintf(device->uuid, sizeof(device->uuid), RESCUE_PREFIX "%s%.68s%s",
		       (lv->origin ?: lv)->mir->vg_uuid,
		       lv->snapshot ? lv->snapshot->dm_uuid : lv->mir->dm_uuid, layer);
	return dmdev_info(device->uuid, &device->info, err);
}

static int copy_map(const struct rescue_lv *lv, struct mir_dev *dev, struct cm_errmsg *err)
{
	struct device device;
	int r = device_find(&device, lv, "-real", err);

	if (!r && !device.info.exists)
		r = act_extents_up(lv->copy, device.create, &device.info.dev, err);
	dmdev_udev_wait(&device.cookie);
	*dev = device.info.dev;
	return r;
}

/*
 * An origin in a merge has the contents of that snapshot. dm-snapshot would write a header to a new
 * store even through a read-only device, so an empty one is left out.
 */
static int contents_map(const struct rescue_lv *lv, const char *layer, struct mir_dev *dev,
			struct cm_errmsg *err)
{
	const struct rescue_lv *store = lv->snapshot ? lv : lv->merging;
	uint64_t len_sect = sectors_of(lv), at = 0;
	struct mir_dev real = { 0, 0 }, cow = { 0, 0 };
	struct dmdev_target target[2];
	char params[2][96];
	struct device device;
	int r = device_find(&device, lv, layer, err) ?: copy_map(lv->origin ?: lv, &real, err);

	*dev = device.info.dev;
	if (r || device.info.exists)
		return r;
	device.create.target = target;
	if (store && store->copy && !store->is_empty) {
		r = copy_map(store, &cow, err);
		at = MIN(store->snapshot->len_sect, len_sect);
		(void)snprintf(params[0], sizeof(*params), "%u:%u %u:%u P %u", real.major,
			       real.minor, cow.major, cow.minor, store->snapshot->chunk_sect);
		target[device.create.target_count++] =
			(struct dmdev_target){ 0, at, "snapshot", params[0] };
	}
	(void)snprintf(params[1], sizeof(*params), "%u:%u %" PRIu64, real.major, real.minor, at);
	if (at < len_sect)
		target[device.create.target_count++] =
			(struct dmdev_target){ at, len_sect - at, "linear", params[1] };
	if (!r)
		r = dmdev_create(&device.create, dev, err);
	dmdev_udev_wait(&device.cookie);
	return r;
}

int rescue_map(const struct rescue_lv *lv, struct cm_errmsg *err)
{
	return contents_map(lv, "", &(struct mir_dev){ 0, 0 }, err);
}

/* The memory is taken as it is written, and freed with the last user of the loop device. */
int rescue_map_overlay(const struct rescue_lv *lv, struct cm_errmsg *err)
{
	uint64_t room_bytes = (uint64_t)get_phys_pages() * (uint64_t)getpagesize() / 2;
	char params[96];
	struct dmdev_target target = { 0, sectors_of(lv), "snapshot", params };
	struct memory_disk memory;
	struct mir_dev contents = { 0, 0 };
	struct device device;
	int r = device_find(&device, lv, "", err) ?: contents_map(lv, "-ro", &contents, err);

	r = r ?: memory_disk_open(&memory, room_bytes, err);
	if (r)
		return r;
	(void)snprintf(params, sizeof(params), "%u:%u %s N 8", contents.major, contents.minor,
		       memory.path);
	device.create.target = &target;
	device.create.target_count = 1;
	device.create.is_read_only = false;
	r = dmdev_create(&device.create, &device.info.dev, err);
	memory_disk_close(&memory);
	dmdev_udev_wait(&device.cookie);
	return r;
}

/* Keeps one UUID, of an upper device if there is any. */
static void next_choose(void *chosen, const char *name, const char *uuid)
{
	(void)name;
	if (!*(char *)chosen || strlen(uuid) < strlen(chosen))
		(void)snprintf(chosen, DMDEV_UUID_BYTES, "%s", uuid);
}

int rescue_unmap(const char *vg_uuid, struct cm_errmsg *err)
{
	char prefix[sizeof(RESCUE_PREFIX) + MIR_UUID_BYTES], uuid[DMDEV_UUID_BYTES];
	uint32_t cookie = 0;
	int r;

	(void)snprintf(prefix, sizeof(prefix), RESCUE_PREFIX "%s", vg_uuid ?: "");
	do {
		*uuid = '\0';
		r = dmdev_each_named(RESCUE_PREFIX, prefix, next_choose, uuid, err);
		if (!r && *uuid)
			r = dmdev_remove(uuid, RETRY_MS, &cookie, err);
		dmdev_udev_wait(&cookie);
	} while (!r && *uuid);
	return r;
}
