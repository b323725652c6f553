/* SPDX-License-Identifier: GPL-2.0-only */
/* fs_freeze.c - see fs_freeze.h. */
#include "daemons/clvmd/transaction/fs_freeze.h"

#include <errno.h>
#include <fcntl.h>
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
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/process.h"
#include "base/sysfs.h"
#include "daemons/clvmd/common/record.h"
#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/mounts.h"
#include "lib/device/block_stack.h"

#define SUFFIX		".frozen"
#define FREEZE_WAIT_MS	30000
#define CHECK_STEP_MS	500
#define STATFS_STEP_MS	10
#define BUSY_TRIES	30	/* GFS2 thaws on the other nodes a moment later */
#define BUSY_STEP_MS	100

struct outcome {
	int code;
	enum freeze_reach reach;
};

/* The LV and the devices above it. Only children have one, and they end without freeing it. */
struct layers {
	struct block_stack stack;
	int *fs;	/* for each device: a file on its file system, or -1 */
	int *held;	/* its locked file fs-MAJOR:MINOR, or -1 */
};

struct path {
	char text[512];
};

static int channel = -1;	/* to the child */
static int statfs_channel = -1;

static int layers_open(const struct dmdev_info *info, struct layers *layers)
{
	int r = block_stack_list(makedev(info->dev.major, info->dev.minor), &layers->stack);
	size_t count = layers->stack.count;

	layers->fs = r ? NULL : calloc(2 * count, sizeof(int));
	if (!layers->fs)
		return -ENOMEM;
	layers->held = layers->fs + count;
	for (size_t i = 0; i < count; i++)
		layers->fs[i] = layers->held[i] = -1;
	if (info->open_count)
		mounts_open(layers->stack.dev, count, layers->fs);
	return 0;
}

/* ---- GFS2 ---- */

/* The directory in sysfs of the GFS2 on @dev, or "". */
static struct path gfs2_dir(dev_t dev)
{
	struct path dir = { "" };
	char wanted[32], id[32];

	(void)snprintf(wanted, sizeof(wanted), "%u:%u", major(dev), minor(dev));
	PATH_EACH(mounted, "/sys/fs/gfs2/*")
		if (cm_sysfs_line(id, sizeof(id), "%s/id", mounted) && !strcmp(id, wanted))
			(void)snprintf(dir.text, sizeof(dir.text), "%s", mounted);
	return dir;
}

static bool gfs2_is_frozen(struct path dir)
{
	return *dir.text && cm_sysfs_number("%s/freeze", dir.text);
}

static void gfs2_thaw_await(const struct dmdev_info *info)
{
	struct block_stack stack;
	int tries = 0, r = block_stack_list(makedev(info->dev.major, info->dev.minor), &stack);

	for (size_t i = 0; !r && i < stack.count; i++)
		while (gfs2_is_frozen(gfs2_dir(stack.dev[i])) && tries++ < BUSY_TRIES)
			(void)poll(NULL, 0, BUSY_STEP_MS);
	free(stack.dev);
}

/* In a child, because a write can wait for the thaw. The open files keep GFS2 mounted. */
static void statfs_sync_repeat(const struct dmdev_info *info)
{
	struct pollfd end = { .fd = STDIN_FILENO, .events = POLLIN };
	struct layers layers;
	bool is_needed = !layers_open(info, &layers);

	while (is_needed) {
		is_needed = false;
		for (size_t i = 0; i < layers.stack.count; i++) {
			struct path dir = gfs2_dir(layers.stack.dev[i]);
			char path[sizeof(dir.text) + 16];
			int fd;

			(void)snprintf(path, sizeof(path), "%s/statfs_sync", dir.text);
			fd = layers.fs[i] >= 0 && *dir.text ? open(path, O_WRONLY | O_CLOEXEC) : -1;
			if (fd < 0)
				continue;
			is_needed |= write(fd, "1", 1) == 1;
			(void)close(fd);
		}
		is_needed = is_needed && !poll(&end, 1, STATFS_STEP_MS);
	}
}

/* ---- one file system ---- */

static struct path hold_path(dev_t dev)
{
	struct path path;

	(void)snprintf(path.text, sizeof(path.text), RECORD_DIR "/fs-%u:%u", major(dev),
		       minor(dev));
	return path;
}

