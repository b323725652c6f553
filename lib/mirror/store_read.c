/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/store_read.h"

#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/device/pvdev.h"
#include "lib/format/snap_store.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/sub_read.h"

#define BLOCK_ENTRIES (SNAP_BLOCK_BYTES / SNAP_EXCEPTION_BYTES)

static bool is_readable(const struct mir_sub *sub)
{
	struct cm_errmsg ignored;
	struct mir_dev dev;

	for_each_sub_area(area, sub)
		if (pvdev_find(area->pv_device, area->pv_uuid, &dev, &ignored))
			return false;
	return true;
}

const struct mir_sub *store_source(const struct mir_snapshot *snapshot)
{
	const struct mir *mirror = snapshot->mirror;
	struct leg_view view;

	if (!mirror)
		return is_readable(&snapshot->store) ? &snapshot->store : NULL;
	leg_view_read(mirror, &view);
	for_each_leg(nr, view.states.gen ? view.states.current & mir_real_legs(mirror) : 1)
		if (is_readable(&mirror->leg[nr]))
			return &mirror->leg[nr];
	return NULL;
}

bool store_is_invalid(const struct mir_snapshot *snapshot)
{
	_Alignas(SNAP_BLOCK_BYTES) uint8_t block[SNAP_BLOCK_BYTES];
	const struct mir_sub *source = store_source(snapshot);

	return source && !sub_read(source, 0, block, sizeof(block)) &&
	       !memcmp(block, "SnAp\0\0\0", 8);
}

int64_t store_list_read(struct store_list *list, uint64_t first)
{
	_Alignas(SNAP_BLOCK_BYTES) uint64_t block[BLOCK_ENTRIES][2];
	uint32_t chunk_sect = list->chunk_sect;

	if (!chunk_sect || chunk_sect * 512ULL % sizeof(block))
		return -1;
	if (list->read(list->ctx, 0, (uint8_t *)block))
		return -EIO;
	if (memcmp(block, "SnAp\1\0\0", 8) != 0)	/* the magic and the flag "valid" */
		return block[0][0] ? -1 : 0;		/* 0: it was never active */
	list->has_begun = ((uint8_t *)block)[STORE_BEGUN_OFFSET];
	for (uint64_t count = first - first % BLOCK_ENTRIES;; count++) {
		uint64_t at = snap_area_chunk(chunk_sect, count) * chunk_sect * 512 +
			      count % snap_area_entries(chunk_sect) * SNAP_EXCEPTION_BYTES;

		if (at >= list->size_bytes)
			return (int64_t)count;
		if (!(count % BLOCK_ENTRIES) && list->read(list->ctx, at, (uint8_t *)block))
			return -EIO;
		if (!block[count % BLOCK_ENTRIES][1])
			return (int64_t)count;
		if (list->each && count >= first &&
		    !list->each(list->ctx, le64toh(block[count % BLOCK_ENTRIES][0]),
				le64toh(block[count % BLOCK_ENTRIES][1])))
			return -ENOMEM;
	}
}

struct source_reader {
	const struct mir_sub *source;
	struct store_chunks *chunks;
};

static int source_read(void *ctx, uint64_t off, uint8_t *block)
{
	const struct source_reader *reader = ctx;

	return sub_read(reader->source, off, block, SNAP_BLOCK_BYTES);
}

static bool chunk_add(void *ctx, uint64_t origin_chunk, uint64_t store_chunk)
{
	struct store_chunks *chunks = ((struct source_reader *)ctx)->chunks;

	if (!(chunks->count & (chunks->count + 1))) {
		size_t room = 2 * chunks->count + 1;
		uint64_t *grown = reallocarray(chunks->chunk, room, sizeof(*grown));

		if (!grown)
			return false;
		chunks->chunk = grown;
	}
	chunks->chunk[chunks->count++] = origin_chunk;
	chunks->used_chunks = MAX(chunks->used_chunks, store_chunk + 1);
	return true;
}

/* As store_exceptions(), and enters them in @chunks unless that is NULL. Also -ENOMEM. */
static int64_t exceptions_read(const struct mir_sub *source, uint32_t chunk_sect, bool *has_begun,
			       struct store_chunks *chunks)
{
	struct store_list list = {
		.chunk_sect = chunk_sect, .size_bytes = source ? source->len_sect * 512 : 0,
		.read = source_read, .each = chunks ? chunk_add : NULL,
		.ctx = &(struct source_reader){ source, chunks },
	};
	int64_t count = source ? store_list_read(&list, 0) : -1;

	*has_begun = list.has_begun;
	return count;
}

int64_t store_exceptions(const struct mir_sub *source, uint32_t chunk_sect, bool *has_begun)
{
	return exceptions_read(source, chunk_sect, has_begun, NULL);
}

static int ascending(const void *one, const void *other)
{
	const uint64_t *a = one, *b = other;

	return (*a > *b) - (*a < *b);
}

int store_chunks_read(const struct mir_snapshot *snapshot, struct store_chunks *chunks)
{
	struct store_chunks found = {
		.chunk_sect = snapshot->chunk_sect, .origin_sect = snapshot->len_sect,
		.store_sect = snapshot->store.len_sect,
	};
	const struct mir_sub *source = store_source(snapshot);
	bool has_begun;
	int64_t count;

	if (snapshot->is_marked_invalid || !source)
		return snapshot->is_marked_invalid ? -ENODATA : -ENODEV;
	count = exceptions_read(source, snapshot->chunk_sect, &has_begun, &found);
	if (count < 0) {
		free(found.chunk);
		return count == -1 ? -ENODATA : (int)count;
	}
	if (count)
		qsort(found.chunk, found.count, sizeof(*found.chunk), ascending);
	*chunks = found;
	return 0;
}

uint64_t store_used_bytes(const struct mir *mir)
{
	uint32_t chunk_sect = mir->chunk_sect;
	int64_t count = 0;
	uint64_t chunks;
	bool has_begun;

	if (!mir->is_store || !snap_area_entries(mir->chunk_sect))
		return UINT64_MAX;
	/* One leg's list may be the damage. */
	for (uint32_t nr = 0; nr < mir->leg_count; nr++) {
		int64_t listed = store_exceptions(&mir->leg[nr], chunk_sect, &has_begun);

		count = MAX(count, listed);
	}
	if (!count)
		return SNAP_BLOCK_BYTES;
	chunks = snap_area_chunk(chunk_sect, (uint64_t)count) + 1 +
		 (uint64_t)count % snap_area_entries(chunk_sect);
	return MIN(chunks * chunk_sect, mir->len_sect) * 512;
}

static void overlap_zero(uint8_t *buf, uint64_t off, size_t len_bytes, uint64_t from, uint64_t to)
{
	from = MAX(from, off);
	to = MIN(to, off + len_bytes);
	if (from < to)
		memset(buf + (from - off), 0, to - from);
}

void store_mask_unused(const struct mir *mir, uint64_t used_bytes, uint64_t off, uint8_t *buf,
		       size_t len_bytes)
{
	overlap_zero(buf, off, len_bytes, used_bytes, UINT64_MAX);
	overlap_zero(buf, off, len_bytes, SNAP_BLOCK_BYTES, mir->chunk_sect * 512ULL);
}
