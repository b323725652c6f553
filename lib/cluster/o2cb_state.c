/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/o2cb_state.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#ifndef CM_RUN_DIR
#define CM_RUN_DIR	"/run/cmirror"
#endif
#define STATE_FILE	CM_RUN_DIR "/cmirror-dlmd.state"

int o2cb_state_publish(const struct o2cb_state *state, int *fd)
{
	struct flock lock = { .l_type = F_WRLCK };
	int next = open(STATE_FILE ".new", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

	if (next < 0)
		return -errno;
	errno = ENOSPC;		/* for a short write */
	if (write(next, state, sizeof(*state)) != sizeof(*state) ||
	    fcntl(next, F_OFD_SETLK, &lock) || rename(STATE_FILE ".new", STATE_FILE)) {
		int r = -errno;

		close(next);
		return r;
	}
	if (*fd >= 0)
		close(*fd);
	*fd = next;
	return 0;
}

static int open_published(void)
{
	bool was_replaced = true;

	while (was_replaced) {
		struct flock lock = { .l_type = F_RDLCK };
		int fd = open(STATE_FILE, O_RDONLY | O_CLOEXEC);
		struct stat st;

		if (fd < 0)
			break;
		if (!fcntl(fd, F_OFD_GETLK, &lock) && lock.l_type != F_UNLCK)
			return fd;
		was_replaced = !fstat(fd, &st) && !st.st_nlink;
		close(fd);
	}
	return -ESRCH;
}

int o2cb_state_read(struct o2cb_state *state)
{
	int fd = open_published();
	ssize_t len;

	if (fd < 0)
		return fd;
	len = read(fd, state, sizeof(*state));
	close(fd);
	return len == sizeof(*state) && state->version == O2CB_STATE_VERSION ? 0 : -EPROTO;
}

bool o2cb_state_is_published(void)
{
	int fd = open_published();

	if (fd >= 0)
		close(fd);
	return fd >= 0;
}
