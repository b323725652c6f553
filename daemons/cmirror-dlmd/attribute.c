/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dlmd/attribute.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <glob.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FORMAT(buf, fmt) do { \
	va_list args; \
	va_start(args, fmt); \
	vsnprintf(buf, sizeof(buf), fmt, args); \
	va_end(args); \
} while (0)

static void fail(struct attribute_dir *dir, const char *verb, const char *path)
{
	dir->result = -errno;
	cm_err_set(dir->err, "cannot %s %s: %s", verb, path, cm_strerror(dir->result));
}

void attribute_enter(struct attribute_dir *dir, const char *fmt, ...)
{
	FORMAT(dir->path, fmt);
}

void attribute_create(struct attribute_dir *dir, const char *fmt, ...)
{
	FORMAT(dir->path, fmt);
	if (!dir->result && mkdir(dir->path, 0755) && errno != EEXIST)
		fail(dir, "create", dir->path);
}

/* Attributes, and the directories that the kernel has made, go with their parent. */
static int remove_child(const char *path, const struct stat *st, int type, struct FTW *place)
{
	(void)st;
	if (type == FTW_DP && place->level)
		rmdir(path);
	return 0;
}

void attribute_remove(struct attribute_dir *dir, const char *fmt, ...)
{
	FORMAT(dir->path, fmt);
	if (dir->result || !rmdir(dir->path) || errno == ENOENT)
		return;
	if (nftw(dir->path, remove_child, 8, FTW_DEPTH | FTW_PHYS) || rmdir(dir->path))
		fail(dir, "remove", dir->path);
}

void attribute_write(struct attribute_dir *dir, const char *name, const void *value, size_t len)
{
	char path[sizeof(dir->path) + 64];
	int fd;

	if (dir->result)
		return;
	snprintf(path, sizeof(path), "%s/%s", dir->path, name);
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0 || write(fd, value, len) < 0)
		fail(dir, "write", path);
	if (fd >= 0)
		close(fd);
}

void attribute_set(struct attribute_dir *dir, const char *name, const char *fmt, ...)
{
	char value[600];

	FORMAT(value, fmt);
	attribute_write(dir, name, value, strlen(value));
}

unsigned long attribute_read_hex(struct attribute_dir *dir, const char *name)
{
	char path[sizeof(dir->path) + 64], value[32] = "";
	int fd;

	if (dir->result)
		return 0;
	snprintf(path, sizeof(path), "%s/%s", dir->path, name);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0 || read(fd, value, sizeof(value) - 1) < 0)
		fail(dir, "read", path);
	if (fd >= 0)
		close(fd);
	return strtoul(value, NULL, 16);
}

size_t attribute_count(const char *pattern)
{
	glob_t found;
	size_t count = 0;

	if (glob(pattern, GLOB_NOSORT | GLOB_PERIOD, NULL, &found))
		return 0;
	for (size_t i = 0; i < found.gl_pathc; i++)
		count += !strstr(found.gl_pathv[i], "/./") && !strstr(found.gl_pathv[i], "/../");
	globfree(&found);
	return count;
}
