/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * device_filter.h - the block devices that the administrator allows LVM to use.
 *
 * LVM ignores devices/filter, devices/global_filter and the devices file when it is given
 * --devices, and cannot list what they accept without reading each device. This applies the rules
 * of lvm.conf(5) and lvmdevices(8) using only device names and sysfs. One thread.
 */
#ifndef CM_MIRROR_DEVICE_FILTER_H
#define CM_MIRROR_DEVICE_FILTER_H

struct device_filter;

/* Read this node's configuration, which runs lvmconfig. Returns NULL on failure. */
struct device_filter *device_filter_load(void);
void device_filter_free(struct device_filter *filter);

/* May LVM use the block device at @path? A NULL @filter accepts nothing. */
bool device_filter_accepts(const struct device_filter *filter, const char *path);
/* Of an accepted device: a name within devices/scan, because LVM finds it by no other. */
const char *device_filter_name(const struct device_filter *filter, const char *path);

#endif
