/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mount_table.h - the entries of mountinfo, fstab and /proc/swaps, as libmount parses them.
 * No disk is read, and no mount point is entered, so a file system that hangs delays nothing.
 */
#ifndef CM_DEVICE_MOUNT_TABLE_H
#define CM_DEVICE_MOUNT_TABLE_H

#include <libmount.h>
#include <sys/types.h>

#include "base/file.h"

#define MOUNT_TABLE	"/proc/self/mountinfo"
#define FSTAB		"/etc/fstab"
#define SWAP_TABLE	"/proc/swaps"

/* The strings are never NULL, and are valid until the loop ends. */
struct mount_entry {
	const char *source, *type, *options;
	const char *point;	/* for an active swap area, its source */
	struct libmnt_fs *fs;	/* for the mnt_fs_get_*() functions */
	struct libmnt_table *table;
	struct libmnt_iter *position;
};

/* Each entry of @text, which the loop frees. NULL is an empty table. @direction is MNT_ITER_*. */
#define MOUNT_EACH_IN(entry, text, direction) \
	for ([[gnu::cleanup(mount_table_close)]] struct mount_entry (entry) = \
	     mount_table_open(text, direction); mount_table_next(&(entry));)
#define MOUNT_EACH(entry, path) MOUNT_EACH_IN(entry, file_text(path), MNT_ITER_FORWARD)

struct mount_entry mount_table_open(char *text, int direction);
bool mount_table_next(struct mount_entry *entry);
void mount_table_close(struct mount_entry *entry);

/* Returns the block device that holds the file system or swap area, or 0. */
dev_t mount_device(const struct mount_entry *entry);

#endif
