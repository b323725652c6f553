/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/snapshot/exception_table.h"

#include <stdlib.h>
#include <string.h>

#include "lib/format/snap_store.h"

CM_STATIC_ASSERT(CSNAP_ORIGIN_CHUNKS_MAX - 1 <= UINT64_MAX / CSNAP_STORE_CHUNKS_MAX);

static uint64_t origin_chunk_of(uint64_t slot)
{
	return slot / CSNAP_STORE_CHUNKS_MAX;
}

static uint64_t store_chunk_of(uint64_t slot)
{
	return slot % CSNAP_STORE_CHUNKS_MAX;
}

/* The slot that has @chunk, or the free one that would get it. */
static uint64_t *probe(const struct exception_table *table, uint64_t chunk)
{
	const uint64_t golden_ratio = 0x9e3779b97f4a7c15ull;
	uint64_t hash = chunk * golden_ratio, i;

	/* With one round, certain strides would collide. */
	hash = (hash ^ hash >> 32) * golden_ratio;
	i = (hash >> 32) * table->slot_count >> 32;
	while (table->slot[i] && origin_chunk_of(table->slot[i]) != chunk)
		if (++i == table->slot_count)
			i = 0;
	return &table->slot[i];
}

uint64_t exception_find(const struct exception_table *table, uint64_t chunk)
{
	return store_chunk_of(*probe(table, chunk));
}

bool exception_insert(struct exception_table *table, uint64_t chunk, uint64_t store_chunk)
{
	uint64_t *slot = probe(table, chunk);

	if (*slot || bits_test_and_set(&table->used, store_chunk))
		return false;
	*slot = chunk * CSNAP_STORE_CHUNKS_MAX + store_chunk;
	return true;
}

void exception_remove(struct exception_table *table, uint64_t chunk)
{
	uint64_t i = (uint64_t)(probe(table, chunk) - table->slot);

	CM_ASSERT(table->slot[i]);
	bits_clear(&table->used, store_chunk_of(table->slot[i]));
	table->slot[i] = 0;
	/* The gap would end the probes for the entries behind it. */
	while (table->slot[i = (i + 1) % table->slot_count]) {
		uint64_t entry = table->slot[i];

		table->slot[i] = 0;
		*probe(table, origin_chunk_of(entry)) = entry;
	}
}

int exception_table_grow(struct exception_table *table, uint64_t store_chunks)
{
	/* At most 80% full, which keeps the probes short. */
	struct exception_table grown = { .slot_count = store_chunks + store_chunks / 4 };

	grown.slot = calloc(grown.slot_count, sizeof(*grown.slot));
	if (!grown.slot || bits_alloc(&grown.used, store_chunks)) {
		free(grown.slot);
		return -ENOMEM;
	}
	for (uint64_t i = 0; i < table->slot_count; i++)
		if (table->slot[i])
			exception_insert(&grown, origin_chunk_of(table->slot[i]),
					 store_chunk_of(table->slot[i]));
	exception_table_free(table);
	*table = grown;
	return 0;
}

void exception_table_free(struct exception_table *table)
{
	free(table->slot);
	bits_free(&table->used);
}

void exception_table_clear(struct exception_table *table)
{
	memset(table->slot, 0, table->slot_count * sizeof(*table->slot));
	bits_fill(&table->used, false);
}

uint64_t exception_table_bytes(const struct exception_table *table)
{
	return (table->slot_count + bits_words_for(table->used.count)) * sizeof(uint64_t);
}
