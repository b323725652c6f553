/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/sysfs.h"

#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"

static CM_PRINTF(3, 0) void line_read(char *text, size_t size, const char *fmt, va_list args)
{
	char path[PATH_MAX];
	ssize_t len;

	(void)vsnprintf(path, sizeof(path), fmt, args);
	len = file_head(path, text, size - 1);
	text[len > 0 ? len : 0] = '\0';
	text[strcspn(text, "\n")] = '\0';
}

bool cm_sysfs_line(char *text, size_t size, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	line_read(text, size, fmt, args);
	va_end(args);
	return *text;
}

uint64_t cm_sysfs_number(const char *fmt, ...)
{
	char text[32];
	va_list args;

	va_start(args, fmt);
	line_read(text, sizeof(text), fmt, args);
	va_end(args);
	return strtoull(text, NULL, 10);
}
