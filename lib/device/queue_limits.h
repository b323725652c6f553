/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * queue_limits.h - what a block device accepts (doc/internals/write-caches.md).
 *
 * Device-mapper derives these from the lower devices only when a table goes live. The block layer
 * drops each flush and FUA flag for a device that claims to have no write cache.
 */
#ifndef CM_DEVICE_QUEUE_LIMITS_H
#define CM_DEVICE_QUEUE_LIMITS_H

#include <stdint.h>
#include <sys/types.h>

#include "lib/device/device_id.h"

/* A padded leg (leg_limits.h) ends in a striped segment of this size that has only one stripe. */
#define LEG_PAD_SECT 8U

struct queue_limits {
	uint32_t sector_bytes;
	bool has_cache, has_fua, has_discard, has_write_zeroes;
};

/* All zero if the device does not exist. These functions read only sysfs. */
struct queue_limits queue_limits_read(struct mir_dev dev);
uint32_t queue_sector_bytes(struct mir_dev dev);
bool queue_has_cache(dev_t dev);

/*
 * Does a device with @live need a new table to get @wanted? A needless flush does no harm, and
 * larger sectors would fail the I/O of its users, so neither is a reason.
 */
bool queue_limits_are_outdated(struct queue_limits live, struct queue_limits wanted);

#endif
