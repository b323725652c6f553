/* SPDX-License-Identifier: GPL-2.0-only */
/* The store: sectors with a volatile cache, and a reader that shares no code with the server. */
#include "test/snapsim/snapsim.h"

#include <string.h>

#include "base/le.h"

#define SECTORS ((CHUNKS_MAX + 16) * 16)

static uint8_t visible[SECTORS][512], durable[SECTORS][512];
static bool is_dirty[SECTORS], is_on_one_leg[SECTORS];
static uint32_t dirty[SECTORS], dirty_count;

static void drain_cache(bool loses_some)
{
	while (dirty_count) {
		uint32_t sector = dirty[--dirty_count];

		is_dirty[sector] = false;
		if (is_on_one_leg[sector])
			continue;
		if (loses_some && random_below(2))
			memcpy(visible[sector], durable[sector], 512);
		else
			memcpy(durable[sector], visible[sector], 512);
	}
}

void disk_flush(void)
{
	drain_cache(false);
}

void disk_power_cut(void)
{
	drain_cache(true);
}

/* A flush does not complete such a write. The durable copy stands for the leg that lacks it. */
void disk_misses_leg(uint64_t offset_bytes, size_t len_bytes)
{
	if (world.seed % 2)
		memset(&is_on_one_leg[offset_bytes / 512], true, len_bytes / 512);
}

void disk_reset(void)
{
	size_t len_bytes = (size_t)(world.origin_chunks + 16) * world.chunk_sect * 512;

	disk_flush();
	memset(is_on_one_leg, false, sizeof(is_on_one_leg));
	memset(visible, 0x5a, len_bytes);
	memset(visible, 0, 4096);
	memcpy(durable, visible, len_bytes);
}

void disk_read(uint64_t offset_bytes, void *buf, size_t len_bytes)
{
	memcpy(buf, (uint8_t *)visible + offset_bytes, len_bytes);
}

void disk_write(uint64_t offset_bytes, const void *buf, size_t len_bytes, bool is_durable)
{
	memcpy((uint8_t *)visible + offset_bytes, buf, len_bytes);
	if (is_durable) {
		memcpy((uint8_t *)durable + offset_bytes, buf, len_bytes);
		return;
	}
	for (uint64_t s = offset_bytes / 512; s * 512 < offset_bytes + len_bytes; s++) {
		if (!is_dirty[s])
			dirty[dirty_count++] = s;
		is_dirty[s] = true;
	}
}

bool disk_is_invalid(void)
{
	return memcmp(durable, "SnAp\0\0\0\0", 8) == 0;
}

static const void *durable_chunk(uint64_t chunk)
{
	CHECK(chunk < world.store_chunks, "the list of exceptions stays within the store");
	return (uint8_t *)durable + chunk * world.chunk_sect * 512;
}

static void apply_exceptions(uint64_t *data)
{
	uint64_t per_area = world.chunk_sect * 32ull, previous = 0;
	bool is_listed[CHUNKS_MAX] = { false };

	for (uint64_t area = 1;; area += per_area + 1) {
		const struct le64 *entry = durable_chunk(area);

		for (uint64_t i = 0; i < per_area; i++, entry += 2) {
			uint64_t chunk = le64_get(entry), place = le64_get(entry + 1);

			if (!place)
				return;
			CHECK(chunk < world.origin_chunks && !is_listed[chunk] && place > previous,
			      "exceptions are unique, and in the order of allocation");
			is_listed[chunk] = true;
			previous = place;
			memcpy(&data[chunk], durable_chunk(place), sizeof(*data));
		}
	}
}

void disk_check(void)
{
	size_t len_bytes = world.origin_chunks * sizeof(uint64_t);
	uint64_t data[CHUNKS_MAX];

	if (world.is_marked || disk_is_invalid()) {
		CHECK(world.may_invalidate, "only a full or failed store is invalidated");
		return;
	}
	memcpy(data, world.origin, len_bytes);
	if (memcmp(durable, "SnAp", 4) == 0)
		apply_exceptions(data);
	CHECK(memcmp(data, world.snapshot, len_bytes) == 0, "the snapshot survives a power cut");
}
