/* SPDX-License-Identifier: GPL-2.0-only */
/* fs_freeze.c - see fs_freeze.h. */
#include "daemons/clvmd/transaction/fs_freeze.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <linux/fs.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <time.h>
#include <unistd.h>

#include "base/process.h"
#include "daemons/clvmd/common/record.h"
#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/mounts.h"

#define SUFFIX		".frozen"
#define GFS2_MAGIC	0x01161970
#define FREEZE_WAIT_MS	30000
#define STATFS_STEP_MS	10
#define BUSY_TRIES	30	/* GFS2 thaws on the other nodes a moment later */
#define BUSY_STEP_MS	100

struct outcome {
	int code;
	bool is_cluster_wide;
};

static int channel = -1;	/* to the child */
static int statfs_channel = -1;

static int mount_point_open(const char *process, char *line, dev_t dev)
{
	struct mount_entry entry;
	char path[4096 + 64];
	struct stat st;
	int fd;

	if (!mount_entry_parse(line, &entry) || entry.dev != dev || !entry.is_writable)
		return -1;
	(void)snprintf(path, sizeof(path), "%.32s/root%.4095s", process, entry.point);
	fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0 || (!fstat(fd, &st) && st.st_dev == dev))
		return fd;
	(void)close(fd);	/* another mount covers it */
	return -1;
}

static int namespace_search(const char *process, dev_t dev)
{
	char path[64], *line = NULL;
	size_t size = 0;
	FILE *mounts;
	int fd = -1;

	(void)snprintf(path, sizeof(path), "%.32s/mountinfo", process);
	mounts = fopen(path, "re");
	if (!mounts)
		return -1;
	while (fd < 0 && getline(&line, &size, mounts) > 0)
		fd = mount_point_open(process, line, dev);
	free(line);
	(void)fclose(mounts);
	return fd;
}

static ino_t namespace_of(const char *process)
{
	char path[64];
	struct stat st;

	(void)snprintf(path, sizeof(path), "%.32s/ns/mnt", process);
	return stat(path, &st) ? 0 : st.st_ino;
}

/* Returns a file on the device's file system, or -1. It may be mounted only in a container. */
static int file_system_open(const struct dmdev_info *info)
{
	dev_t dev = makedev(info->dev.major, info->dev.minor);
	ino_t own = namespace_of("/proc/self");
	int fd = namespace_search("/proc/self", dev);
	glob_t processes;

	if (fd >= 0 || !info->open_count || glob("/proc/[0-9]*", GLOB_NOSORT, NULL, &processes))
		return fd;
	for (size_t i = 0; fd < 0 && i < processes.gl_pathc; i++)
		if (namespace_of(processes.gl_pathv[i]) != own)
			fd = namespace_search(processes.gl_pathv[i], dev);
	globfree(&processes);
	return fd;
}

static int freeze(int fs)
{
	for (int tries = 0; ioctl(fs, FIFREEZE, 0); tries++) {
		if (errno != EBUSY || tries == BUSY_TRIES)
			return -errno;
		(void)poll(NULL, 0, BUSY_STEP_MS);
	}
	return 0;
}

static void report(int code, bool is_cluster_wide)
{
	struct outcome outcome = { code, is_cluster_wide };

	(void)send(STDIN_FILENO, &outcome, sizeof(outcome), MSG_NOSIGNAL);
}

