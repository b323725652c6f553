/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/disk_watch.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/device_filter.h"
#include "lib/device/multipath.h"
#include "lib/device/pvdev.h"
#include "lib/lvm/guarded_io.h"
#include "lib/lvm/hung_devices.h"

#define PV_MIN_SECT	1024U
#define ADOPT_MS	3000U

/* LVM leaves out its own devices, and the paths of a multipath map. */
static bool may_be_pv(const char *dir)
{
	char prefix[sizeof("LVM-")];

	(void)cm_sysfs_line(prefix, sizeof(prefix), "%s/dm/uuid", dir);
	return strcmp(prefix, "LVM-") != 0 && cm_sysfs_number("%s/size", dir) >= PV_MIN_SECT &&
	       !multipath_is_path(dir);
}

void disk_watch_start(struct disk_watch *watch, bool (*is_left_out)(const void *ctx, dev_t dev),
		      const void *ctx)
{
	PATHS_AUTO all = paths_find("/sys/class/block/*");
	char path[64], uuid[64];
	struct device_filter *filter;
	struct stat st;

	if (!all.gl_pathc)
		return;
	hung_devices_mode_set(HUNG_READ_ALL);
	filter = device_filter_load();
	for (char **dir = all.gl_pathv; *dir && watch->count < DISK_WATCH_MAX; dir++) {
		struct timed_call reader = {};

		(void)snprintf(path, sizeof(path), "/dev/%s", basename(*dir));
		if (!may_be_pv(*dir) || stat(path, &st) ||
		    (is_left_out && is_left_out(ctx, st.st_rdev)) ||
		    !device_filter_accepts(filter, path))
			continue;
		if (timed_call_fork(&reader))
			timed_call_return(&reader, pvdev_uuid(path, uuid) ||
						   !strstr(watch->known_pvs ?: "", uuid));
		if (!reader.is_pending)
			continue;
		watch->disk[watch->count++] = (struct watched_disk){
			.dev = st.st_rdev, .reader = reader,
			.ours_ms = hung_device_is_listed(st.st_rdev) ? cm_clock_ms() + ADOPT_MS : 0,
		};
	}
	device_filter_free(filter);
}

void disk_watch_collect(struct disk_watch *watch)
{
	for (uint32_t i = watch->count; i--;) {
		if (!timed_calls_await(&watch->disk[i].reader, 1, 0))
			continue;
		watch->has_known_pv |= !watch->disk[i].reader.result;
		if (watch->disk[i].ours_ms <= cm_clock_ms())
			hung_device_clear(watch->disk[i].dev);
		watch->disk[i] = watch->disk[--watch->count];
	}
}

void disk_watch_list(const struct disk_watch *watch, uint64_t hide_ms, uint64_t known_ms)
{
	for (uint32_t i = 0; i < watch->count; i++) {
		const struct watched_disk *disk = &watch->disk[i];

		if (disk->ours_ms > cm_clock_ms())
			continue;
		hung_device_set(disk->dev, hide_ms, known_ms);
		guarded_io_abandon(disk->dev, false);
	}
}
