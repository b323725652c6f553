// SPDX-License-Identifier: GPL-2.0-only
/*
 * csnap_cache.c - direct-mapped caches of the server's answers.
 *
 * An entry holds its key and value in one word, and stays true for the life of the store. A reader
 * therefore needs no lock, and an eviction only costs another request.
 */
#include <linux/hash.h>
#include <linux/module.h>
#include <linux/slab.h>

#include "snapshot/csnap.h"

#define GROUP_CHUNKS		32u	/* a "preserved" entry: a group's number, and its bitmap */
#define STORE_CHUNK_BITS	30	/* an exception: the origin chunk, and the store chunk */
#define TABLE_KIB_MAX		0x100000u

static_assert(BIT_ULL(STORE_CHUNK_BITS) == CSNAP_STORE_CHUNKS_MAX);
static_assert(BIT_ULL(64 - STORE_CHUNK_BITS) == CSNAP_ORIGIN_CHUNKS_MAX);

static unsigned int origin_cache_kib = 16384;
module_param(origin_cache_kib, uint, 0644);
MODULE_PARM_DESC(origin_cache_kib, "Maximum size of a snapshot's cache of copied chunks");

static unsigned int snapshot_cache_kib = 2048;
module_param(snapshot_cache_kib, uint, 0644);
MODULE_PARM_DESC(snapshot_cache_kib, "Maximum size of a snapshot's cache of exceptions");

static int table_create(struct csnap_cache_table *table, u64 keys, unsigned int limit_kib)
{
	size_t limit = clamp(limit_kib, 1u, TABLE_KIB_MAX) * (1024 / sizeof(*table->entry));

	table->bits = min_t(unsigned int, fls64(keys - 1), ilog2(limit));
	table->entry = kvcalloc(BIT(table->bits), sizeof(*table->entry), GFP_KERNEL);
	return table->entry ? 0 : -ENOMEM;
}

/* Keys collide only if the table is too small for all. The hash then breaks up regular strides. */
static atomic64_t *table_entry(const struct csnap_cache_table *table, u64 key)
{
	return &table->entry[(key + hash_64(key >> table->bits, 32)) & (BIT(table->bits) - 1)];
}

int csnap_cache_create(struct csnap_cache *cache, u64 origin_chunks)
{
	u64 groups = DIV_ROUND_UP(origin_chunks, GROUP_CHUNKS);

	return table_create(&cache->preserved, groups, READ_ONCE(origin_cache_kib)) ?:
	       table_create(&cache->exceptions, origin_chunks, READ_ONCE(snapshot_cache_kib));
}

void csnap_cache_destroy(struct csnap_cache *cache)
{
	kvfree(cache->preserved.entry);
	kvfree(cache->exceptions.entry);
}

static u32 group_bitmap(const struct csnap_cache *cache, u64 group)
{
	u64 entry = atomic64_read(table_entry(&cache->preserved, group));

	return upper_32_bits(entry) == group ? lower_32_bits(entry) : 0;
}

/* The bits of the chunks from @chunk to before @end that lie in @group. */
static u32 group_mask(u64 group, u64 chunk, u64 end)
{
	u64 first = group * GROUP_CHUNKS;

	return BIT_ULL(min(end, first + GROUP_CHUNKS) - first) - BIT_ULL(max(chunk, first) - first);
}

u32 csnap_cache_run(const struct csnap_cache *cache, u64 chunk, u32 count, bool is_preserved)
{
	u64 group, end = chunk + count;

	for (group = chunk / GROUP_CHUNKS; group * GROUP_CHUNKS < end; group++) {
		u32 bitmap = group_bitmap(cache, group);
		u32 others = group_mask(group, chunk, end) & (is_preserved ? ~bitmap : bitmap);

		if (others)
			return group * GROUP_CHUNKS + __ffs(others) - chunk;
	}
	return count;
}

bool csnap_cache_is_preserved(const struct csnap_cache *cache, u64 chunk, u32 count)
{
	return csnap_cache_run(cache, chunk, count, true) == count;
}

void csnap_cache_add_preserved(struct csnap_cache *cache, u64 chunk, u32 count)
{
	u64 group, end = chunk + count;

	for (group = chunk / GROUP_CHUNKS; group * GROUP_CHUNKS < end; group++) {
		u32 bitmap = group_bitmap(cache, group) | group_mask(group, chunk, end);

		atomic64_set(table_entry(&cache->preserved, group), group << 32 | bitmap);
	}
}

u32 csnap_cache_exception(const struct csnap_cache *cache, u64 chunk)
{
	u64 entry = atomic64_read(table_entry(&cache->exceptions, chunk));

	return entry >> STORE_CHUNK_BITS == chunk ? entry & (CSNAP_STORE_CHUNKS_MAX - 1) : 0;
}

void csnap_cache_add_exception(struct csnap_cache *cache, u64 chunk, u32 store_chunk)
{
	u64 entry = chunk << STORE_CHUNK_BITS | store_chunk;

	atomic64_set(table_entry(&cache->exceptions, chunk), entry);
}
