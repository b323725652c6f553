/* SPDX-License-Identifier: GPL-2.0-only */
/* witness_table.c - see witness_table.h. Linear probing; one place always stays free. */
#include "lib/core/witness_table.h"

#include <errno.h>
#include <stdlib.h>

static struct witness_entry *place_of(const struct witness_table *table, uint64_t log)
{
	uint64_t at = log % table->size;

	while (table->entry[at].summary.gen && table->entry[at].summary.log != log)
		at = (at + 1) % table->size;
	return &table->entry[at];
}

int witness_table_reserve(struct witness_table *table, uint32_t more)
{
	struct witness_table grown = { .size = (table->count + more) * 3 / 2 + 1,
				       .count = table->count };
	bool has_room = (table->count + more) * 5 / 4 < table->size;

	if (has_room && table->size <= grown.size * 3 / 2)
		return 0;
	grown.entry = calloc(grown.size, sizeof(*grown.entry));
	if (!grown.entry)
		return has_room ? 0 : -ENOMEM;
	for (uint32_t i = 0; i < table->size; i++)
		if (table->entry[i].summary.gen)
			*place_of(&grown, table->entry[i].summary.log) = table->entry[i];
	free(table->entry);
	*table = grown;
	return 0;
}

struct witness_entry *witness_table_find(const struct witness_table *table, uint64_t log)
{
	struct witness_entry *entry = table->size ? place_of(table, log) : NULL;

	return entry && entry->summary.gen ? entry : NULL;
}

struct witness_entry *witness_table_merge(struct witness_table *table,
					  const struct witness_summary *summary)
{
	struct witness_entry *entry = witness_table_find(table, summary->log);
	struct witness_summary before;

	if (!entry) {
		CM_ASSERT(table->count + 1 < table->size);
		entry = place_of(table, summary->log);
		table->count++;
	}
	before = entry->summary;
	witness_summary_merge(&entry->summary, summary);
	entry->is_in_change &= witness_summary_equal(&before, &entry->summary);
	return entry;
}

/* A search ends at a free place, so the entries behind the gap are inserted again. */
static void entry_remove(struct witness_table *table, uint32_t at)
{
	table->entry[at] = (struct witness_entry){ .change = 0 };
	table->count--;
	while (table->entry[at = (at + 1) % table->size].summary.gen) {
		struct witness_entry moved = table->entry[at];

		table->entry[at] = (struct witness_entry){ .change = 0 };
		*place_of(table, moved.summary.log) = moved;
	}
}

void witness_table_sweep(struct witness_table *table)
{
	for (uint32_t at = 0; at < table->size; at++)
		while (table->entry[at].summary.gen && !table->entry[at].change &&
		       !table->entry[at].sources)
			entry_remove(table, at);
}
