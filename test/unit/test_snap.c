/* SPDX-License-Identifier: GPL-2.0-only */
/* One snapshot server: damaged and foreign stores, bad clients, limits and memory. */
#include <inttypes.h>
#include <malloc.h>
#include <string.h>

#include "base/buf.h"
#include "lib/snapshot/snap.h"
#include "test/lib/tap.h"

#define CHUNK_SECT	8ull
#define AREA_ENTRIES	256u
#define GIB_CHUNKS	(1ull << 18)

static const struct snap_label label = { "store", "origin" };

static struct fixture {
	struct snap *snap;
	uint8_t header[SNAP_BLOCK_BYTES], first_area[SNAP_BLOCK_BYTES];
	uint64_t generated;	/* exceptions that the store lists, instead of first_area */
	uint32_t writes, marks;
	bool lvm_is_slow;
	struct snap_extent last_copy;
	struct snap_status status;
} f;

static void put_exception(uint8_t *area, size_t index, uint64_t chunk, uint64_t store_chunk)
{
	struct buf_wr wr;

	wr_init(&wr, area + index * SNAP_EXCEPTION_BYTES, SNAP_EXCEPTION_BYTES);
	wr_u64(&wr, chunk);
	wr_u64(&wr, store_chunk);
}

static void read_chunk(uint64_t chunk, uint8_t *buf)
{
	uint64_t first = chunk / (AREA_ENTRIES + 1) * AREA_ENTRIES;

	memcpy(buf, chunk ? f.first_area : f.header, SNAP_BLOCK_BYTES);
	for (uint32_t i = 0; chunk && i < AREA_ENTRIES && first + i < f.generated; i++)
		put_exception(buf, i, first + i, chunk + 1 + i);
}

static void run(void)
{
	struct snap_effect fx;

	while (snap_next_effect(f.snap, &fx)) {
		f.writes += fx.type == SNAP_FX_WRITE || fx.type == SNAP_FX_COPY;
		f.marks += fx.type == SNAP_FX_WRITE_MARK;
		if (fx.type == SNAP_FX_MULTICAST)
			CM_ASSERT(!snap_message(f.snap, 1, fx.buf, fx.len_bytes));
		else if (fx.type == SNAP_FX_LOCK)
			snap_locked(f.snap);
		else if (fx.type == SNAP_FX_READ_MARK)
			snap_mark_read(f.snap, false);
		else if (fx.type == SNAP_FX_WRITE_MARK && !f.lvm_is_slow)
			snap_mark_written(f.snap);
		else if (fx.type == SNAP_FX_READ)
			read_chunk(fx.offset_bytes / SNAP_BLOCK_BYTES, fx.buf);
		else if (fx.type == SNAP_FX_COPY)
			f.last_copy = fx.extents[fx.extent_count - 1];
		if (fx.type >= SNAP_FX_READ && fx.type <= SNAP_FX_COPY)
			snap_io_done(f.snap, fx.io, SNAP_IO_OK);
	}
	snap_status(f.snap, &f.status);
}

static void create_with(uint64_t origin_sect, uint64_t store_chunks, bool has_fencing)
{
	struct snap_config config = {
		.nodeid = 1, .label = label, .chunk_sect = CHUNK_SECT, .origin_sect = origin_sect,
		.store_sect = store_chunks * CHUNK_SECT, .secrets = { "agent", "server" },
		.has_fencing = has_fencing,
	};

	snap_destroy(f.snap);
	memset(&f, 0, sizeof(f));
	snap_header_encode(f.header, &label, CHUNK_SECT, SNAP_CAUSE_NONE);
	CM_ASSERT(!snap_create(&config, &f.snap, NULL));
	snap_view(f.snap, 1, &config.nodeid, 1, true);
}

static void create(uint64_t origin_sect, uint64_t store_chunks)
{
	create_with(origin_sect, store_chunks, true);
}

