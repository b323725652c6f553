/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/worker/mounts.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/device/mount_table.h"

/* Not statx(), which a failed file system may refuse. */
static bool is_in_mount(int fd, const struct mount_entry *entry)
{
	char text[64];
	bool is_in = false;
	FILE *info;

	(void)snprintf(text, sizeof(text), "/proc/self/fdinfo/%d", fd);
	info = fopen(text, "re");
	if (!info)
		return false;
	while (!is_in && fgets(text, sizeof(text), info))
		is_in = !strncmp(text, "mnt_id:", 7) &&
			strtol(text + 7, NULL, 10) == mnt_fs_get_id(entry->fs);
	(void)fclose(info);
	return is_in;
}

/* ---- opening ---- */

static int point_open(const char *process, const struct mount_entry *entry)
{
	char path[4096 + 64];
	struct stat st;
	int fd;

	(void)snprintf(path, sizeof(path), "%.32s/root%.4095s", process, entry->point);
	fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0 || is_in_mount(fd, entry) ||
	    (!fstat(fd, &st) && st.st_dev == mnt_fs_get_devno(entry->fs)))
		return fd;
	(void)close(fd);	/* another file system covers it */
	return -1;
}

static void namespace_search(const char *process, const dev_t *dev, size_t count, int *fd)
{
	char path[64];

	(void)snprintf(path, sizeof(path), "%.32s/mountinfo", process);
	MOUNT_EACH(entry, path) {
		/* The file system must be writable, although this mount of it need not be. */
		if (strncmp(mnt_fs_get_fs_options(entry.fs) ?: "", "rw", 2) != 0)
			continue;
		for (size_t i = 0; i < count; i++)
			if (fd[i] < 0 && mount_device(&entry) == dev[i])
				fd[i] = point_open(process, &entry);
	}
}

static ino_t namespace_of(const char *process)
{
	char path[64];
	struct stat st;

	(void)snprintf(path, sizeof(path), "%.32s/ns/mnt", process);
	return stat(path, &st) ? 0 : st.st_ino;
}

void mounts_open(const dev_t *dev, size_t count, int *fd)
{
	ino_t own = namespace_of("/proc/self");
	bool has_all = true;
	glob_t processes;

	for (size_t i = 0; i < count; i++)
		fd[i] = -1;
	namespace_search("/proc/self", dev, count, fd);
	for (size_t i = 0; i < count; i++)
		has_all &= fd[i] >= 0;
	if (has_all || glob("/proc/[0-9]*", GLOB_NOSORT, NULL, &processes))
		return;
	for (size_t i = 0; i < processes.gl_pathc; i++)
		if (namespace_of(processes.gl_pathv[i]) != own)
			namespace_search(processes.gl_pathv[i], dev, count, fd);
	globfree(&processes);
}

/* ---- detaching ---- */

static int detach(const struct mount_entry *entry)
{
	int r = -EBUSY, fd = open(entry->point, O_PATH | O_CLOEXEC);
	char path[32];

	if (fd < 0)
		return -errno;
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	if (is_in_mount(fd, entry))
		r = umount2(path, MNT_DETACH) ? -errno : 0;
	(void)close(fd);
	return r;
}

/* The newest mount comes first, because it may cover an older one. */
void mounts_detach(dev_t dev, void (*done)(const void *ctx, const char *point, int result),
		   const void *ctx)
{
	MOUNT_EACH_IN(entry, file_text(MOUNT_TABLE), MNT_ITER_BACKWARD)
		if (mount_device(&entry) == dev)
			done(ctx, entry.point, detach(&entry));
}
