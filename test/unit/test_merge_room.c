/* SPDX-License-Identifier: GPL-2.0-only */
/* The room that a merge takes in the other snapshots, against a simulated store. */
#include <stdlib.h>

#include "lib/format/snap_size.h"
#include "lib/mirror/merge_room.h"
#include "test/lib/tap.h"

#define ORIGIN_SECT 32768U

struct store {
	struct store_chunks is;
	bool has[ORIGIN_SECT / 8];
	uint64_t list[ORIGIN_SECT / 8];
};

static struct store merging, other;

static uint64_t pick(uint64_t count)
{
	static uint64_t state = 1;

	state = state * 6364136223846793005ULL + 1442695040888963407ULL;
	return (state >> 33) % count;
}

static void store_init(struct store *s, uint32_t chunk_sect, uint64_t origin_sect)
{
	*s = (struct store){ .is = { .chunk_sect = chunk_sect, .origin_sect = origin_sect } };
}

/* As dm-snapshot allocates: in order, and around the chunks that hold its lists. */
static void preserve(struct store *s, uint64_t start_sect, uint64_t len_sect)
{
	for (uint64_t at = start_sect; at < start_sect + len_sect; at += 8) {
		if (at >= s->is.origin_sect || s->has[at / s->is.chunk_sect])
			continue;
		s->has[at / s->is.chunk_sect] = true;
		s->is.used_chunks = s->is.used_chunks ?: 1;
		s->is.used_chunks += 1 + snap_is_area_chunk(s->is.chunk_sect, s->is.used_chunks);
	}
}

static void store_finish(struct store *s, uint64_t free_chunks)
{
	s->is.chunk = s->list;
	for (uint64_t chunk = 0; chunk < CM_ARRAY_COUNT(s->has); chunk++)
		if (s->has[chunk])
			s->list[s->is.count++] = chunk;
	s->is.store_sect = (s->is.used_chunks + free_chunks) * s->is.chunk_sect;
}

static uint64_t used_after_merge(void)
{
	for (uint64_t chunk = 0; chunk < CM_ARRAY_COUNT(merging.has); chunk++)
		if (merging.has[chunk])
			preserve(&other, chunk * merging.is.chunk_sect, merging.is.chunk_sect);
	return other.is.used_chunks * other.is.chunk_sect;
}

static void pair_make(void)
{
	store_init(&merging, 8U << pick(4), ORIGIN_SECT >> pick(2));
	store_init(&other, 8U << pick(4), ORIGIN_SECT >> pick(2));
	for (uint64_t i = 1 + pick(40); i; i--)
		preserve(&merging, 8 * pick(ORIGIN_SECT / 8), 8 * (1 + pick(80)));
	for (uint64_t i = pick(40); i; i--)
		preserve(&other, 8 * pick(ORIGIN_SECT / 8), 8 * (1 + pick(80)));
	store_finish(&merging, 3);
	store_finish(&other, 3 + pick(200));
}

static void test_at_once(void)
{
	bool suffices = true, is_tight = true, is_ample = true;
	unsigned int grown = 0;

	for (int round = 0; round < 500; round++) {
		struct merge_room room;
		uint64_t used, full;

		pair_make();
		room = merge_room_needed(&merging.is, &other.is, MERGE_AT_ONCE);
		full = snap_full_store_sect(other.is.chunk_sect, other.is.origin_sect);
		used = used_after_merge();
		suffices &= room.least_sect >= used;
		if (room.least_sect == other.is.store_sect)
			continue;
		grown++;
		is_tight &= room.least_sect <= used + other.is.chunk_sect;
		is_ample &= room.ample_sect == full || used * 100 < room.ample_sect * 80;
	}
	OK(grown > 100 && suffices, "the least size holds all copies, with any chunk sizes");
	OK(is_tight, "and has at most one chunk to spare");
	OK(is_ample, "the ample size raises no warning");
}

static void test_delayed(void)
{
	bool suffices = true;

	for (int round = 0; round < 500; round++) {
		enum merge_start start = round % 2 ? MERGE_DELAYED : MERGE_DELAYED_WRITABLE;
		struct merge_room room;

		pair_make();
		room = merge_room_needed(&merging.is, &other.is, start);
		for (int i = 0; start == MERGE_DELAYED_WRITABLE && i < 2; i++)
			preserve(&merging, 8 * pick(ORIGIN_SECT / 8), 8);
		/* Writes fill the store up to its former size, in whole chunks of both stores. */
		for (int i = 0; i < 300; i++) {
			uint64_t used_sect = (other.is.used_chunks + 2) * other.is.chunk_sect;
			uint64_t at = 64 * pick(ORIGIN_SECT / 64);

			if (used_sect + 64 > other.is.store_sect)
				break;
			preserve(&merging, at, 64);
			preserve(&other, at, 64);
		}
		suffices &= room.least_sect >= used_after_merge();
	}
	OK(suffices, "a delayed merge overflows no store that would hold the writes before it");
}

static void test_nothing_to_copy(void)
{
	store_init(&merging, 8, ORIGIN_SECT);
	store_init(&other, 8, ORIGIN_SECT);
	preserve(&merging, 0, 800);
	preserve(&other, 0, 1600);
	store_finish(&merging, 1);
	store_finish(&other, 1);
	IS_U64(merge_room_needed(&merging.is, &other.is, MERGE_AT_ONCE).ample_sect,
	       other.is.store_sect, "a snapshot that has all those chunks stays as it is");
}

int main(void)
{
	test_at_once();
	test_delayed();
	test_nothing_to_copy();
	return tap_done();
}