static void connect_client(void)
{
	uint8_t hello[SNAP_HELLO_BYTES], reply[SNAP_HELLO_BYTES];

	run();
	snap_agent_hello(f.snap, hello);
	CM_ASSERT(snap_client_accept(f.snap, hello, reply) == 0);
}

static int request(enum csnap_record_type type, uint64_t chunk, uint32_t count)
{
	uint8_t buf[CSNAP_RECORD_BYTES];

	snap_record_encode(buf, &(struct snap_record){ .type = type, .chunk = chunk,
						       .count = count });
	return snap_client_input(f.snap, 0, buf, sizeof(buf));
}

static struct snap_record last_answer(void)
{
	struct snap_record answer = { 0 };
	uint8_t buf[CSNAP_RECORD_BYTES];

	run();
	while (snap_client_output(f.snap, 0, buf, sizeof(buf)))
		CM_ASSERT(!snap_record_decode(buf, &answer));
	return answer;
}

static void expect_invalid(const char *what, const char *cause, bool is_ours)
{
	connect_client();
	IS_STR(snap_cause_name(f.status.cause), cause, "%s: cause", what);
	IS_INT(last_answer().type, CSNAP_INVALID, "%s: the origin is released", what);
	OK(f.writes == is_ours && f.marks == !is_ours, "%s: only the %s is written", what,
	   is_ours ? "header" : "LVM metadata");
}

static void test_bad_headers(void)
{
	static const struct {
		uint32_t offset;
		const char *cause;
	} flips[] = {
		{ 0, "bad-magic" }, { 8, "bad-version" }, { 12, "bad-chunk-size" },
		{ 512, "bad-label" }, { 530, "bad-label" }, { 4, "header-flag" },
	};

	for (size_t i = 0; i < sizeof(flips) / sizeof(*flips); i++) {
		create(8000, 300);
		f.header[flips[i].offset] ^= 1;
		expect_invalid("flipped bit", flips[i].cause, flips[i].offset == 4);
	}
	create(8000, 300);
	memset(f.header, 0, 512);
	expect_invalid("first sector wiped", "bad-magic", false);

	create(8000, 300);
	snap_header_encode(f.header, &(struct snap_label){ "store", "other" }, CHUNK_SECT, 0);
	expect_invalid("another origin", "foreign", false);

	create(8000, 300);
	snap_header_encode(f.header, &label, CHUNK_SECT, SNAP_CAUSE_FULL);
	expect_invalid("invalidated earlier", "full", true);
}

static void test_bad_exceptions(void)
{
	static const struct {
		const char *what;
		uint64_t chunk, store_chunk;
		const char *cause;
	} rows[] = {
		{ "beyond the origin", 1000, 3, "bad-exception" },
		{ "beyond the store", 6, 300, "bad-exception" },
		{ "in a metadata area", 6, 258, "bad-exception" },
		{ "origin chunk twice", 5, 3, "duplicate" },
		{ "store chunk twice", 6, 2, "duplicate" },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		create(8000, 300);
		put_exception(f.first_area, 0, 5, 2);
		put_exception(f.first_area, 1, rows[i].chunk, rows[i].store_chunk);
		expect_invalid(rows[i].what, rows[i].cause, true);
	}
	create(8000, 258);
	f.generated = AREA_ENTRIES;
	expect_invalid("list without an end", "truncated", true);
}

