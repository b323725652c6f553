/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * archive.h - writes a .tar.gz as a stream. Each file is a gzip member of its own with its ustar
 * header, so the streams of several nodes can be joined without unpacking them.
 */
#ifndef CM_TOOLS_SUPPORT_ARCHIVE_H
#define CM_TOOLS_SUPPORT_ARCHIVE_H

#include <stdio.h>

/* Errors of @out are the caller's to ask for. @name has 99 bytes at most, and @dir 154. */
void archive_add(FILE *out, const char *dir, const char *name, const char *data, size_t bytes);
void archive_end(FILE *out);

/* The length of a whole archive without its end, or 0 if it is damaged or cut short. */
size_t archive_files_bytes(const char *data, size_t bytes);

#endif
