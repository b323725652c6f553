/* SPDX-License-Identifier: GPL-2.0-only */
/* dm_events.h - the events of all mapped devices, without an ioctl for each device. */
#ifndef CM_DM_EVENTS_H
#define CM_DM_EVENTS_H

#include <stdint.h>
#include <sys/types.h>

/* Returns a descriptor that becomes readable with the next event, or -1. Reuses @fd unless -1. */
int dm_events_arm(int fd);

struct dm_events_device {
	dev_t dev;
	uint32_t event_nr;
	const char *name, *uuid;
};

typedef void dm_events_fn(void *ctx, const struct dm_events_device *device);
/* Calls @fn for each device, or for none if the list cannot be read. */
void dm_events_each(int fd, dm_events_fn *fn, void *ctx);

#endif
