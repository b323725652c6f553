/* SPDX-License-Identifier: GPL-2.0-only */
/* csnapd's messages: whatever decodes is encoded to the same fields again. */
#include "test/fuzz/fuzz.h"

#include <string.h>

#include "lib/format/snap_wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t again[SNAP_ANNOUNCE_BYTES];
	struct snap_announce announce;
	struct snap_record record;
	struct snap_hello hello;

	if (!snap_announce_decode(data, size, &announce)) {
		snap_announce_encode(again, &announce);
		CM_ASSERT(!memcmp(again + 8, data + 8, 12) && !memcmp(again + 24, data + 24, 64));
		CM_ASSERT(announce.role <= SNAP_LEAVING && *snap_cause_name(announce.cause));
	}
	if (size == SNAP_HELLO_BYTES && !snap_hello_decode(data, &hello)) {
		snap_hello_encode(again, &hello);
		CM_ASSERT(hello.nodeid && !memcmp(again + 16, data + 16, SNAP_SECRET_BYTES));
	}
	if (size == CSNAP_RECORD_BYTES && !snap_record_decode(data, &record)) {
		snap_record_encode(again, &record);
		CM_ASSERT(record.count <= CSNAP_RANGE_MAX && !memcmp(again, data, size));
	}
	return 0;
}
