/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/io_counts.h"

#include <stdlib.h>
#include <sys/sysmacros.h>

#include "base/sysfs.h"

enum { READS = 0, WRITES = 4, WRITTEN = 6, DISCARDS = 11, DISCARDED = 13, FIELDS };

struct io_counts io_counts_read(dev_t dev)
{
	char text[512], *at = text;
	uint64_t field[FIELDS];

	(void)cm_sysfs_line(text, sizeof(text), "/sys/dev/block/%u:%u/stat", major(dev),
			    minor(dev));
	for (size_t i = 0; i < FIELDS; i++)
		field[i] = strtoull(at, &at, 10);
	return (struct io_counts){ field[READS] + field[WRITES], field[DISCARDS],
				   field[WRITTEN] + field[DISCARDED] };
}
