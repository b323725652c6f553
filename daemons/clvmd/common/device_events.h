/* SPDX-License-Identifier: GPL-2.0-only */
/* device_events.h - which devices of LVs have raised an event. This waits for no disk. */
#ifndef CM_CLVMD_DEVICE_EVENTS_H
#define CM_CLVMD_DEVICE_EVENTS_H

struct dm_hash_table;

struct device_events {
	int fd;				/* -1 at first; then it becomes readable with an event */
	struct dm_hash_table *counts;	/* of each device with events, by its UUID */
};

/*
 * Calls @fn for each device with an event since the last call, or at first with any event. Returns
 * false if device-mapper cannot be opened.
 */
bool device_events_read(struct device_events *events, void (*fn)(void *ctx, const char *dm_uuid),
			void *ctx);
void device_events_close(struct device_events *events);

#endif
