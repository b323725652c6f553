/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/block_path.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

struct block_dir block_dir(dev_t dev)
{
	struct block_dir dir;

	(void)snprintf(dir.text, sizeof(dir.text), "/sys/dev/block/%u:%u", major(dev), minor(dev));
	return dir;
}

const char *block_path(dev_t dev, char path[BLOCK_PATH_BYTES])
{
	char target[PATH_MAX] = "";

	if (!dev || readlink(block_dir(dev).text, target, sizeof(target) - 1) < 0) {
		(void)snprintf(path, BLOCK_PATH_BYTES, "[unknown]");
		return path;
	}
	(void)snprintf(path, BLOCK_PATH_BYTES, "/dev/%.48s", basename(target));
	for (char *at = path; (at = strchr(at, '!'));)
		*at = '/';
	return path;
}
