/* SPDX-License-Identifier: GPL-2.0-only */
/* dev_number.h - reads a device number as the kernel prints it. It checks no ranges. */
#ifndef CM_BASE_DEV_NUMBER_H
#define CM_BASE_DEV_NUMBER_H

#include <stdlib.h>
#include <sys/sysmacros.h>
#include <sys/types.h>

/* 0 if @text does not begin with MAJOR:MINOR. @end is as for strtoul(), and may be NULL. */
static inline dev_t cm_dev_parse(const char *text, char **end)
{
	char *rest;
	unsigned int major_nr = (unsigned int)strtoul(text, &rest, 10);

	if (end)
		*end = rest;
	return *rest == ':' ? makedev(major_nr, (unsigned int)strtoul(rest + 1, end, 10)) : 0;
}

#endif
