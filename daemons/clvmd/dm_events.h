/* SPDX-License-Identifier: GPL-2.0-only */
/* dm_events.h - the events of all mapped devices, without an ioctl for each device. */
#ifndef CM_CLVMD_DM_EVENTS_H
#define CM_CLVMD_DM_EVENTS_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Returns a descriptor that becomes readable with the next event, or -1. Reuses @fd unless -1. */
int dm_events_arm(int fd);
/* Calls @fn for each device. Returns false if the list cannot be read. */
bool dm_events_each(int fd, void (*fn)(dev_t dev, uint32_t event_nr));

#endif
