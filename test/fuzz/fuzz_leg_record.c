/* SPDX-License-Identifier: GPL-2.0-only */
/* A leg record of a log copy or witness file: as it is, then with the right uuid and checksum. */
#include "test/fuzz/fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "lib/format/legs.h"

#define UUID "LVM-fuzz"

static void decode(const uint8_t *sector)
{
	static const struct leg_set set = { .count = 3, .images = 3, .logs = 7, .id = { 2, 1, 9 } };
	uint8_t again[DISK_PAGE_BYTES];
	struct leg_record record;
	struct leg_states states;
	uint32_t known;

	if (leg_record_decode(sector, UUID, &record))
		return;
	leg_record_encode(&record, UUID, again);
	CM_ASSERT(!memcmp(again, sector, LEG_RECORD_BYTES));
	known = leg_record_map(&record, &set, &states);
	CM_ASSERT(!(known & ~leg_set_all(&set)) && !(legs_written(&states) & ~known));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct buf_rd rd;
	struct buf_wr wr;
	uint8_t *sector;

	rd_init(&rd, data, size);
	sector = fuzz_take(&rd, LEG_RECORD_BYTES);
	decode(sector);
	wr_init(&wr, sector + 8, 8);
	wr_u64(&wr, disk_uuid_hash(UUID));
	wr_init(&wr, sector + LEG_RECORD_BYTES - 4, 4);
	wr_u32(&wr, cm_crc32c(0, sector, LEG_RECORD_BYTES - 4));
	decode(sector);
	free(sector);
	return 0;
}