/* The lock is exclusive while its holder freezes or thaws. */
static int hold_lock(dev_t dev, struct stat *st)
{
	for (int waited_ms = 0; waited_ms < FREEZE_WAIT_MS; waited_ms += BUSY_STEP_MS) {
		int fd = open(hold_path(dev).text, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

		if (fd < 0)
			return -errno;
		if ((!flock(fd, LOCK_EX | LOCK_NB) || !flock(fd, LOCK_SH | LOCK_NB)) &&
		    !fstat(fd, st) && st->st_nlink)
			return fd;
		(void)close(fd);
		(void)poll(NULL, 0, BUSY_STEP_MS);
	}
	return -ETIMEDOUT;
}

static int freeze(int fs, struct path gfs2)
{
	for (int tries = 0; ioctl(fs, FIFREEZE, 0); tries++) {
		int r = -errno;

		/* GFS2 is also busy in the last moment of a thaw. */
		if (r != -EBUSY || !*gfs2.text || gfs2_is_frozen(gfs2) || tries == BUSY_TRIES)
			return r;
		(void)poll(NULL, 0, BUSY_STEP_MS);
	}
	return 0;
}

/* Sets *@held unless the freeze is the administrator's or another node's, or impossible. */
static int hold(dev_t dev, int fs, int *held)
{
	struct stat st = { .st_size = 0 };
	int r, fd = hold_lock(dev, &st);

	if (fd < 0)
		return fd;
	r = ftruncate(fd, 1) ? -errno : freeze(fs, gfs2_dir(dev));
	if (!r || st.st_size) {
		(void)flock(fd, LOCK_SH | LOCK_NB);
		*held = fd;
	} else {
		(void)unlink(hold_path(dev).text);
		(void)close(fd);
	}
	if (r == -EOPNOTSUPP)
		return syncfs(fs) ? -errno : 0;
	return r == -EBUSY ? 0 : r;
}

static void release(dev_t dev, int fs, int held)
{
	struct stat st;

	if (held < 0)
		return;
	if (!flock(held, LOCK_EX | LOCK_NB) && !fstat(held, &st) && st.st_nlink && st.st_size) {
		(void)ioctl(fs, FITHAW, 0);
		(void)unlink(hold_path(dev).text);
	}
	(void)close(held);
}

/* ---- the children ---- */

/* The standard input of a child is the channel. */
static void report(struct outcome outcome)
{
	(void)send(STDIN_FILENO, &outcome, sizeof(outcome), MSG_NOSIGNAL);
}

static struct outcome layers_freeze(const struct layers *layers)
{
	struct outcome outcome = { .reach = FREEZE_LOCAL };
	size_t count = layers->stack.count;

	for (size_t i = 0; !outcome.code && i < count; i++) {
		dev_t dev = layers->stack.dev[i];
		bool is_lv = i == count - 1;

		if (layers->fs[i] >= 0) {
			outcome.code = hold(dev, layers->fs[i], &layers->held[i]);
			if (*gfs2_dir(dev).text)
				outcome.reach = is_lv ? FREEZE_ALL_NODES : FREEZE_SOME_NODES;
		} else {
			int r = leg_io_flush((struct mir_dev){ major(dev), minor(dev) });

			/* A map above the LV may have failed, or been removed meanwhile. */
			outcome.code = is_lv ? r : 0;
		}
	}
	return outcome;
}

static void freeze_hold(const struct dmdev_info *info, const char *marker)
{
	int lock = open(marker, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	struct outcome outcome = { .code = 0 };
	bool holds_any = false;
	struct layers layers;
	char byte;

	if (lock < 0 || flock(lock, LOCK_EX | LOCK_NB)) {
		report((struct outcome){ .code = -errno });
		return;
	}
	outcome.code = layers_open(info, &layers);
	if (!outcome.code)
		outcome = layers_freeze(&layers);
	report(outcome);
	for (size_t i = 0; !outcome.code && i < layers.stack.count; i++)
		holds_any |= layers.held[i] >= 0;
	if (holds_any)	/* otherwise the marker would make the monitor see a freeze */
		(void)!read(STDIN_FILENO, &byte, 1);
	for (size_t i = layers.fs ? layers.stack.count : 0; i--;)
		release(layers.stack.dev[i], layers.fs[i], layers.held[i]);
	(void)unlink(marker);
}

/* Takes the place of a child that was killed. */
static void abandoned_release(const struct dmdev_info *info, const char *marker)
{
	struct layers layers = { .fs = NULL };

	if (info->exists && layers_open(info, &layers))
		return;
	for (size_t i = layers.stack.count; i--;)
		release(layers.stack.dev[i], layers.fs[i],
			open(hold_path(layers.stack.dev[i]).text, O_RDWR | O_CLOEXEC));
	(void)unlink(marker);
}

/* The child keeps only @fd, as its standard input: no lock file, and no pipe to clvmd. */
static pid_t child_fork(int fd)
{
	return process_fork((struct process){ PROCESS_FDS(fd) });
}

/* ---- the worker ---- */

void fs_freeze_prepare(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	int ends[2];

	if (dmdev_info(dm_uuid, &info, &ignored) || pipe2(ends, O_CLOEXEC))
		return;
	gfs2_thaw_await(&info);
	if (!child_fork(ends[0])) {
		statfs_sync_repeat(&info);
		_exit(0);
	}
	(void)close(ends[0]);
	statfs_channel = ends[1];
}

static int outcome_wait(const char *dm_uuid, freeze_check_fn *check, enum freeze_reach *reach,
			struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + FREEZE_WAIT_MS;
	struct outcome outcome;

	while (poll(&(struct pollfd){ .fd = channel, .events = POLLIN }, 1, CHECK_STEP_MS) <= 0) {
		int r = check ? check(dm_uuid, err) : 0;

		if (r)
			return r;
		cm_err_set(err, "its writes did not complete in time");
		if (cm_clock_ms() >= end_ms)
			return -ETIMEDOUT;
	}
	if (read(channel, &outcome, sizeof(outcome)) != sizeof(outcome))
		outcome = (struct outcome){ .code = -ECHILD };
	*reach = outcome.reach;
	if (outcome.code)
		cm_err_set(err, "%s", cm_strerror(outcome.code));
	return outcome.code;
}

/* Without @marker, the child only flushes. */
static int freezer_start(const char *dm_uuid, const char *marker, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int pair[2], r = dmdev_info(dm_uuid, &info, err);

	if (r)
		return r;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair)) {
		cm_err_set(err, "%s", cm_strerror(-EMFILE));
		return -EMFILE;
	}
	if (!child_fork(pair[1])) {
		if (marker)
			freeze_hold(&info, marker);
		else
			report((struct outcome){ .code = leg_io_flush(info.dev) });
		_exit(0);
	}
	(void)close(pair[1]);
	channel = pair[0];
	return 0;
}

