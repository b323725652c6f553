/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * exception_table.h - the map from origin chunks to store chunks. It is sized for a full store, so
 * that inserting never allocates.
 */
#ifndef CM_SNAPSHOT_EXCEPTION_TABLE_H
#define CM_SNAPSHOT_EXCEPTION_TABLE_H

#include "base/bits.h"

struct exception_table {
	uint64_t *slot;		/* open addressing; both chunk numbers in one word, or 0 */
	uint64_t slot_count;
	struct bits used;	/* by store chunk */
};

/* Make room for a store of @store_chunks. A zeroed table is empty. Returns 0 or -ENOMEM. */
int exception_table_grow(struct exception_table *table, uint64_t store_chunks) CM_MUST_CHECK;
void exception_table_free(struct exception_table *table);
void exception_table_clear(struct exception_table *table);
uint64_t exception_table_bytes(const struct exception_table *table);

/* Returns the store chunk, or 0. */
uint64_t exception_find(const struct exception_table *table, uint64_t chunk);
/* Returns false, and changes nothing, if either chunk is already in the table. */
bool exception_insert(struct exception_table *table, uint64_t chunk, uint64_t store_chunk);
void exception_remove(struct exception_table *table, uint64_t chunk);

#endif
