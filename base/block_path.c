/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/block_path.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

const char *block_path(dev_t dev, char path[BLOCK_PATH_BYTES])
{
	char link[BLOCK_PATH_BYTES], target[PATH_MAX] = "";

	(void)snprintf(link, sizeof(link), "/sys/dev/block/%u:%u", major(dev), minor(dev));
	if (!dev || readlink(link, target, sizeof(target) - 1) < 0) {
		(void)snprintf(path, BLOCK_PATH_BYTES, "[unknown]");
		return path;
	}
	(void)snprintf(path, BLOCK_PATH_BYTES, "/dev/%.48s", basename(target));
	for (char *at = path; (at = strchr(at, '!'));)
		*at = '/';
	return path;
}