static void test_allocation(void)
{
	create(8003, 300);
	put_exception(f.first_area, 0, 5, 9);
	put_exception(f.first_area, 1, 6, 2);
	connect_client();
	request(CSNAP_ALLOCATE, 1000, 1);
	IS_U64(last_answer().store_chunk, 10, "allocation continues after the highest chunk");
	IS_U64(f.last_copy.len_sect, 3, "a partial last chunk is copied up to the origin's end");

	for (uint64_t i = 0; i < 16; i++)
		request(CSNAP_PRESERVE, 100 + 7 * i, 1);
	f.writes = 0;
	run();
	IS_U64(f.writes, 2, "16 requests share one copy and one commit");

	create(CSNAP_ORIGIN_CHUNKS_MAX * CHUNK_SECT, 3);
	connect_client();
	request(CSNAP_ALLOCATE, CSNAP_ORIGIN_CHUNKS_MAX - 1, 1);
	IS_U64(last_answer().store_chunk, 2, "the largest origin's end fits the smallest store");
	request(CSNAP_PRESERVE, 0, 1);
	IS_INT(last_answer().type, CSNAP_INVALID, "one more chunk invalidates it");

	create(20000 * CHUNK_SECT, 20000);
	connect_client();
	for (uint64_t i = 0; i < CSNAP_WINDOW; i++)
		request(CSNAP_ALLOCATE, i * CSNAP_RANGE_MAX, CSNAP_RANGE_MAX);
	IS_INT(request(CSNAP_LOOKUP, 0, 1), CM_E_WIRE_LEN, "a request beyond the window");
	IS_U64(last_answer().store_chunk, 2 + 63 * 257, "a full window passes the backlog");
	IS_U64(f.last_copy.origin_sect, CHUNK_SECT * 63 * 256, "and is copied in order");
}

static void test_no_quorum(void)
{
	const uint32_t self = 1;

	create(8000, 300);
	connect_client();
	snap_view(f.snap, 2, &self, 1, false);
	CM_ASSERT(!request(CSNAP_LOOKUP, 9, 1));
	IS_INT(last_answer().type, 0, "no quorum: a read is not confirmed");
	CM_ASSERT(!request(CSNAP_PRESERVE, 1, 1));
	IS_INT(last_answer().type, CSNAP_PRESERVED, "no quorum: a write to the origin continues");
	CM_ASSERT(!request(CSNAP_ALLOCATE, 2, 1));
	IS_U64(last_answer().store_chunk, 3, "no quorum: so does one to the snapshot");
	snap_view(f.snap, 2, &self, 1, true);
	IS_INT(last_answer().type, CSNAP_EXTENT, "the read is confirmed when quorum returns");

	create_with(8000, 300, false);
	connect_client();
	snap_view(f.snap, 2, &self, 1, false);
	CM_ASSERT(!request(CSNAP_PRESERVE, 1, 1));
	IS_INT(last_answer().type, 0, "no quorum and no fencing: a write waits");
}

static void test_bad_clients(void)
{
	uint8_t hello[SNAP_HELLO_BYTES], reply[SNAP_HELLO_BYTES];

	create(8000, 300);
	snap_hello_encode(hello, &(struct snap_hello){ .nodeid = 1 });
	IS_INT(snap_client_accept(f.snap, hello, reply), -EACCES, "a member with no secret yet");
	connect_client();
	IS_INT(snap_client_accept(f.snap, hello, reply), -EACCES, "a wrong secret");
	snap_hello_encode(hello, &(struct snap_hello){ 2, "agent" });
	IS_INT(snap_client_accept(f.snap, hello, reply), -EACCES, "a node that is no member");
	snap_agent_hello(f.snap, hello);
	IS_INT(snap_agent_check(f.snap, hello), -EACCES, "an echo is not the server");

	IS_INT(request(CSNAP_PRESERVE, 999, 2), CM_E_WIRE_FIELD, "a range beyond the origin");
	IS_INT(request(CSNAP_PRESERVE, UINT64_MAX, 2), CM_E_WIRE_FIELD, "a range that wraps");
	IS_INT(request(CSNAP_PRESERVE, 0, 0), CM_E_WIRE_FIELD, "an empty range");
	IS_INT(request(CSNAP_PRESERVE, 0, 257), CM_E_WIRE_FIELD, "a range that is too long");
	IS_INT(request(CSNAP_INVALID, 0, 0), CM_E_WIRE_TYPE, "an answer as a request");
	run();
	OK(f.status.health == SNAP_VALID && !f.status.exceptions, "none changed the store");
}

/* This node is the second in the membership, so it serves only if the other cannot. */
static enum snap_role role_beside(uint64_t store_chunks, bool store_unreadable)
{
	uint8_t buf[SNAP_ANNOUNCE_BYTES];

