/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/lvm_said.h"

#include <stdio.h>
#include <string.h>

/* The extents alone count: the unit, and whether there is one, is for lvm.conf to say. */
static bool extents_read(const char *size, uint64_t *extents)
{
	const char *at = strchr(size, '(');
	unsigned long long count;

	if (!at || sscanf(at, "(%llu extents)", &count) != 1)
		return false;
	*extents = count;
	return count;
}

const char *lvm_said_size(const char *line, struct lvm_size *size)
{
	const char *from = strstr(line, "changed from "), *to;

	memset(size, 0, sizeof(*size));
	if (!from)
		return NULL;
	from += strlen("changed from ");
	to = strstr(line, "unchanged from ") ? from : strstr(from, " to ");
	if (!to)
		return NULL;
	to += to == from ? 0 : strlen(" to ");
	if (extents_read(from, &size->before_extents) && extents_read(to, &size->after_extents))
		return to;
	memset(size, 0, sizeof(*size));
	return NULL;
}

bool lvm_said_allocation(const char *line, struct lvm_allocation *area)
{
	unsigned int start, count;

	if (sscanf(line, "Allocating parallel area %*u on %255s start PE %u length %u", area->path,
		   &start, &count) != 3)
		return false;
	area->end_extent = (uint64_t)start + count;
	return true;
}