/* In the child, whose standard input is the channel. Without @marker it only flushes. */
static void freeze_hold(const struct dmdev_info *info, const char *marker)
{
	int r, lock, fs = marker ? file_system_open(info) : -1;
	struct statfs type;
	char byte;

	if (fs < 0) {
		report(leg_io_flush(info->dev), false);
		return;
	}
	lock = open(marker, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (lock < 0 || flock(lock, LOCK_EX | LOCK_NB) || fstatfs(fs, &type)) {
		report(-errno, false);
		return;
	}
	r = freeze(fs);
	if (r == -EOPNOTSUPP)
		report(syncfs(fs) ? -errno : 0, false);
	else
		report(r == -EBUSY ? 0 : r, type.f_type == GFS2_MAGIC);
	if (!r) {
		(void)!read(STDIN_FILENO, &byte, 1);
		(void)ioctl(fs, FITHAW, 0);
	}
	(void)unlink(marker);
}

/* The child keeps only @fd, as its standard input: no lock file, and no pipe to clvmd. */
static pid_t child_fork(int fd)
{
	return process_fork((struct process){ PROCESS_FDS(fd) });
}

/* Returns the statfs_sync attribute of the GFS2 on @dev, or -1. */
static int statfs_sync_open(struct mir_dev dev)
{
	char wanted[32], path[512];
	glob_t mounted;
	int fd = -1;

	if (glob("/sys/fs/gfs2/*", GLOB_NOSORT, NULL, &mounted))
		return -1;
	(void)snprintf(wanted, sizeof(wanted), "%u:%u\n", dev.major, dev.minor);
	for (size_t i = 0; fd < 0 && i < mounted.gl_pathc; i++) {
		char id[sizeof(wanted)];
		FILE *file;

		(void)snprintf(path, sizeof(path), "%s/id", mounted.gl_pathv[i]);
		file = fopen(path, "re");
		if (!file)
			continue;
		(void)snprintf(path, sizeof(path), "%s/statfs_sync", mounted.gl_pathv[i]);
		if (fgets(id, sizeof(id), file) && !strcmp(id, wanted))
			fd = open(path, O_WRONLY | O_CLOEXEC);
		(void)fclose(file);
	}
	globfree(&mounted);
	return fd;
}

/* In a child, because a write can wait for the thaw. The open file keeps GFS2 mounted. */
static _Noreturn void statfs_sync_repeat(const struct dmdev_info *info)
{
	struct pollfd end = { .fd = STDIN_FILENO, .events = POLLIN };
	int fd = statfs_sync_open(info->dev);
	bool is_needed = fd >= 0 && file_system_open(info) >= 0;

	while (is_needed)
		is_needed = pwrite(fd, "1", 1, 0) == 1 && !poll(&end, 1, STATFS_STEP_MS);
	_exit(0);
}

void fs_freeze_prepare(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	int ends[2];

	if (dmdev_info(dm_uuid, &info, &ignored) || pipe2(ends, O_CLOEXEC))
		return;
	if (!child_fork(ends[0]))
		statfs_sync_repeat(&info);
	(void)close(ends[0]);
	statfs_channel = ends[1];
}

static struct outcome outcome_wait(void)
{
	struct outcome outcome = { .code = -ETIMEDOUT };

	if (poll(&(struct pollfd){ .fd = channel, .events = POLLIN }, 1, FREEZE_WAIT_MS) > 0 &&
	    read(channel, &outcome, sizeof(outcome)) != sizeof(outcome))
		outcome.code = -ECHILD;
	return outcome;
}

static int child_run(const char *dm_uuid, const char *marker, bool *is_cluster_wide,
		     struct cm_errmsg *err)
{
	struct outcome outcome = { .code = -EMFILE };
	struct dmdev_info info;
	int pair[2], r = dmdev_info(dm_uuid, &info, err);

	if (r)
		return r;
	if (!socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair)) {
		if (!child_fork(pair[1])) {
			freeze_hold(&info, marker);
			_exit(0);
		}
		(void)close(pair[1]);
		channel = pair[0];
		outcome = outcome_wait();
	}
	*is_cluster_wide = outcome.is_cluster_wide;
	if (outcome.code)
		cm_err_set(err, "%s", outcome.code == -ETIMEDOUT ?
			   "its writes did not complete in time" : cm_strerror(outcome.code));
	return outcome.code;
}

static void child_release(void)
{
	if (channel >= 0)
		(void)close(channel);
	if (statfs_channel >= 0)
		(void)close(statfs_channel);
	channel = statfs_channel = -1;
}

int fs_freeze(const char *dm_uuid, bool *is_cluster_wide, struct cm_errmsg *err)
{
	int r = child_run(dm_uuid, record_path(dm_uuid, SUFFIX).text, is_cluster_wide, err);

	if (r)
		fs_thaw(dm_uuid);
	return r;
}

int fs_flush(const char *dm_uuid, struct cm_errmsg *err)
{
	bool ignored;
	int r = child_run(dm_uuid, NULL, &ignored, err);

	if (r)
		cm_err_wrap(err, "cannot flush the origin");
	child_release();
	return r;
}

void fs_thaw(const char *dm_uuid)
{
	struct record_path marker = record_path(dm_uuid, SUFFIX);
	int lock = open(marker.text, O_WRONLY | O_CLOEXEC);
	struct cm_errmsg ignored;
	struct dmdev_info info;

	if (lock >= 0 && !flock(lock, LOCK_EX | LOCK_NB) && !access(marker.text, F_OK) &&
	    !dmdev_info(dm_uuid, &info, &ignored) && !child_fork(lock)) {
		if (info.exists)
			(void)ioctl(file_system_open(&info), FITHAW, 0);
		(void)unlink(marker.text);
		_exit(0);
	}
	if (lock >= 0)
		(void)close(lock);
	child_release();
}

bool fs_is_frozen(const char *dm_uuid)
{
	return !access(record_path(dm_uuid, SUFFIX).text, F_OK);
}

void fs_thaw_abandoned(void)
{
	glob_t markers;

	if (glob(RECORD_DIR "/*" SUFFIX, GLOB_NOSORT, NULL, &markers))
		return;
	for (size_t i = 0; i < markers.gl_pathc; i++) {
		char *dm_uuid = markers.gl_pathv[i] + sizeof(RECORD_DIR);
		int fd;

		dm_uuid[strlen(dm_uuid) - strlen(SUFFIX)] = '\0';
		fd = cvw_dm_uuid_is_valid(dm_uuid) ? record_lock(dm_uuid, 0) : -1;
		if (fd < 0)	/* its worker still needs the freeze */
			continue;
		fs_thaw(dm_uuid);
		(void)close(fd);
	}
	globfree(&markers);
}
