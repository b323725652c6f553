/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * A snapshot server with any store and any client. The input is 16 bytes of header, 80 of label,
 * four requests, and the metadata areas. It must end up serving or invalid, and stay in bounds.
 */
#include "test/fuzz/fuzz.h"

#include <string.h>

#include "lib/snapshot/snap.h"

static const struct snap_config config = {
	.nodeid = 1, .chunk_sect = 8, .origin_sect = 8003, .store_sect = 4800,
};

static void carry_out_io(const struct snap_effect *fx, const uint8_t *header, struct buf_rd *areas)
{
	size_t left = rd_left(areas);

	CM_ASSERT(fx->offset_bytes + fx->len_bytes <= config.store_sect * 512);
	for (uint32_t i = 0; i < fx->extent_count; i++) {
		const struct snap_extent *extent = &fx->extents[i];

		CM_ASSERT(extent->origin_sect + extent->len_sect <= config.origin_sect);
		CM_ASSERT(extent->store_sect + extent->len_sect <= config.store_sect);
	}
	if (fx->type != SNAP_FX_READ)
		return;
	memset(fx->buf, 0, fx->len_bytes);
	if (fx->offset_bytes)
		rd_bytes(areas, fx->buf, left < fx->len_bytes ? left : fx->len_bytes);
	else
		memcpy(fx->buf, header, SNAP_BLOCK_BYTES);
}

static void run(struct snap *snap, const uint8_t *header, struct buf_rd *areas)
{
	struct snap_effect fx;

	while (snap_next_effect(snap, &fx)) {
		if (fx.type == SNAP_FX_MULTICAST) {
			CM_ASSERT(!snap_message(snap, config.nodeid, fx.buf, fx.len_bytes));
		} else if (fx.type == SNAP_FX_LOCK) {
			snap_locked(snap);
		} else if (fx.type == SNAP_FX_READ_MARK) {
			snap_mark_read(snap, false);
		} else if (fx.type == SNAP_FX_WRITE_MARK) {
			snap_mark_written(snap);
		} else if (fx.type != SNAP_FX_SERVER) {
			carry_out_io(&fx, header, areas);
			snap_io_done(snap, fx.io, SNAP_IO_OK);
		}
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t header[SNAP_BLOCK_BYTES] = { 0 }, requests[4 * CSNAP_RECORD_BYTES];
	uint8_t hello[SNAP_HELLO_BYTES], reply[SNAP_HELLO_BYTES], out[CSNAP_RECORD_BYTES];
	struct snap_record answer = { 0 };
	struct snap *snap;
	struct buf_rd rd;

	rd_init(&rd, data, size);
	rd_bytes(&rd, header, 16);
	rd_bytes(&rd, header + 512, 80);
	rd_bytes(&rd, requests, sizeof(requests));

	CM_ASSERT(!snap_create(&config, &snap, NULL));
	snap_view(snap, 1, &config.nodeid, 1, true);
	run(snap, header, &rd);
	snap_agent_hello(snap, hello);
	CM_ASSERT(snap_client_accept(snap, hello, reply) == 0);
	if (!snap_client_input(snap, 0, requests, sizeof(requests))) {
		run(snap, header, &rd);
		while (snap_client_output(snap, 0, out, sizeof(out)))
			CM_ASSERT(!snap_record_decode(out, &answer));
		CM_ASSERT(answer.type && answer.type != CSNAP_USAGE);
	}
	snap_destroy(snap);
	return 0;
}
