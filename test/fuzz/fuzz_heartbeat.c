/* SPDX-License-Identifier: GPL-2.0-only */
/* The header and the records of a heartbeat region, and a datagram of cmirror-dlmd. */
#include "test/fuzz/fuzz.h"

#include <string.h>

#include "base/buf.h"
#include "base/hash.h"
#include "lib/format/heartbeat.h"

static void mend_checksum(uint8_t *buf, size_t size)
{
	struct buf_wr wr;

	wr_init(&wr, buf, size);
	wr_u32(&wr, cm_crc32c(0, buf + 4, size - 4));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t buf[HB_DATAGRAM_MAX] = { 0 }, again[HB_DATAGRAM_MAX];
	struct hb_datagram datagram;
	struct hb_header header;
	struct hb_record record;

	if (!hb_datagram_decode(data, size, &datagram))
		CM_ASSERT(datagram.payload + datagram.payload_bytes == data + size);
	if (size < 4 || size > sizeof(buf))
		return 0;
	memcpy(buf, data, size);
	mend_checksum(buf, size);
	if (!hb_datagram_decode(buf, size, &datagram))
		CM_ASSERT(hb_datagram_encode(&datagram, again) == size &&
			  !memcmp(buf, again, size));
	mend_checksum(buf, HB_BLOCK_BYTES);
	if (!hb_header_decode(buf, &header))
		CM_ASSERT(header.index < HB_CLUSTER_REGIONS_MAX && !strchr(header.lockspace, '/'));
	if (!hb_record_decode(buf, &record))
		CM_ASSERT(record.state <= HB_LEFT && record.dead_ms >= 14000);
	return 0;
}
