/* SPDX-License-Identifier: GPL-2.0-only */
/* devices_file.h - match a device against LVM's devices file, lvmdevices(8). Reads no disk. */
#ifndef CM_MIRROR_DEVICES_FILE_H
#define CM_MIRROR_DEVICES_FILE_H

#include <stdio.h>
#include <sys/types.h>

/*
 * Does @file have an entry for device @dev, whose sysfs directory is @sysfs_dir? An entry is
 * matched by its device ID where sysfs shows that type of ID, and otherwise by its DEVNAME.
 */
bool devices_file_lists(FILE *file, dev_t dev, const char *sysfs_dir);

#endif
