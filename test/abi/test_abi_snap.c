/* SPDX-License-Identifier: GPL-2.0-only */
/* The snapshot store's header and csnapd's messages against reference bytes. */
#include <string.h>

#include "lib/format/snap_wire.h"
#include "test/abi/golden.h"
#include "test/lib/tap.h"

static void expect(const char *name, const uint8_t *buf, size_t len_bytes)
{
	struct golden golden = golden_read(name);

	if (IS_U64(len_bytes, golden.len_bytes, "%s: length", name))
		IS_MEM(buf, golden.bytes, len_bytes, "%s: bytes", name);
	golden_free(&golden);
}

static void test_header(void)
{
	uint8_t buf[SNAP_BLOCK_BYTES];
	struct snap_label label;
	enum snap_cause cause;

	memset(label.store_uuid, 'S', SNAP_UUID_BYTES);
	memset(label.origin_uuid, 'O', SNAP_UUID_BYTES);
	snap_header_encode(buf, &label, 8, SNAP_CAUSE_NONE);
	expect("snap/header.hex", buf, sizeof(buf));
	IS_INT(snap_header_decode(buf, &label, 8, &cause), SNAP_HEADER_LABELED, "it is read back");
}

static void test_announce(void)
{
	struct snap_announce announce = {
		.role = SNAP_SERVER, .health = SNAP_FAILED, .cause = SNAP_CAUSE_TRUNCATED,
		.mark_written = true, .view_nr = 7, .store_chunks = 0x300, .exceptions = 0x10,
		.used_chunks = 0x12, .secrets = { "agent", "server" },
	};
	uint8_t buf[SNAP_ANNOUNCE_BYTES + 8] = { 0 };

	snap_announce_encode(buf, &announce);
	expect("snap/announce.hex", buf, SNAP_ANNOUNCE_BYTES);
	IS_INT(snap_announce_decode(buf, sizeof(buf), &announce), 0, "appended fields");
	IS_INT(snap_announce_decode(buf, 87, &announce), CM_E_WIRE_SHORT, "a short message");
	buf[8] = 5;
	IS_INT(snap_announce_decode(buf, 88, &announce), CM_E_WIRE_FIELD, "an unknown role");
	buf[4] = 2;
	IS_INT(snap_announce_decode(buf, 88, &announce), CM_E_WIRE_VERSION, "another version");
	buf[0] = 0;
	IS_INT(snap_announce_decode(buf, 88, &announce), CM_E_WIRE_MAGIC, "another magic");
}

int main(void)
{
	uint8_t hello[SNAP_HELLO_BYTES], record[CSNAP_RECORD_BYTES];

	test_header();
	test_announce();
	snap_hello_encode(hello, &(struct snap_hello){ 3, "agent" });
	expect("snap/hello.hex", hello, sizeof(hello));
	snap_record_encode(record, &(struct snap_record){ CSNAP_EXTENT, 2, 9, 1ull << 32, 0x103 });
	expect("snap/record.hex", record, sizeof(record));
	return tap_done();
}
