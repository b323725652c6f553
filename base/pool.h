/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool.h - a table without a fixed size. Its entries never move and are never freed, only used
 * again. A callback may therefore end or add entries while its caller walks the pool, or still
 * points to one. The owner of the entries says which are free. One thread at a time.
 */
#ifndef CM_BASE_POOL_H
#define CM_BASE_POOL_H

#include <stddef.h>

/* Zero at first. All its entries have one type. */
struct pool {
	void *first;
};

/* An entry for which @is_free holds, or else a new one of zeros. NULL without memory. */
void *pool_take(struct pool *pool, size_t bytes, bool (*is_free)(const void *entry));
void *pool_next(const void *entry);

/* Visits the free entries too. */
#define pool_for_each(type, entry, pool) \
	for (typeof(type) *(entry) = (pool)->first; (entry); (entry) = pool_next(entry))

#endif
