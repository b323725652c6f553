/* SPDX-License-Identifier: GPL-2.0-only */
/* file.h - lists, reads and replaces whole files. */
#ifndef CM_FILE_H
#define CM_FILE_H

#include <dirent.h>
#include <glob.h>
#include <stddef.h>
#include <sys/types.h>

#include "base/assert.h"

enum file_sync { FILE_CACHED, FILE_DURABLE };

/*
 * Replaces or creates the file @name in @dir, for its owner only. A reader finds the old or the new
 * one, and with FILE_DURABLE so does the next boot. Returns 0 or a negative errno.
 */
int file_replace(const char *dir, const char *name, enum file_sync sync, const void *data,
		 size_t bytes);
/* The same with a formatted text. */
int file_printf(const char *dir, const char *name, enum file_sync sync, const char *fmt, ...)
	CM_PRINTF(4, 5);

/* The text up to any NUL; free() it. NULL with errno if the file is unreadable or empty. */
char *file_text(const char *path);
/* Reads up to @bytes from the start of a file, at once. Returns how many, or a negative errno. */
ssize_t file_head(const char *path, void *data, size_t bytes);

/* Is there no room for a file in @dir? Free blocks do not tell: a file system keeps some back. */
bool file_system_is_full(const char *dir);

/*
 * These loops take a format and its arguments, and visit nothing that is unreadable. The body may
 * remove what it visits, and may leave the loop in any way.
 *
 * DIR_EACH visits the name of each entry of a directory, except "." and "..", in no special order.
 * PATH_EACH visits each path that matches a shell pattern, which may have braces, in sorted order.
 */
#define DIR_EACH(name, ...) \
	for ([[gnu::cleanup(dir_close)]] DIR *name##_dir = dir_open(__VA_ARGS__); name##_dir; \
	     dir_close(&name##_dir)) \
		for (const char *(name); ((name) = dir_next(name##_dir));)
#define PATH_EACH(path, ...) \
	for (PATHS_AUTO path##_all = paths_find(__VA_ARGS__); path##_all.gl_pathc; \
	     globfree(&path##_all), path##_all = (glob_t){}) \
		for (char *(path), **path##_rest = path##_all.gl_pathv; ((path) = *path##_rest++);)
/* Declares a result of paths_find() that is freed at the end of its block. */
#define PATHS_AUTO [[gnu::cleanup(globfree)]] glob_t

/* Returns all paths of PATH_EACH at once, or none after an error. */
glob_t paths_find(const char *fmt, ...) CM_PRINTF(1, 2);
/* These three serve DIR_EACH. */
DIR *dir_open(const char *fmt, ...) CM_PRINTF(1, 2);
const char *dir_next(DIR *dir);
void dir_close(DIR **dir);

/* An anonymous file, whose path is valid in this process until close(fd). */
struct memory_file {
	int fd;		/* negative after a failure */
	char path[40];
};

struct memory_file memory_file_create(const char *text);

#endif
