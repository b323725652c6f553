/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/file_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <unistd.h>

#define STEP_MS 10

int file_lock_wait(const char *path, int flags, unsigned int wait_ms)
{
	int fd = open(path, flags | O_CLOEXEC, 0600);

	if (fd < 0)
		return -errno;
	for (unsigned int ms = 0; flock(fd, LOCK_EX | LOCK_NB); ms += STEP_MS) {
		if (ms >= wait_ms) {
			(void)close(fd);
			return -ETIMEDOUT;
		}
		(void)poll(NULL, 0, STEP_MS);
	}
	return fd;
}
