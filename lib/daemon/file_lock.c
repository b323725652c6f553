/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/file_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define STEP_MS 10

static int lock_try(const char *path, int flags)
{
	int fd = open(path, flags | O_CLOEXEC, 0600);
	struct stat st;

	if (fd < 0)
		return -errno;
	if (!flock(fd, LOCK_EX | LOCK_NB) && (fstat(fd, &st) || st.st_nlink))
		return fd;
	(void)close(fd);
	return -ETIMEDOUT;
}

int file_lock_wait(const char *path, int flags, unsigned int wait_ms)
{
	int fd = lock_try(path, flags);

	for (unsigned int ms = 0; fd == -ETIMEDOUT && ms < wait_ms; ms += STEP_MS) {
		(void)poll(NULL, 0, STEP_MS);
		fd = lock_try(path, flags);
	}
	return fd;
}
