/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/local_store.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "lib/daemon/paths.h"
#include "lib/device/dm_auto.h"
#include "lib/device/multipath.h"
#include "lib/metadata/mir.h"

static bool device_find(const char *dm_uuid, const char *suffix, struct dmdev_info *info)
{
	char uuid[DMDEV_UUID_BYTES];
	struct cm_errmsg ignored;

	(void)snprintf(uuid, sizeof(uuid), "%.68s%s", dm_uuid, suffix);
	return !dmdev_info(uuid, info, &ignored) && info->exists;
}

static bool names_read(struct local_store *store)
{
	struct dmdev_info info;
	char *vg = info.name, *lv, *layer;

	if (device_find(store->origin_uuid, "", &info) &&
	    dm_split_lvm_name(NULL, NULL, &vg, &lv, &layer))
		(void)snprintf(store->origin, sizeof(store->origin), "%s", lv);
	if (!device_find(store->dm_uuid, "-" MIR_STORE_LAYER, &info) ||
	    !dm_split_lvm_name(NULL, NULL, &vg, &lv, &layer))
		return false;
	(void)snprintf(store->vg, sizeof(store->vg), "%s", vg);
	(void)snprintf(store->lv, sizeof(store->lv), "%s", lv);
	return true;
}

/* Returns whether the device @dm_uuid has a table "ORIGIN STORE P CHUNK" with the store @queue. */
static bool target_read(const char *dm_uuid, struct mir_dev queue, struct local_store *store)
{
	char type[32], params[DMDEV_PARAMS_BYTES], middle[32];
	int len = snprintf(middle, sizeof(middle), " %u:%u P ", queue.major, queue.minor);
	struct cm_errmsg ignored;
	struct dmdev_info info;
	uint64_t len_sect;

	if (!device_find(dm_uuid, "", &info) || !info.has_live_table ||
	    dmdev_table(dm_uuid, type, params, &len_sect, &ignored))
		return false;
	if (!strstr(params, middle))
		return false;
	store->chunk_sect = (uint32_t)strtoul(strstr(params, middle) + len, NULL, 10);
	store->size_sect = len_sect;
	return true;
}

bool local_merge_runs(const char *origin)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), CLVMD_ORIGIN_FORMAT "/" CLVMD_ORIGIN_MERGE, origin);
	return !access(path, F_OK);
}

bool local_merge_is_restarting(const char *origin)
{
	return local_merge_runs(origin) && dmdev_is_type(origin, "error");
}

/* A merging store has no device of its own. */
static void other_tables_read(struct local_store *store, struct mir_dev queue)
{
	struct dmdev_info info;

	if (device_find(store->dm_uuid, "", &info)) {
		store->is_invalid = dmdev_is_type(store->dm_uuid, "error");
	} else if (local_merge_is_restarting(store->origin_uuid)) {
		store->is_merging = store->has_merge_failed = true;
		return;
	}
	store->is_merging = target_read(store->origin_uuid, queue, store);
}

static void state_read(struct local_store *store)
{
	struct multipath_state path = { .has_path = true };
	struct dmdev_info queue = { .exists = false };
	char uuid[DMDEV_UUID_BYTES], status[DMDEV_PARAMS_BYTES];

	(void)snprintf(uuid, sizeof(uuid), "%.68s-" LOCAL_STORE_QUEUE_LAYER, store->dm_uuid);
	if (device_find(store->dm_uuid, "-" LOCAL_STORE_QUEUE_LAYER, &queue) &&
	    !multipath_read(queue.kernel_name, &path) && dmdev_status(uuid, status)) {
		path.has_path = !strstr(status, "failed");
		path.queues = strstr(status, "queue");
		store->is_full = strstr(status, "full");
	}
	if (!target_read(store->dm_uuid, queue.dev, store))
		other_tables_read(store, queue.dev);
	store->is_held = !path.has_path && (path.queues || store->is_merging);
	store->is_invalid |= !path.has_path && !store->is_held;
}

bool local_store_read(const char *dir, const char *dm_uuid, struct local_store *store)
{
	char path[PATH_MAX];

	memset(store, 0, sizeof(*store));
	(void)snprintf(store->dm_uuid, sizeof(store->dm_uuid), "%.68s", dm_uuid);
	(void)snprintf(path, sizeof(path), "%s/%s", dir, dm_uuid);
	if (readlink(path, store->origin_uuid, sizeof(store->origin_uuid) - 1) < 0 ||
	    !names_read(store))
		return false;
	state_read(store);
	return true;
}

/* During a merge, the queues of the other stores are longer than their devices. */
static uint64_t store_size_sect(const struct local_store *store, uint64_t queue_sect)
{
	struct dmdev_info info;
	uint64_t size_sect = 0;

	if (device_find(store->dm_uuid, "-" MIR_STORE_LAYER, &info))
		size_sect = cm_sysfs_number("/sys/dev/block/%u:%u/size", info.dev.major,
					    info.dev.minor);
	return size_sect && size_sect < queue_sect ? size_sect : queue_sect;
}

void local_store_read_status(struct local_store *store)
{
	const char *device = store->is_merging ? store->origin_uuid : store->dm_uuid;
	DM_POOL_AUTO *mem = dm_pool_create("local_store", 256);
	struct dm_status_snapshot *status;
	char line[DMDEV_PARAMS_BYTES];

	if (!mem)
		return;
	if (store->chunk_sect && !store->is_held && dmdev_status(device, line) &&
	    dm_get_status_snapshot(mem, line, &status)) {
		store->is_invalid |= status->invalid || status->overflow;
		store->has_merge_failed = status->merge_failed;
		store->store_sect = store_size_sect(store, status->total_sectors);
		store->used_sect = status->used_sectors;
		store->metadata_sect = status->metadata_sectors;
	}
}

void local_store_each(const char *dir, local_store_fn *fn, void *ctx)
{
	struct local_store store;

	DIR_EACH(name, "%s", dir)
		if (*name != '.' && local_store_read(dir, name, &store))
			fn(ctx, &store);
}
