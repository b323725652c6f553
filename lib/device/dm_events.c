/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/dm_events.h"

#include <fcntl.h>
#include <linux/dm-ioctl.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#define LIST_MIN_BYTES	(16U << 10)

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
	static uint32_t size = LIST_MIN_BYTES;	/* the kernel allocates as much */
	static struct dm_ioctl *list;

	for (;; size *= 4) {
		struct dm_ioctl *larger = realloc(list, size);

		if (!larger)
			return NULL;
		list = larger;
		*list = (struct dm_ioctl){ .version = { DM_VERSION_MAJOR }, .data_size = size,
					   .flags = DM_UUID_FLAG };
		if (ioctl(fd, DM_LIST_DEVICES, list))
			return NULL;
		if (!(list->flags & DM_BUFFER_FULL_FLAG))
			break;
	}
	/* Without any device, the kernel copies no entry. */
	return list->data_size > list->data_start ? (char *)list + list->data_start : NULL;
}

/* libdevmapper rewrites the names, after which the fields behind them cannot be found. */
void dm_events_each(int fd, dm_events_fn *fn, void *ctx)
{
	const size_t name_offset = offsetof(struct dm_name_list, name);
	struct dm_name_list entry;
	struct {
		uint32_t event_nr, flags;
	} tail;

	for (const char *at = list_read(fd); at; at = entry.next ? at + entry.next : NULL) {
		const char *name = at + name_offset;
		const char *rest = at + roundup(name_offset + strlen(name) + 1, 8UL);

		memcpy(&entry, at, name_offset);
		memcpy(&tail, rest, sizeof(tail));
		fn(ctx, &(struct dm_events_device){ entry.dev, tail.event_nr, name,
			tail.flags & DM_NAME_LIST_FLAG_HAS_UUID ? rest + sizeof(tail) : "" });
	}
}
