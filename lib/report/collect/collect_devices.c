/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * collect_devices.c - the clustered mirrors of this kernel, and what lies on them. It reads sysfs,
 * because device-mapper would ask cmirrord. It opens no mirror, and enters no file system.
 */
#include <string.h>

#include "base/block_path.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/mount_table.h"
#include "lib/metadata/mir.h"
#include "lib/report/collect/collect.h"

#define DEPTH_MAX 8U	/* of devices on devices */

static bool has_layer(const char *dir, const char *layer)
{
	char uuid[FACT_NAME_BYTES];

	return cm_sysfs_line(uuid, sizeof(uuid), "%s/dm/uuid", dir) &&
	       !strncmp(uuid, "LVM-", strlen("LVM-")) && !strcmp(strrchr(uuid, '-') + 1, layer);
}

/* Is the device at @dir in sysfs a clustered mirror, or on one within @depth? @name gets VG/LV. */
static bool mirror_find(const char *dir, unsigned int depth, char name[FACT_NAME_BYTES])
{
	PATHS_AUTO below = paths_find("%s/slaves/dm-*", dir);
	char dm_name[FACT_NAME_BYTES];

	for (size_t i = 0; i < below.gl_pathc; i++)
		if (has_layer(below.gl_pathv[i], MIR_STORE_LAYER))
			depth = 0;	/* a snapshot does not write to its origin */
	for (size_t i = 0; i < below.gl_pathc; i++) {
		if (has_layer(below.gl_pathv[i], MIR_LEG_LAYER) &&
		    cm_sysfs_line(dm_name, sizeof(dm_name), "%s/dm/name", dir)) {
			report_lv_name(dm_name, name);
			return true;
		}
		if (depth && mirror_find(below.gl_pathv[i], depth - 1, name))
			return true;
	}
	return false;
}

static bool is_clustered(const struct mount_entry *mount)
{
	return mnt_fs_match_fstype(mount->fs, "gfs2,ocfs2");
}

static bool is_automatic(const struct mount_entry *mount)
{
	return !mnt_fs_match_options(mount->fs, "+noauto");
}

static void uses_add(struct device_facts *devices, enum use_kind kind, const char *table)
{
	MOUNT_EACH(mount, table) {
		struct use_facts use = { .kind = kind };
		dev_t dev = mount_device(&mount);

		if (!dev || !HAS_ROOM(devices, use) ||
		    !mirror_find(block_dir(dev).text, DEPTH_MAX, use.mirror))
			continue;
		FACT_SET(use.where, mount.point);
		FACT_SET(use.type, mount.type);
		use.is_clustered_type = is_clustered(&mount);
		use.has_nolock = strstr(mount.options, "lock_nolock");
		use.waits_at_boot = is_automatic(&mount) && !strstr(mount.options, "_netdev");
		*APPEND_TO(devices, use) = use;
	}
}

int devices_facts_read(struct node_facts *facts, struct cm_errmsg *)
{
	struct device_facts *devices = &facts->devices;

	PATH_EACH(dir, "/sys/block/dm-*") {
		struct mirror_device mirror = {};

		if (!mirror_find(dir, 0, mirror.name))
			continue;
		mirror.is_suspended = cm_sysfs_number("%s/dm/suspended", dir);
		*APPEND_TO(devices, mirror) = mirror;
	}
	uses_add(devices, USE_MOUNT, MOUNT_TABLE);
	uses_add(devices, USE_FSTAB, FSTAB);
	uses_add(devices, USE_SWAP, SWAP_TABLE);
	return 0;
}

/* The device counts too, because fstab may name the mount point by a symbolic link. */
static bool is_mounted(const struct mount_entry *wanted)
{
	dev_t dev = mount_device(wanted);

	MOUNT_EACH(mount, MOUNT_TABLE)
		if (mnt_fs_streq_target(mount.fs, wanted->point) ||
		    (dev && mnt_fs_get_devno(mount.fs) == dev))
			return true;
	return false;
}

/* It does not ask for a mirror, which may be inactive just because something is wrong. */
int fstab_facts_read(struct node_facts *facts, struct cm_errmsg *)
{
	MOUNT_EACH(wanted, FSTAB)
		if (is_clustered(&wanted) && is_automatic(&wanted) && !is_mounted(&wanted) &&
		    HAS_ROOM(&facts->fstab, unmounted))
			fact_text_set(APPEND_TO(&facts->fstab, unmounted)->text, FACT_NAME_BYTES,
				      wanted.point);
	return 0;
}
