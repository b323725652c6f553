/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/merge_room.h"

#include <sys/param.h>

#include "lib/format/snap_size.h"

#define AMPLE_PERCENT 75U	/* health warns from 80 */

/* The chunks of data among the first @store_chunks, which include the header and the lists. */
static uint64_t data_chunks(uint32_t chunk_sect, uint64_t store_chunks)
{
	uint64_t body = store_chunks ? store_chunks - 1 : 0;

	return body - howmany(body, snap_area_entries(chunk_sect) + 1);
}

/* The two stores can differ in their chunk size, and the origin may have grown between them. */
static uint64_t copy_count(const struct store_chunks *merging, const struct store_chunks *other)
{
	uint64_t count = 0, chunk = 0;
	size_t listed = 0;

	for (size_t i = 0; i < merging->count; i++) {
		uint64_t start_sect = merging->chunk[i] * merging->chunk_sect;
		uint64_t end_sect = MIN(start_sect + merging->chunk_sect, other->origin_sect);

		chunk = MAX(chunk, start_sect / other->chunk_sect);
		for (; start_sect < end_sect && chunk * other->chunk_sect < end_sect; chunk++) {
			while (listed < other->count && other->chunk[listed] < chunk)
				listed++;
			count += listed == other->count || other->chunk[listed] != chunk;
		}
	}
	return count;
}

static uint64_t free_chunks(const struct store_chunks *store)
{
	uint64_t all = data_chunks(store->chunk_sect, store->store_sect / store->chunk_sect);

	return all - MIN(all, data_chunks(store->chunk_sect, store->used_chunks));
}

static uint64_t store_sect_for(const struct store_chunks *store, uint64_t chunks)
{
	return snap_full_store_sect(store->chunk_sect, chunks * store->chunk_sect);
}

static uint64_t size_limit(const struct store_chunks *store, uint64_t sect)
{
	return MAX(store->store_sect,
		   MIN(sect, snap_full_store_sect(store->chunk_sect, store->origin_sect)));
}

/*
 * A later write to the origin enters both stores, so it adds no copy to the merge. It does use up
 * the room for those copies, which therefore come on top of all that the store could hold before.
 */
struct merge_room merge_room_needed(const struct store_chunks *merging,
				    const struct store_chunks *other, enum merge_start start)
{
	uint64_t held = data_chunks(other->chunk_sect, other->used_chunks), sect, ample_sect;
	uint64_t copies = copy_count(merging, other);

	if (start == MERGE_DELAYED_WRITABLE)
		copies += free_chunks(merging) * MAX(merging->chunk_sect / other->chunk_sect, 1);
	if (!copies)
		return (struct merge_room){ other->store_sect, other->store_sect };
	sect = store_sect_for(other, held + copies);
	ample_sect = sect * 100 / AMPLE_PERCENT;
	if (start != MERGE_AT_ONCE)
		sect = store_sect_for(other, held + free_chunks(other) + copies);
	return (struct merge_room){ size_limit(other, sect),
				    size_limit(other, MAX(sect, ample_sect)) };
}
