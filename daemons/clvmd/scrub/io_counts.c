/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/scrub/io_counts.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/sysmacros.h>
#include <unistd.h>

enum { READS = 0, WRITES = 4, DISCARDS = 11, FIELDS };

struct io_counts io_counts_read(dev_t dev)
{
	char path[64], text[512] = "", *at = text;
	uint64_t field[FIELDS];
	int fd;

	(void)snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/stat", major(dev), minor(dev));
	fd = open(path, O_RDONLY | O_CLOEXEC);
	(void)!read(fd, text, sizeof(text) - 1);
	(void)close(fd);
	for (size_t i = 0; i < FIELDS; i++)
		field[i] = strtoull(at, &at, 10);
	return (struct io_counts){ field[READS] + field[WRITES], field[DISCARDS] };
}
