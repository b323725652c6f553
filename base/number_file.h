/* SPDX-License-Identifier: GPL-2.0-only */
/* number_file.h - stores a struct of uint64_t as one line of hexadecimal numbers. */
#ifndef CM_BASE_NUMBER_FILE_H
#define CM_BASE_NUMBER_FILE_H

#include <stddef.h>

#define NUMBER_FILE_MAX 8U	/* members */

/* Returns whether the file has all members. @record is unchanged if not. */
bool number_file_load(const char *path, void *record, size_t bytes);
/* Replaces the file, so that a crash leaves the old or the new one. 0 or a negative errno. */
int number_file_save(const char *path, const void *record, size_t bytes);

#endif
