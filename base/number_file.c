/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/number_file.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/sysfs.h"

bool number_file_load(const char *path, void *record, size_t bytes)
{
	char line[NUMBER_FILE_MAX * 17 + 2], *at = line, *end;
	uint64_t number[NUMBER_FILE_MAX];

	(void)cm_sysfs_line(line, sizeof(line), "%s", path);
	for (size_t i = 0; i < bytes / sizeof(*number); i++, at = end) {
		number[i] = strtoull(at, &end, 16);
		if (end == at)
			return false;
	}
	memcpy(record, number, bytes);
	return true;
}

int number_file_save(const char *path, const void *record, size_t bytes)
{
	size_t count = bytes / sizeof(uint64_t);
	uint64_t number[NUMBER_FILE_MAX];
	char line[NUMBER_FILE_MAX * 17 + 1];
	size_t len = 0;

	memcpy(number, record, bytes);
	for (size_t i = 0; i < count; i++)
		len += (size_t)snprintf(line + len, sizeof(line) - len, "%" PRIx64 "%c", number[i],
					i + 1 < count ? ' ' : '\n');
	return file_replace(dirname(strdupa(path)), basename(strdupa(path)), FILE_DURABLE,
			    line, len);
}