static void child_release(void)
{
	if (channel >= 0)
		(void)close(channel);
	if (statfs_channel >= 0)
		(void)close(statfs_channel);
	channel = statfs_channel = -1;
}

int fs_freeze(const char *dm_uuid, freeze_check_fn *check, enum freeze_reach *reach,
	      struct cm_errmsg *err)
{
	int r = freezer_start(dm_uuid, record_path(dm_uuid, SUFFIX).text, err) ?:
		outcome_wait(dm_uuid, check, reach, err);

	if (r)
		fs_thaw(dm_uuid);
	return r;
}

int fs_flush(const char *dm_uuid, struct cm_errmsg *err)
{
	enum freeze_reach ignored;
	int r = freezer_start(dm_uuid, NULL, err) ?: outcome_wait(dm_uuid, NULL, &ignored, err);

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
		abandoned_release(&info, marker.text);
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
	PATH_EACH(marker, RECORD_DIR "/*" SUFFIX) {
		char *dm_uuid = marker + sizeof(RECORD_DIR);
		int fd;

		dm_uuid[strlen(dm_uuid) - strlen(SUFFIX)] = '\0';
		fd = cvw_dm_uuid_is_valid(dm_uuid) ? record_lock(dm_uuid, 0) : -1;
		if (fd < 0)	/* its worker still needs the freeze */
			continue;
		fs_thaw(dm_uuid);
		(void)close(fd);
	}
}
