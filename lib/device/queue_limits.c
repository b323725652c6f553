/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/queue_limits.h"

#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "base/sysfs.h"

#define DEVICE		"/sys/dev/block/%u:%u/"
#define TEXT_BYTES	24U

/* A partition has the queue of its disk. Returns @text as a number. */
static uint64_t attribute_read(struct mir_dev dev, const char *attribute, char text[TEXT_BYTES])
{
	if (!cm_sysfs_line(text, TEXT_BYTES, DEVICE "queue/%s", dev.major, dev.minor, attribute))
		(void)cm_sysfs_line(text, TEXT_BYTES, DEVICE "../queue/%s", dev.major, dev.minor,
				    attribute);
	return strtoull(text, NULL, 10);
}

uint32_t queue_sector_bytes(struct mir_dev dev)
{
	char text[TEXT_BYTES];

	return (uint32_t)attribute_read(dev, "logical_block_size", text);
}

bool queue_has_cache(dev_t dev)
{
	char text[TEXT_BYTES];

	(void)attribute_read((struct mir_dev){ major(dev), minor(dev) }, "write_cache", text);
	return !strcmp(text, "write back");
}

struct queue_limits queue_limits_read(struct mir_dev dev)
{
	struct queue_limits limits = { .sector_bytes = queue_sector_bytes(dev) };
	char text[TEXT_BYTES];

	limits.has_fua = attribute_read(dev, "fua", text);
	limits.has_discard = attribute_read(dev, "discard_max_hw_bytes", text);
	limits.has_write_zeroes = attribute_read(dev, "write_zeroes_max_bytes", text);
	limits.has_cache = queue_has_cache(makedev(dev.major, dev.minor));
	return limits;
}

bool queue_limits_are_outdated(struct queue_limits live, struct queue_limits wanted)
{
	if (wanted.has_cache && !live.has_cache)
		return true;
	if (wanted.sector_bytes != live.sector_bytes)
		return wanted.sector_bytes < live.sector_bytes;
	return (wanted.has_fua && !live.has_fua) || wanted.has_discard != live.has_discard ||
	       wanted.has_write_zeroes != live.has_write_zeroes;
}
