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
	const char *extents = strstr(line, " start PE ");
	unsigned int start, count;
	int pv_at = 0;

	(void)sscanf(line, "Allocating parallel area %u on %n", &area->index, &pv_at);
	if (!pv_at || !extents || extents <= line + pv_at ||
	    sscanf(extents, " start PE %u length %u", &start, &count) != 2 || !count)
		return false;
	area->start_extent = start;
	area->extent_count = count;
	/* The path of a PV may contain spaces. */
	return snprintf(area->pv, sizeof(area->pv), "%.*s", (int)(extents - line) - pv_at,
			line + pv_at) < (int)sizeof(area->pv);
}
