/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/dm_events.h"

#include <fcntl.h>
#include <linux/dm-ioctl.h>
#include <stddef.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#define LIST_MIN_BYTES	(16U << 10)
#define LIST_MAX_BYTES	(256U << 10)

int dm_events_arm(int fd)
{
	struct dm_ioctl request = { .version = { DM_VERSION_MAJOR }, .data_size = sizeof(request) };

	if (fd < 0)
		fd = open("/dev/" DM_DIR "/" DM_CONTROL_NODE, O_RDWR | O_CLOEXEC);
	if (fd < 0 || !ioctl(fd, DM_DEV_ARM_POLL, &request))
		return fd;
	(void)close(fd);
	return -1;
}

static const char *list_read(int fd)
{
	static union {
		struct dm_ioctl request;
		char bytes[LIST_MAX_BYTES];
	} list;
	static uint32_t size = LIST_MIN_BYTES;	/* the kernel allocates as much */

	for (;; size *= 2) {
		list.request = (struct dm_ioctl){ .version = { DM_VERSION_MAJOR },
						  .data_size = size };
		if (ioctl(fd, DM_LIST_DEVICES, &list))
			return NULL;
		if (!(list.request.flags & DM_BUFFER_FULL_FLAG))
			break;
		if (size == LIST_MAX_BYTES)
			return NULL;
	}
	/* Without any device, the kernel copies no entry. */
	return list.request.data_size > list.request.data_start ?
		list.bytes + list.request.data_start : NULL;
}

/* libdevmapper rewrites the names, after which the event numbers behind them cannot be found. */
bool dm_events_each(int fd, void (*fn)(dev_t dev, uint32_t event_nr))
{
	const size_t name_offset = offsetof(struct dm_name_list, name);
	const char *at = list_read(fd);
	struct dm_name_list entry;
	uint32_t event_nr;

	if (!at)
		return false;
	do {
		memcpy(&entry, at, name_offset);
		memcpy(&event_nr, at + roundup(name_offset + strlen(at + name_offset) + 1, 8),
		       sizeof(event_nr));
		fn(entry.dev, event_nr);
		at += entry.next;
	} while (entry.next);
	return true;
}
