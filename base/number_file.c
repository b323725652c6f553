/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/number_file.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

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
	char temp[PATH_MAX];
	FILE *file;
	int r = 0;

	memcpy(number, record, bytes);
	(void)snprintf(temp, sizeof(temp), "%s.new-%d", path, getpid());
	file = fopen(temp, "we");
	if (!file)
		return -errno;
	for (size_t i = 0; i < count; i++)
		(void)fprintf(file, "%" PRIx64 "%c", number[i], i + 1 < count ? ' ' : '\n');
	if (fflush(file) || fsync(fileno(file)) || rename(temp, path)) {
		r = -errno;
		(void)unlink(temp);
	}
	(void)fclose(file);
	return r;
}
