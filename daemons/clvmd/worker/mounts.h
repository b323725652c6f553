/* SPDX-License-Identifier: GPL-2.0-only */
/* mounts.h - the mounts of a block device, as /proc/PID/mountinfo lists them. */
#ifndef CM_CLVMD_MOUNTS_H
#define CM_CLVMD_MOUNTS_H

#include <sys/types.h>

/*
 * Sets each @fd[i] to a file on the writable file system of @dev[i], or to -1. It may be mounted
 * only in another mount namespace. Can block for any length of time.
 */
void mounts_open(const dev_t *dev, size_t count, int *fd);

/*
 * Detaches each mount of @dev in this mount namespace, like umount -l, and calls @done with 0 or a
 * negative errno: -EBUSY if another file system covers the mount. Can block for any length of time.
 */
void mounts_detach(dev_t dev, void (*done)(const void *ctx, const char *point, int result),
		   const void *ctx);

#endif
