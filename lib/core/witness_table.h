/* SPDX-License-Identifier: GPL-2.0-only */
/* witness_table.h - a hash table of witness summaries. */
#ifndef CM_CORE_WITNESS_TABLE_H
#define CM_CORE_WITNESS_TABLE_H

#include "lib/format/witness_summary.h"

struct witness_entry {
	struct witness_summary summary;	/* gen 0 = free */
	uint64_t change;	/* the last that proxies must have; 0 = this node has no file */
	uint64_t sources;	/* bits of proxy.source: the other nodes that may have a file */
	uint64_t listed;	/* those that have sent it in their present round */
	bool is_unsent;
	bool is_in_change;	/* @change covers all of @summary */
};

struct witness_table {
	struct witness_entry *entry;	/* to be freed */
	uint32_t size, count;
};

#define for_each_witness_entry(at, table) \
	for (struct witness_entry *(at) = (table)->entry; \
	     (at) && (at) < (table)->entry + (table)->size; (at)++)

/* Fits the size to @more further entries, and may move all. Only this allocates. 0 or -ENOMEM. */
int witness_table_reserve(struct witness_table *table, uint32_t more) CM_MUST_CHECK;
/* NULL if there is none. */
struct witness_entry *witness_table_find(const struct witness_table *table, uint64_t log);
/* A new entry needs reserved room. */
struct witness_entry *witness_table_merge(struct witness_table *table,
					  const struct witness_summary *summary);
/* Removes the entries for which no node has a file, and may move the others. */
void witness_table_sweep(struct witness_table *table);

#endif
