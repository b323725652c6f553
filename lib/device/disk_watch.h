/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * disk_watch.h - finds the disks that hang among all that LVM would scan, for hung_devices.h.
 * Each is read by a process of its own, which lasts as long as the read.
 */
#ifndef CM_DEVICE_DISK_WATCH_H
#define CM_DEVICE_DISK_WATCH_H

#include <stdint.h>
#include <sys/types.h>

#include "base/timed_call.h"

#define DISK_WATCH_MAX 1024U

struct disk_watch {
	const char *known_pvs;	/* a text with their UUIDs, or NULL */
	bool has_known_pv;	/* one of them has answered */
	uint32_t count;		/* of those that have not answered */
	struct watched_disk {
		dev_t dev;
		struct timed_call reader;
		uint64_t ours_ms;	/* another's entry may be there for writes that hang */
	} disk[DISK_WATCH_MAX];
};

/* Reads all disks, except those that @is_left_out, which may be NULL, selects. */
void disk_watch_start(struct disk_watch *watch, bool (*is_left_out)(const void *ctx, dev_t dev),
		      const void *ctx);
/* Takes the disks that have answered off the list. */
void disk_watch_collect(struct disk_watch *watch);
/* Lists the others, as hung_device_set(). */
void disk_watch_list(const struct disk_watch *watch, uint64_t hide_ms, uint64_t known_ms);

#endif
