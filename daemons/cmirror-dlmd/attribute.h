/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * attribute.h - directories and attributes in configfs and sysfs. Errors are sticky: after the
 * first, the functions do nothing, so a caller checks `result` once at the end.
 */
#ifndef CM_DLMD_ATTRIBUTE_H
#define CM_DLMD_ATTRIBUTE_H

#include <stddef.h>

#include "base/err.h"

struct attribute_dir {
	struct cm_errmsg *err;		/* set by the caller; may be NULL */
	int result;			/* 0 or a negative errno */
	char path[256];
};

/* Each chooses the directory. To create one that exists, or remove a missing one, is no error. */
void attribute_enter(struct attribute_dir *dir, const char *fmt, ...) CM_PRINTF(2, 3);
void attribute_create(struct attribute_dir *dir, const char *fmt, ...) CM_PRINTF(2, 3);
/* With everything in it. */
void attribute_remove(struct attribute_dir *dir, const char *fmt, ...) CM_PRINTF(2, 3);

void attribute_write(struct attribute_dir *dir, const char *name, const void *value, size_t len);
void attribute_set(struct attribute_dir *dir, const char *name, const char *fmt, ...)
	CM_PRINTF(3, 4);
/* 0 after an error. */
unsigned long attribute_read_hex(struct attribute_dir *dir, const char *name);

/* How many paths match a glob pattern. */
size_t attribute_count(const char *pattern);

#endif
