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
#include <sys/sysmacros.h>
#include <unistd.h>

struct mount_entry {
	unsigned long id;
	dev_t dev;		/* of the file system, which need not be that of its source */
	const char *point, *source;
	bool is_writable;	/* the file system, not this mount of it */
};

/* mountinfo writes blanks and backslashes as \ooo. */
static const char *unescape(char *text)
{
	char *to = text;

	for (const char *from = text; (*to = *from); to++, from++) {
		if (*from == '\\' && strspn(from + 1, "01234567") >= 3) {
			*to = (char)((from[1] - '0') << 6 | (from[2] - '0') << 3 | (from[3] - '0'));
			from += 3;
		}
	}
	return text;
}

/* In place; the strings point into @line. */
static bool mount_entry_parse(char *line, struct mount_entry *entry)
{
	enum { ID, PARENT, MAJOR, MINOR, ROOT, POINT, COUNT };
	char *field[COUNT], *source;

	for (int i = 0; i < COUNT; i++)
		field[i] = strsep(&line, i == MAJOR ? ":" : " ");
	line = line ? strstr(line, " - ") : NULL;
	if (!line)
		return false;
	line += strlen(" - ");
	(void)strsep(&line, " ");	/* the type */
	source = strsep(&line, " ");
	if (!line)
		return false;
	*entry = (struct mount_entry){
		.id = strtoul(field[ID], NULL, 10),
		.dev = makedev((unsigned int)strtoul(field[MAJOR], NULL, 10),
			       (unsigned int)strtoul(field[MINOR], NULL, 10)),
		.point = unescape(field[POINT]), .source = unescape(source),
		.is_writable = !strncmp(line, "rw", 2),
	};
	return true;
}

static bool is_on_device(const struct mount_entry *entry, dev_t dev)
{
	struct stat st;

	/* Btrfs has an anonymous device. */
	return entry->dev == dev || (!major(entry->dev) && !strncmp(entry->source, "/dev/", 5) &&
				     !stat(entry->source, &st) && st.st_rdev == dev);
}

/* Not statx(), which a failed file system may refuse. */
static bool is_in_mount(int fd, unsigned long id)
{
	char text[64];
	bool is_in = false;
	FILE *info;

	(void)snprintf(text, sizeof(text), "/proc/self/fdinfo/%d", fd);
	info = fopen(text, "re");
	if (!info)
		return false;
	while (!is_in && fgets(text, sizeof(text), info))
		is_in = !strncmp(text, "mnt_id:", 7) && strtoul(text + 7, NULL, 10) == id;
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
	if (fd < 0 || is_in_mount(fd, entry->id) || (!fstat(fd, &st) && st.st_dev == entry->dev))
		return fd;
	(void)close(fd);	/* another file system covers it */
	return -1;
}

static void namespace_search(const char *process, const dev_t *dev, size_t count, int *fd)
{
	char path[64], *line = NULL;
	struct mount_entry entry;
	size_t size = 0;
	FILE *mounts;

	(void)snprintf(path, sizeof(path), "%.32s/mountinfo", process);
	mounts = fopen(path, "re");
	if (!mounts)
		return;
	while (getline(&line, &size, mounts) > 0) {
		if (!mount_entry_parse(line, &entry) || !entry.is_writable)
			continue;
		for (size_t i = 0; i < count; i++)
			if (fd[i] < 0 && is_on_device(&entry, dev[i]))
				fd[i] = point_open(process, &entry);
	}
	free(line);
	(void)fclose(mounts);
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
	if (is_in_mount(fd, entry->id))
		r = umount2(path, MNT_DETACH) ? -errno : 0;
	(void)close(fd);
	return r;
}

/* The newest mount comes first, because it may cover an older one. */
void mounts_detach(dev_t dev, void (*done)(const void *ctx, const char *point, int result),
		   const void *ctx)
{
	FILE *table = fopen("/proc/self/mountinfo", "re");
	struct mount_entry entry;
	char *text = NULL;
	size_t size = 0;

	if (!table)
		return;
	for (ssize_t at = getdelim(&text, &size, '\0', table) - 1; at >= 0; at--) {
		if (text[at] == '\n')
			text[at] = '\0';
		if ((!at || text[at - 1] == '\n') && mount_entry_parse(text + at, &entry) &&
		    is_on_device(&entry, dev))
			done(ctx, entry.point, detach(&entry));
	}
	free(text);
	(void)fclose(table);
}
