/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/creations.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"

static char own_path[PATH_MAX];
static int own_fd = -1;

void creation_begin(const char *dir, const char *dm_uuid)
{
	creation_end();
	(void)mkdir(dir, 0700);
	(void)snprintf(own_path, sizeof(own_path), "%s/%s", dir, dm_uuid);
	own_fd = open(own_path, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);
	if (own_fd >= 0)
		(void)flock(own_fd, LOCK_EX | LOCK_NB);
}

void creation_end(void)
{
	if (own_fd < 0)
		return;
	(void)unlink(own_path);
	(void)close(own_fd);
	own_fd = -1;
}

void creations_each(const char *dir, void (*fn)(void *ctx, const char *dm_uuid), void *ctx)
{
	PATH_EACH(path, "%s/*", dir) {
		int fd = open(path, O_RDONLY | O_CLOEXEC);

		if (fd < 0)
			continue;
		if (flock(fd, LOCK_SH | LOCK_NB))
			fn(ctx, basename(path));
		else
			(void)unlink(path);
		(void)close(fd);
	}
}
