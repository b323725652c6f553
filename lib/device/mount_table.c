/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/mount_table.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

struct mount_entry mount_table_open(char *text, int direction)
{
	struct mount_entry entry = { .table = mnt_new_table(),
				     .position = mnt_new_iter(direction) };
	FILE *file;

	/* libmount would probe the disks for the true name of /dev/root, so it sees _dev/root. */
	for (char *at = text; at && (at = strstr(at, " /dev/root "));)
		*++at = '_';
	file = text ? fmemopen(text, strlen(text), "r") : NULL;
	/* libmount also resolves the name of the stream, which must therefore be harmless. */
	if (file && entry.table)
		(void)mnt_table_parse_stream(entry.table, file, "/");
	if (file)
		(void)fclose(file);
	free(text);
	return entry;
}

bool mount_table_next(struct mount_entry *entry)
{
	if (mnt_table_next_fs(entry->table, entry->position, &entry->fs))
		return false;
	entry->source = mnt_fs_get_source(entry->fs) ?: "";
	entry->point = mnt_fs_get_target(entry->fs) ?: entry->source;
	entry->type = mnt_fs_get_fstype(entry->fs) ?: "";
	entry->options = mnt_fs_get_options(entry->fs) ?: "";
	return true;
}

void mount_table_close(struct mount_entry *entry)
{
	mnt_free_iter(entry->position);
	mnt_unref_table(entry->table);
}

/* libmount's own lookups are of no use here, because they resolve paths and probe disks. */
dev_t mount_device(const struct mount_entry *entry)
{
	const char *tag, *value;
	char path[PATH_MAX];
	struct stat st;

	/* Btrfs has an anonymous device number, and the other tables have none. */
	if (major(mnt_fs_get_devno(entry->fs)))
		return mnt_fs_get_devno(entry->fs);
	/* The inode of an active swap file is in memory. */
	if (mnt_fs_get_swaptype(entry->fs) && !stat(entry->source, &st))
		return S_ISBLK(st.st_mode) ? st.st_rdev : st.st_dev;
	if (mnt_fs_get_tag(entry->fs, &tag, &value))
		(void)snprintf(path, sizeof(path), "%s", entry->source);
	else if (!strcmp(tag, "UUID") || !strcmp(tag, "LABEL"))
		(void)snprintf(path, sizeof(path), "/dev/disk/by-%s/%s",
			       strcmp(tag, "UUID") ? "label" : "uuid", value);
	else
		return 0;
	/* A path outside /dev may be on a file system that hangs. */
	if (strncmp(path, "/dev/", 5) != 0 || stat(path, &st) || !S_ISBLK(st.st_mode))
		return 0;
	return st.st_rdev;
}
