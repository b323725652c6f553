/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doctor_look_devices.c - the clustered mirrors of this kernel, and what lies on them.
 * None is opened, and no file system on one is entered.
 */
#include <glob.h>
#include <limits.h>
#include <mntent.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "lib/metadata/mir.h"
#include "tools/doctor/doctor_facts.h"
#include "tools/doctor/doctor_look.h"

#define NAME_BYTES	160u	/* of a device-mapper name or uuid, with room to spare */
#define DEPTH_MAX	8u	/* of devices on devices */

struct use {
	const char *kind, *where, *type, *options;
};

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
	char pattern[PATH_MAX];
	bool is_found = false;
	glob_t below;

	(void)snprintf(pattern, sizeof(pattern), "%s/slaves/dm-*", dir);
	if (glob(pattern, 0, NULL, &below))
		return false;
	for (size_t i = 0; i < below.gl_pathc; i++)
		if (is_store(below.gl_pathv[i]))
			depth = 0;	/* a snapshot does not write to its origin */
	for (size_t i = 0; i < below.gl_pathc && !is_found; i++)
		if (is_leg(below.gl_pathv[i]))
			is_found = *look_text(name, NAME_BYTES, "%s/dm/name", dir);
		else if (depth)
			is_found = mirror_find(below.gl_pathv[i], depth - 1, name);
	globfree(&below);
	return is_found;
}

static void mirrors_print(FILE *out)
{
	char name[NAME_BYTES], flag[8];
	glob_t all;

	if (glob("/sys/block/dm-*", 0, NULL, &all))
		return;
	for (size_t i = 0; i < all.gl_pathc; i++)
		if (mirror_find(all.gl_pathv[i], 0, name))
			fprintf(out, "mirror=%s\nis_suspended=%s\n\n", name,
				look_text(flag, sizeof(flag), "%s/dm/suspended", all.gl_pathv[i]));
	globfree(&all);
}

static void use_print(FILE *out, dev_t dev, const struct use *use)
{
	char dir[64], name[NAME_BYTES];

	(void)snprintf(dir, sizeof(dir), "/sys/dev/block/%u:%u", major(dev), minor(dev));
	if (mirror_find(dir, DEPTH_MAX, name))
		fprintf(out, "use=%s\nwhere=%.*s\ntype=%s\noptions=%s\non=%s\n\n", use->kind,
			(int)strcspn(use->where, "\n"), use->where, use->type, use->options, name);
}

/* @source as fstab names a device. Nothing outside /dev is looked at: it may hang. */
static void source_print(FILE *out, const char *source, const struct use *use)
{
	char path[PATH_MAX];
	struct stat st;

	if (!strncmp(source, "UUID=", 5))
		(void)snprintf(path, sizeof(path), "/dev/disk/by-uuid/%s", source + 5);
	else if (!strncmp(source, "LABEL=", 6))
		(void)snprintf(path, sizeof(path), "/dev/disk/by-label/%s", source + 6);
	else
		(void)snprintf(path, sizeof(path), "%s", source);
	if (!strncmp(path, "/dev/", 5) && !stat(path, &st) && S_ISBLK(st.st_mode))
		use_print(out, st.st_rdev, use);
}

static void table_print(FILE *out, const char *kind, const char *path)
{
	FILE *table = setmntent(path, "re");
	const struct mntent *m;

	if (!table)
		return;
	while ((m = getmntent(table)))
		source_print(out, m->mnt_fsname,
			     &(struct use){ kind, m->mnt_dir, m->mnt_type, m->mnt_opts });
	endmntent(table);
}

/* A swap file is in use, so its inode is in memory. */
static void swaps_print(FILE *out)
{
	FILE *table = setmntent("/proc/swaps", "re");
	const struct mntent *m;
	struct stat st;

	if (!table)
		return;
	while ((m = getmntent(table)))
		if (*m->mnt_fsname == '/' && !stat(m->mnt_fsname, &st))
			use_print(out, S_ISBLK(st.st_mode) ? st.st_rdev : st.st_dev,
				  &(struct use){ "swap", m->mnt_fsname, "swap", "" });
	endmntent(table);
}

int look_devices(FILE *out)
{
	mirrors_print(out);
	table_print(out, "mount", "/proc/self/mounts");
	table_print(out, "fstab", "/etc/fstab");
	swaps_print(out);
	return 0;
}