	create(8000, 300);
	f.generated = 100;
	snap_view(f.snap, 2, (uint32_t[]){ 2, 1 }, 2, true);
	snap_announce_encode(buf, &(struct snap_announce){
		.role = SNAP_STANDBY, .view_nr = 2, .exceptions = 100, .used_chunks = 102,
		.store_chunks = store_chunks, .store_unreadable = store_unreadable });
	CM_ASSERT(!snap_message(f.snap, 2, buf, sizeof(buf)));
	run();
	return f.status.role;
}

static void test_election(void)
{
	IS_INT(role_beside(200, false), SNAP_STANDBY, "the first member serves");
	IS_U64(f.status.store_chunks, 200, "the smallest size applies");
	IS_INT(role_beside(300, true), SNAP_SERVER, "unless it cannot read the store");
	IS_INT(role_beside(50, false), SNAP_SERVER, "or has missed an extension");
	IS_U64(f.status.store_chunks, 300, "which does not make the store full");
}

/* Node 2 may have read the metadata before the mark. The simulator does not reach this case. */
static void test_join_and_partition_during_mark(void)
{
	create(8000, 300);
	f.header[0] = 0;
	f.lvm_is_slow = true;
	run();
	snap_view(f.snap, 2, (uint32_t[]){ 1, 2 }, 2, true);
	snap_view(f.snap, 3, (uint32_t[]){ 1 }, 1, true);
	snap_mark_written(f.snap);
	run();
	OK(f.marks == 2 && f.status.health == SNAP_FAILED, "a new membership repeats the mark");
	snap_mark_written(f.snap);
	run();
	IS_INT(f.status.health, SNAP_INVALID, "and only then releases the writes");
}

static void test_limits(void)
{
	struct cm_errmsg err;

	IS_INT(snap_geometry_check(8, 1ull << 37, 1ull << 33, &err), 0, "the largest geometry");
	IS_INT(snap_geometry_check(8, (1ull << 37) + 1, 24, &err), -EINVAL, "a larger origin");
	OK(strstr(err.text, "the origin is limited to 64 TiB"), "%s", err.text);
	IS_INT(snap_geometry_check(8, 8, (1ull << 33) + 8, &err), -EINVAL, "a larger store");
	OK(strstr(err.text, "a snapshot is limited to 4 TiB"), "%s", err.text);
	IS_INT(snap_geometry_check(8, 8, 23, &err), -EINVAL, "a store of two chunks");
	IS_INT(snap_geometry_check(24, 800, 800, &err), -EINVAL, "12 KiB chunks");
	create(8000, 300);
	IS_INT(snap_resize(f.snap, 299 * CHUNK_SECT, &err), -EINVAL, "shrinking");
}

static uint64_t heap_bytes(void)
{
	struct mallinfo2 info = mallinfo2();

	return info.uordblks + info.hblkhd;
}

static void test_memory(uint64_t store_gib)
{
	uint64_t before, created;

	snap_destroy(f.snap);
	f.snap = NULL;
	before = heap_bytes();
	create(store_gib * GIB_CHUNKS * CHUNK_SECT, store_gib * GIB_CHUNKS);
	created = heap_bytes();
	f.generated = store_gib * GIB_CHUNKS * 99 / 100;
	run();
	IS_U64(heap_bytes(), created, "taking over allocates nothing");
	IS_U64(f.status.exceptions, f.generated, "a %" PRIu64 " GiB store is loaded", store_gib);
	OK(created - before <= f.status.memory_bytes + 32768, "status reports all memory");
	OK(f.status.memory_bytes <= 11 * f.generated + (1u << 19),
	   "%" PRIu64 " bytes for %" PRIu64 " exceptions", created - before, f.generated);
}

int main(void)
{
	test_bad_headers();
	test_bad_exceptions();
	test_allocation();
	test_no_quorum();
	test_bad_clients();
	test_election();
	test_join_and_partition_during_mark();
	test_limits();
	test_memory(1);
	test_memory(10);
	snap_destroy(f.snap);
	return tap_done();
}
