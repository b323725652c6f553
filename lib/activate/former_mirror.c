/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/former_mirror.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/block_path.h"
#include "lib/device/dmdev.h"

#define INSTANCE_BYTES 32

static const char *note_path(const char *dir, const char *dm_uuid)
{
	static char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), "%s/%s", dir, dm_uuid);
	return path;
}

/* Device numbers are reused at once, but the inode numbers of sysfs are not. */
static bool instance_read(const char *dm_uuid, char instance[INSTANCE_BYTES])
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	struct stat st;

	if (dmdev_info(dm_uuid, &info, &ignored) || !info.exists)
		return false;
	return !stat(block_dir(makedev(info.dev.major, info.dev.minor)).text, &st) &&
	       snprintf(instance, INSTANCE_BYTES, "%llu", (unsigned long long)st.st_ino) > 0;
}

void former_mirror_note(const char *dir, const char *dm_uuid)
{
	char instance[INSTANCE_BYTES];

	(void)mkdir(dir, 0700);
	former_mirror_forget(dir, dm_uuid);
	if (instance_read(dm_uuid, instance))
		(void)!symlink(instance, note_path(dir, dm_uuid));
}

void former_mirror_forget(const char *dir, const char *dm_uuid)
{
	(void)unlink(note_path(dir, dm_uuid));
}

bool former_mirror_is_noted(const char *dir, const char *dm_uuid)
{
	char noted[INSTANCE_BYTES] = "", instance[INSTANCE_BYTES];

	return readlink(note_path(dir, dm_uuid), noted, sizeof(noted) - 1) > 0 &&
	       (!instance_read(dm_uuid, instance) || !strcmp(noted, instance));
}
