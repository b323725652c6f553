/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define AMPLE_BYTES (4U << 20)

static int write_all(int fd, const char *data, size_t bytes)
{
	for (ssize_t done; bytes; data += done, bytes -= (size_t)done) {
		done = write(fd, data, bytes);
		if (done < 0)
			return -1;
	}
	return 0;
}

int file_replace(const char *dir, const char *name, enum file_sync sync, const void *data,
		 size_t bytes)
{
	int r = 0, fd, dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	char temp[32];

	if (dir_fd < 0)
		return -errno;
	(void)snprintf(temp, sizeof(temp), ".new:%d", gettid());	/* no name of a VG */
	fd = openat(dir_fd, temp, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0 || write_all(fd, data, bytes) || (sync && fsync(fd)) ||
	    renameat(dir_fd, temp, dir_fd, name) || (sync && fsync(dir_fd))) {
		r = -errno;
		(void)unlinkat(dir_fd, temp, 0);
	}
	if (fd >= 0)
		(void)close(fd);
	(void)close(dir_fd);
	return r;
}

int file_printf(const char *dir, const char *name, enum file_sync sync, const char *fmt, ...)
{
	va_list args;
	char *text;
	int r;

	va_start(args, fmt);
	r = vasprintf(&text, fmt, args);
	va_end(args);
	if (r < 0)
		return -ENOMEM;
	r = file_replace(dir, name, sync, text, (size_t)r);
	free(text);
	return r;
}

char *file_text(const char *path)
{
	FILE *file = fopen(path, "re");
	char *text = NULL;
	size_t size = 0;

	if (!file)
		return NULL;
	errno = ENODATA;
	if (getdelim(&text, &size, '\0', file) <= 0 || ferror(file)) {
		free(text);
		text = NULL;
	}
	(void)fclose(file);
	return text;
}

ssize_t file_head(const char *path, void *data, size_t bytes)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t got = fd < 0 ? -1 : read(fd, data, bytes);

	if (got < 0)
		got = -errno;
	if (fd >= 0)
		(void)close(fd);
	return got;
}

bool file_system_is_full(const char *dir)
{
	static const char block[4096];
	struct statvfs fs;
	bool is_full;
	int fd;

	if (statvfs(dir, &fs) || ((fs.f_bavail * fs.f_frsize >= AMPLE_BYTES || !fs.f_blocks) &&
				  (fs.f_favail || !fs.f_files)))
		return false;
	fd = open(dir, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
	is_full = (fd < 0 || write(fd, block, sizeof(block)) < 0) &&
		  (errno == ENOSPC || errno == EDQUOT);
	if (fd >= 0)
		(void)close(fd);
	return is_full;
}

glob_t paths_find(const char *fmt, ...)
{
	char pattern[PATH_MAX];
	glob_t found = {};
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(pattern, sizeof(pattern), fmt, args);
	va_end(args);
	if (!glob(pattern, GLOB_BRACE, NULL, &found))
		return found;
	globfree(&found);
	return (glob_t){};
}

DIR *dir_open(const char *fmt, ...)
{
	char path[PATH_MAX];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(path, sizeof(path), fmt, args);
	va_end(args);
	return opendir(path);
}

const char *dir_next(DIR *dir)
{
	for (const struct dirent *entry; (entry = readdir(dir));)
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			return entry->d_name;
	return NULL;
}

void dir_close(DIR **dir)
{
	if (*dir)
		(void)closedir(*dir);
	*dir = NULL;
}

struct memory_file memory_file_create(const char *text)
{
	struct memory_file file = { .fd = memfd_create("cmirror", MFD_CLOEXEC) };

	if (file.fd >= 0 && write_all(file.fd, text, strlen(text))) {
		(void)close(file.fd);
		file.fd = -1;
	}
	(void)snprintf(file.path, sizeof(file.path), "/proc/self/fd/%d", file.fd);
	return file;
}
