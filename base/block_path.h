/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * block_path.h - the node that the kernel itself creates for a block device. Unlike the links in
 * /dev/block and /dev/mapper, it does not wait for udev, and no rule can rename it.
 */
#ifndef CM_BASE_BLOCK_PATH_H
#define CM_BASE_BLOCK_PATH_H

#include <sys/types.h>

#define BLOCK_PATH_BYTES 64U

/* The node of @dev in /dev, or "[unknown]". Returns @path. */
const char *block_path(dev_t dev, char path[BLOCK_PATH_BYTES]);

struct block_dir {
	char text[40];
};

/* The directory of @dev in sysfs. */
struct block_dir block_dir(dev_t dev);

#endif
