/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doctor_look_devices.c - the clustered mirrors of this kernel, and what lies on them.
 * None is opened, and no file system on one is entered.
 */
#include <string.h>
#include <sys/sysmacros.h>

#include "base/file.h"
#include "lib/device/mount_table.h"
#include "lib/metadata/mir.h"
#include "tools/doctor/doctor_facts.h"
#include "tools/doctor/doctor_look.h"

#define NAME_BYTES	160u	/* of a device-mapper name or uuid, with room to spare */
#define DEPTH_MAX	8u	/* of devices on devices */

static bool is_leg(const char *dir)
{
	char uuid[NAME_BYTES];
	const char *layer = strrchr(look_text(uuid, sizeof(uuid), "%s/dm/uuid", dir), '-');

	return !strncmp(uuid, "LVM-", 4) && !strcmp(layer + 1, MIR_LEG_LAYER);
}

static bool is_store(const char *dir)
{
	char uuid[NAME_BYTES];
	const char *layer = strrchr(look_text(uuid, sizeof(uuid), "%s/dm/uuid", dir), '-');

	return layer && !strcmp(layer + 1, MIR_STORE_LAYER);
}

/* Is the device with the folder @dir in sysfs a clustered mirror, or on one within @depth? */
static bool mirror_find(const char *dir, unsigned int depth, char name[NAME_BYTES])
{
	PATHS_AUTO below = paths_find("%s/slaves/dm-*", dir);
	bool is_found = false;

	for (size_t i = 0; i < below.gl_pathc; i++)
		if (is_store(below.gl_pathv[i]))
			depth = 0;	/* a snapshot does not write to its origin */
	for (size_t i = 0; i < below.gl_pathc && !is_found; i++)
		if (is_leg(below.gl_pathv[i]))
			is_found = *look_text(name, NAME_BYTES, "%s/dm/name", dir);
		else if (depth)
			is_found = mirror_find(below.gl_pathv[i], depth - 1, name);
	return is_found;
}

static void mirrors_print(FILE *out)
{
	char name[NAME_BYTES], flag[8];

	PATH_EACH(dir, "/sys/block/dm-*")
		if (mirror_find(dir, 0, name))
			fprintf(out, "mirror=%s\nis_suspended=%s\n\n", name,
				look_text(flag, sizeof(flag), "%s/dm/suspended", dir));
}

static void uses_print(FILE *out, const char *kind, const char *table)
{
	MOUNT_EACH(use, table) {
		char dir[64], name[NAME_BYTES];
		dev_t dev = mount_device(&use);

		(void)snprintf(dir, sizeof(dir), "/sys/dev/block/%u:%u", major(dev), minor(dev));
		if (dev && mirror_find(dir, DEPTH_MAX, name))
			fprintf(out, "use=%s\nwhere=%.*s\ntype=%s\noptions=%s\non=%s\n\n", kind,
				(int)strcspn(use.point, "\n"), use.point, use.type, use.options,
				name);
	}
}

int look_devices(FILE *out)
{
	mirrors_print(out);
	uses_print(out, "mount", MOUNT_TABLE);
	uses_print(out, "fstab", "/etc/fstab");
	uses_print(out, "swap", SWAP_TABLE);
	return 0;
}
