/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/pidfile.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/sysfs.h"

#define STAT_STARTTIME 22	/* proc(5) */

int pidfile_lock(const char *path, int *fd_out, struct cm_errmsg *err)
{
	struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
	int fd, r;

	/* Whoever can read it can lock it, too, and no daemon would start any more. */
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || fchmod(fd, 0600)) {
		r = -errno;
		cm_err_set(err, "pidfile %s: %s", path, cm_strerror(r));
		if (fd >= 0)
			close(fd);
		return r;
	}
	if (fcntl(fd, F_SETLK, &lock)) {
		r = -errno;
		if (r == -EACCES || r == -EAGAIN) {
			cm_err_set(err, "already running as process %d (it holds %s)",
				   (int)pidfile_holder(path), path);
			r = -EEXIST;
		} else {
			cm_err_set(err, "lock on pidfile %s: %s", path, cm_strerror(r));
		}
		goto out_close;
	}
	if (ftruncate(fd, 0) || dprintf(fd, "%d\n", (int)getpid()) < 0) {
		r = -errno;
		cm_err_set(err, "write to pidfile %s: %s", path, cm_strerror(r));
		goto out_close;
	}
	*fd_out = fd;
	return 0;

out_close:
	close(fd);
	return r;
}

void pidfile_unlock(const char *path, int fd)
{
	(void)unlink(path);	/* nothing to do about it */
	close(fd);
}

pid_t pidfile_holder(const char *path)
{
	struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
	pid_t pid = 0;
	int fd;

	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return 0;
	if (!fcntl(fd, F_GETLK, &lock) && lock.l_type != F_UNLCK)
		pid = lock.l_pid;
	close(fd);
	return pid;
}

uint64_t process_age_ms(pid_t pid)
{
	char line[512];
	const char *field;
	struct timespec now;

	(void)cm_sysfs_line(line, sizeof(line), "/proc/%d/stat", (int)pid);
	field = strrchr(line, ')');
	for (int nr = 2; field && nr < STAT_STARTTIME; nr++)
		field = strchr(field + 1, ' ');
	if (!field || clock_gettime(CLOCK_BOOTTIME, &now))
		return 0;
	return (uint64_t)(now.tv_sec * 1000LL + now.tv_nsec / 1000000 -
			  strtoll(field, NULL, 10) * 1000 / sysconf(_SC_CLK_TCK));
}

/* The pidfile's time is too early if the clock was behind then, as after a dead battery. */
bool pidfile_predates(const char *path, time_t changed_s)
{
	time_t now_s = time(NULL);
	pid_t pid = pidfile_holder(path);
	struct stat started;

	return pid > 0 && !stat(path, &started) && started.st_mtime < changed_s &&
	       changed_s <= now_s && now_s - (time_t)(process_age_ms(pid) / 1000) <= changed_s + 1;
}
