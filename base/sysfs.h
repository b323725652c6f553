/* SPDX-License-Identifier: GPL-2.0-only */
/* sysfs.h - reads an attribute in sysfs. @fmt and its arguments give the path. */
#ifndef CM_BASE_SYSFS_H
#define CM_BASE_SYSFS_H

#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"

/* The first line, cut to fit, or "" if it is unreadable. Returns whether it has any text. */
bool cm_sysfs_line(char *text, size_t size, const char *fmt, ...) CM_PRINTF(3, 4);
/* A decimal number, or 0 if it is unreadable. */
uint64_t cm_sysfs_number(const char *fmt, ...) CM_PRINTF(1, 2);

#endif
