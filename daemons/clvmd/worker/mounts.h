/* SPDX-License-Identifier: GPL-2.0-only */
/* mounts.h - the mounts of a block device, as /proc/PID/mountinfo lists them. */
#ifndef CM_CLVMD_MOUNTS_H
#define CM_CLVMD_MOUNTS_H

#include <stdbool.h>
#include <sys/types.h>

struct mount_entry {
	unsigned long id;
	dev_t dev;		/* of the file system, which need not be that of its source */
	const char *point, *source;
	bool is_writable;	/* the file system, not this mount of it */
};

/* Parses a line of mountinfo in place; the strings point into it. False if it is malformed. */
bool mount_entry_parse(char *line, struct mount_entry *entry);

/*
 * Detaches each mount of @dev in this mount namespace, like umount -l, and calls @done with 0 or a
 * negative errno: -EBUSY if another file system covers the mount. Can block for any length of time.
 */
void mounts_detach(dev_t dev, void (*done)(const void *ctx, const char *point, int result),
		   const void *ctx);

#endif
