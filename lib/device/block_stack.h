/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * block_stack.h - what depends on a block device, directly or through partitions and other layers.
 * @dir is the device's directory in sysfs. No disk is read.
 */
#ifndef CM_MIRROR_BLOCK_STACK_H
#define CM_MIRROR_BLOCK_STACK_H

#include <sys/types.h>

#include "base/assert.h"
#include "lib/device/device_filter.h"

/* Do LVM commands read it when they scan for PV labels? */
bool block_stack_is_scanned(const char *dir, const struct device_filter *filter);
/* Does it hold swap, or a file system without which neither LVM nor the daemons can run? */
bool block_stack_has_system(const char *dir);
/* Is an LV or sub-LV mapped directly onto @dev? */
bool block_stack_has_lv(dev_t dev);
/* Does MD, a file system or the like have @dev to itself? Then no table can use it. */
bool block_stack_is_claimed(dev_t dev);
/*
 * Is there a writable map above @dev that claims to have no write cache? It ignores those whose
 * UUID begins with @except, which may be NULL.
 */
bool block_stack_drops_flushes(dev_t dev, const char *except);

/* Each device comes before those that it lies on. */
struct block_stack {
	size_t count;
	dev_t *dev;	/* free() it, also after a failure */
};

/* Lists @dev and all maps, partitions and loop devices above it. 0 or -ENOMEM. */
int block_stack_list(dev_t dev, struct block_stack *stack) CM_MUST_CHECK;

#endif
