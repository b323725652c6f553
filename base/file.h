/* SPDX-License-Identifier: GPL-2.0-only */
/* file.h - lists, reads and replaces whole files. */
#ifndef CM_FILE_H
#define CM_FILE_H

#include <stddef.h>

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

/* Is there no room for a file in @dir? Free blocks do not tell: a file system keeps some back. */
bool file_system_is_full(const char *dir);
/* Calls @fn for each entry of @dir that is no directory, if it can be read. @fn may remove it. */
void file_each(const char *dir, void (*fn)(void *ctx, const char *name), void *ctx);

/* An anonymous file, whose path is valid in this process until close(fd). */
struct memory_file {
	int fd;		/* negative after a failure */
	char path[40];
};

struct memory_file memory_file_create(const char *text);

#endif
