/* SPDX-License-Identifier: GPL-2.0-only */
/* provisioning.h - what the LUNs below a block device promise about unwritten space. */
#ifndef CM_MIRROR_PROVISIONING_H
#define CM_MIRROR_PROVISIONING_H

/*
 * Do all of them keep it zero? Without that promise, a block can read as zeros until a write nearby
 * allocates it. @dir is the device's directory in sysfs. Only an NVMe disk gets a command.
 */
bool provisioning_reads_zeros(const char *dir);

#endif
