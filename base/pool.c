/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/pool.h"

#include <stdlib.h>

/* Precedes each entry, so that the owner may overwrite all of the entry. */
union link {
	void *next;
	max_align_t alignment;
};

void *pool_next(const void *entry)
{
	return ((const union link *)entry)[-1].next;
}

void *pool_take(struct pool *pool, size_t bytes, bool (*is_free)(const void *entry))
{
	void **at = &pool->first;
	union link *link;

	for (; *at; at = &((union link *)*at)[-1].next)
		if (is_free(*at))
			return *at;
	link = calloc(1, sizeof(*link) + bytes);
	if (link)
		*at = link + 1;
	return *at;
}
