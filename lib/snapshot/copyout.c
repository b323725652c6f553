/* SPDX-License-Identifier: GPL-2.0-only */
/* Allocating store chunks, and copying the origin's data into them in batches. */
#include "lib/snapshot/snap_int.h"

static uint64_t next_free_chunk(const struct snap *snap)
{
	uint64_t last = (snap->allocated - 1) % SNAP_BACKLOG_MAX;

	if (snap->allocated == snap->committed)
		return snap->used_chunks;
	return snap_next_data_chunk(snap, snap->backlog[last].store_chunk);
}

uint64_t snap_allocate(struct snap *snap, uint64_t chunk, bool *is_full)
{
	uint64_t store_chunk = exception_find(&snap->table, chunk);
	uint32_t chunk_sect = snap->config.chunk_sect;

	if (store_chunk || snap->allocated - snap->committed == SNAP_BACKLOG_SECT / chunk_sect)
		return store_chunk;

	store_chunk = next_free_chunk(snap);
	if (!snap_has_room(snap, store_chunk)) {
		*is_full = true;
		return 0;
	}
	exception_insert(&snap->table, chunk, store_chunk);
	snap->backlog[snap->allocated++ % SNAP_BACKLOG_MAX] =
		(struct snap_exception){ chunk, store_chunk };
	return store_chunk;
}

uint64_t snap_copied(const struct snap *snap)
{
	uint64_t copied = snap->issued;

	for (uint32_t i = 0; i < SNAP_COPIES_MAX; i++)
		if (snap->copy[i].is_busy && snap->copy[i].first < copied)
			copied = snap->copy[i].first;
	return copied;
}

static struct snap_extent extent_of(const struct snap *snap, uint64_t index)
{
	const struct snap_exception *exception = &snap->backlog[index % SNAP_BACKLOG_MAX];
	uint32_t chunk_sect = snap->config.chunk_sect;
	uint64_t left_sect = snap->config.origin_sect - exception->chunk * chunk_sect;

	return (struct snap_extent){
		.origin_sect = exception->chunk * chunk_sect,
		.store_sect = exception->store_chunk * chunk_sect,
		.len_sect = left_sect < chunk_sect ? (uint32_t)left_sect : chunk_sect,
	};
}

static bool is_followed_by(const struct snap_extent *extent, const struct snap_extent *next)
{
	return extent->origin_sect + extent->len_sect == next->origin_sect &&
	       extent->store_sect + extent->len_sect == next->store_sect;
}

/* Returns the number of extents. */
static uint32_t fill_batch(struct snap *snap, struct snap_copy *copy)
{
	uint64_t end = snap->issued + SNAP_COPY_SECT_MAX / snap->config.chunk_sect;
	uint32_t count = 0;

	copy->is_busy = true;
	copy->first = snap->issued;
	while (snap->issued < end && snap->issued < snap->allocated &&
	       count < SNAP_COPY_EXTENTS_MAX) {
		struct snap_extent next = extent_of(snap, snap->issued++);

		if (count && is_followed_by(&copy->extent[count - 1], &next))
			copy->extent[count - 1].len_sect += next.len_sect;
		else
			copy->extent[count++] = next;
	}
	return count;
}

bool snap_copy_next(struct snap *snap, struct snap_effect *effect)
{
	if (!snap_is_serving(snap) || snap->issued == snap->allocated)
		return false;
	for (uint32_t i = 0; i < SNAP_COPIES_MAX; i++) {
		if (snap->copy[i].is_busy)
			continue;
		effect->type = SNAP_FX_COPY;
		effect->io = i;
		effect->extents = snap->copy[i].extent;
		effect->extent_count = fill_batch(snap, &snap->copy[i]);
		snap->copies++;
		return true;
	}
	return false;
}

void snap_copy_done(struct snap *snap, uint32_t io, enum snap_io_result result)
{
	CM_ASSERT(io < SNAP_COPIES_MAX && snap->copy[io].is_busy);
	snap->copy[io].is_busy = false;
	if (result != SNAP_IO_OK)
		snap_outage_begin(snap, result);
}
