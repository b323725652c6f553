// SPDX-License-Identifier: GPL-2.0-only
/* The origin and snapshot targets against a scripted server. A chunk is one block. */
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/loop.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/format/snap_wire.h"
#include "test/kmod/snapshot_fixture.h"

#define OLD	0x11
#define NEW	0x22
#define STORED	0x33

static _Alignas(BLOCK_BYTES) uint8_t data[4 * BLOCK_BYTES];
static struct transfer io;
static struct ksnap *agent;
static int server, origin, snapshot;

static void write_start(int fd, uint64_t block, uint32_t count)
{
	memset(data, NEW, sizeof(data));
	transfer_start(&io, fd, true, block * BLOCK_BYTES, data, count * BLOCK_BYTES);
}

static void read_start(uint64_t block, uint32_t count)
{
	memset(data, 0, sizeof(data));
	transfer_start(&io, snapshot, false, block * BLOCK_BYTES, data, count * BLOCK_BYTES);
}

#define WAITS(name)	IS_INT(transfer_wait(&io, SHORT_MS), TRANSFER_PENDING, name)
#define SUCCEEDS(name)	IS_INT(transfer_wait(&io, LONG_MS), TRANSFER_DONE, name)
#define FAILS(name)	IS_INT(transfer_wait(&io, LONG_MS), TRANSFER_FAILED, name)

static struct snap_record receive(int fd)
{
	uint8_t buf[CSNAP_RECORD_BYTES];
	struct snap_record record;

	if (!is_readable(fd, LONG_MS) || recv(fd, buf, sizeof(buf), MSG_WAITALL) != sizeof(buf) ||
	    snap_record_decode(buf, &record))
		kt_die("server", "no valid request");
	return record;
}

static struct snap_record expect(enum csnap_record_type type, uint64_t chunk, uint32_t count)
{
	struct snap_record got = receive(server);

	OK(got.type == type && got.chunk == chunk && got.count == count,
	   "request of type %d for %u chunks at %llu", type, count, (unsigned long long)chunk);
	return got;
}

/* In two parts, because TCP may split a record anywhere. */
static void answer(int fd, struct snap_record record)
{
	uint8_t buf[CSNAP_RECORD_BYTES];

	snap_record_encode(buf, &record);
	if (send(fd, buf, 7, MSG_NOSIGNAL) < 0 || send(fd, buf + 7, 25, MSG_NOSIGNAL) < 0)
		kt_die("server", "the kernel has disconnected");
}

static void preserved(int fd, struct snap_record request)
{
	request.type = CSNAP_PRESERVED;
	answer(fd, request);
}

static void extent(uint64_t tag, uint64_t chunk, uint32_t count, uint64_t store_chunk)
{
	answer(server, (struct snap_record){ CSNAP_EXTENT, count, tag, chunk, store_chunk });
}

static void reconnect(void)
{
	int old = server;

	server = agent_connect(agent);
	close(old);
}

static void bad_tables(void)
{
	static const char *const origins[] = {
		"", REAL, REAL " 1", REAL " x", REAL " 1 b 8 c 8", REAL " 2147483648",
		REAL " 1 b 4", REAL " 1 b 24", REAL " 1 b 2048", REAL " 1 b x", REAL " 2 b 8 b 8",
		REAL " 1 a 16", "/dev/none 0", REAL " 1 a 8:", REAL " 1 a 8:0", REAL " 1 a 8:x",
		REAL " 1 b 8:999999999",
	}, *const snapshots[] = {
		REAL " " COW " P 8", REAL " " COW " N 8 a", REAL " " REAL " P 8 a",
		REAL " /dev/none P 8 a", REAL " " COW " P 8:8 a",
	};
	char line[256];

	for (size_t i = 0; i < sizeof(origins) / sizeof(*origins); i++)
		OK(!device_try(ORIGIN, ORIGIN_SECT, "csnap-origin", origins[i]), "%s", origins[i]);
	for (size_t i = 0; i < sizeof(snapshots) / sizeof(*snapshots); i++)
		OK(!device_try(SNAPSHOT, ORIGIN_SECT, "csnap", snapshots[i]), "%s", snapshots[i]);
	OK(!device_try(ORIGIN, 8, "csnap-origin", REAL " 1 a 8"), "another origin size");
	snprintf(line, sizeof(line), REAL " 1 %0128d 8", 0);
	OK(!device_try(ORIGIN, ORIGIN_SECT, "csnap-origin", line), "an id that is too long");
	for (int count = 16; count <= 17; count++) {
		int len = snprintf(line, sizeof(line), REAL " %d", count);

		for (int i = 0; i < count; i++)
			len += snprintf(line + len, sizeof(line) - len, " s%d 8", i);
		IS_INT(device_try(ORIGIN, ORIGIN_SECT, "csnap-origin", line), count == 16,
		       "%d stores", count);
	}
	device_load(ORIGIN, ORIGIN_SECT, "csnap-origin", REAL " 1 a 8");
}

static void first_write(void)
{
	struct snap_record request;

	IS_INT(block_get(ORIGIN, 31), OLD, "the origin is readable without a server");
	write_start(origin, 31, 2);
	WAITS("a first write waits for a server");
	server = agent_connect(agent);
	expect(CSNAP_PRESERVE, 31, 2);
	close(server);
	IS_INT(agent_event(agent).type, CSNAP_EVENT_DISCONNECTED, "the agent hears of a lost peer");
	server = agent_connect(agent);
	request = expect(CSNAP_PRESERVE, 31, 2);
	IS_INT(block_get(REAL, 31), OLD, "nothing is written before the answer");
	preserved(server, request);
	SUCCEEDS("the answer releases the write");
	IS_INT(block_get(REAL, 32), NEW, "it reaches the origin");
	device_load(ORIGIN, ORIGIN_SECT, "csnap-origin", REAL " 1 a 8");
	write_start(origin, 31, 2);
	SUCCEEDS("a second write passes, even after a reload");
	IS_STR(device_message(ORIGIN, "stats"),
	       "a connected=1 invalid=0 waiting=0 requests=2 answers=1 sends=2 connections=2\n",
	       "and sends no message");
	ksnap_close(agent);
	write_start(origin, 32, 2);
	preserved(server, expect(CSNAP_PRESERVE, 32, 2));
	SUCCEEDS("the connection outlives its agent");
	agent = agent_open("a", 8);
}

static void full_window(void)
{
	static struct transfer writes[CSNAP_WINDOW + 1];
	struct snap_record request[CSNAP_WINDOW];
	uint32_t done = 0;

	for (uint32_t i = 0; i <= CSNAP_WINDOW; i++)
		transfer_start(&writes[i], origin, true, (100 + i) * BLOCK_BYTES, data, 512);
	for (uint32_t i = 0; i < CSNAP_WINDOW; i++)
		request[i] = receive(server);
	OK(!is_readable(server, SHORT_MS), "the window limits the requests");
	for (uint32_t i = CSNAP_WINDOW; i--;)
		preserved(server, request[i]);
	preserved(server, receive(server));
	for (uint32_t i = 0; i <= CSNAP_WINDOW; i++)
		done += transfer_wait(&writes[i], LONG_MS) == TRANSFER_DONE;
	IS_INT(done, CSNAP_WINDOW + 1, "answers may come in any order");
}

static void reloads(void)
{
	struct ksnap *second = agent_open("b", 32);
	int second_server = agent_connect(second);
	struct snap_record request;

	write_start(origin, 9, 1);
	request = expect(CSNAP_PRESERVE, 9, 1);
	device_suspend(ORIGIN);
	IS_INT(agent_state(agent).waiting, 0, "a noflush suspend requeues the write");
	device_load(ORIGIN, ORIGIN_SECT, "csnap-origin", REAL " 2 a 8 b 32");
	OK(strstr(device_message(ORIGIN, "table"), " 2 a 8 b 32"), "the real table is available");
	preserved(server, expect(CSNAP_PRESERVE, 9, 1));
	preserved(server, request);
	WAITS("it then waits for the new store too");
	request = receive(second_server);
	IS_U64(request.chunk, 2, "which has its own chunk size");
	preserved(second_server, request);
	SUCCEEDS("and proceeds when both have answered");
	write_start(origin, 31, 1);
	WAITS("a chunk that only one store has");
	device_load(ORIGIN, ORIGIN_SECT, "csnap-origin", REAL " 1 a 8");
	SUCCEEDS("removing the other store releases the write");
	ksnap_close(second);
	close(second_server);

	write_start(origin, 10, 1);
	expect(CSNAP_PRESERVE, 10, 1);
	device_message(ORIGIN, "abort");
	FAILS("abort fails a waiting write");
	write_start(origin, 10, 1);
	FAILS("and later ones");
	IS_INT(block_get(REAL, 10), OLD, "neither reaches the origin");
	device_suspend(ORIGIN);
	device_resume(ORIGIN);
}

/* Unlike the test's disks, a loop device always supports discards and write-zeroes. */
static void origin_move_to_loop(void)
{
	struct loop_config config = { .fd = memfd_create("origin", 0),
				      .info.lo_flags = LO_FLAGS_AUTOCLEAR };
	int control = open("/dev/loop-control", O_RDWR), loop;
	char path[32], params[40];

	snprintf(path, sizeof(path), "/dev/loop%d", ioctl(control, LOOP_CTL_GET_FREE));
	loop = device_open(path);
	if (ftruncate(config.fd, ORIGIN_SECT * 512) || ioctl(loop, LOOP_CONFIGURE, &config))
		kt_die(path, strerror(errno));
	snprintf(params, sizeof(params), "%s 0", path);
	device_load(REAL, ORIGIN_SECT, "linear", params);
	device_load(ORIGIN, ORIGIN_SECT, "csnap-origin", REAL " 1 a 8");
	close(loop);
	close(control);
	close(config.fd);
}

static void held_discards(void)
{
	IS_STR(device_message(ORIGIN, "trims a 0"), "2400 7200 ", "its range is recorded");
	device_message(ORIGIN, "trims_add a 80 88 96 104 2000 2400");
	device_message(ORIGIN, "trims_add a 88 96 24 16");
	IS_STR(device_message(ORIGIN, "trims a 0"), "80 104 2000 7200 ", "ranges are joined");
	IS_STR(device_message(ORIGIN, "trims a 104"), "2000 7200 ", "and listed from a sector on");
	device_message(ORIGIN, "trims_forget a 3000");
	device_message(ORIGIN, "trims_add a 0 8");
	IS_STR(device_message(ORIGIN, "trims a 0"), "3000 7200 ", "forgotten ones stay so");
}

static void discards_and_zeroes(void)
{
	uint64_t range[2] = { 300 * BLOCK_BYTES, 600 * BLOCK_BYTES };
	int status;
	pid_t pid;

	origin_move_to_loop();
	blocks_fill(REAL, 899, 1, OLD);
	OK(!ioctl(origin, BLKDISCARD, range), "a discard needs no server");
	IS_INT(block_get(REAL, 899), OLD, "and keeps data that the snapshot needs");
	held_discards();
	pid = fork();
	if (!pid)	/* this call never falls back to ordinary writes */
		_exit(!!fallocate(origin, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, range[0],
				  range[1]));
	for (uint32_t count = 0; count < 600;) {
		struct snap_record request = receive(server);

		count += request.count;
		if (request.chunk + request.count == 900)
			IS_INT(block_get(REAL, 899), OLD, "zeroing waits for the copy");
		preserved(server, request);
	}
	OK(waitpid(pid, &status, 0) == pid && !status, "zeroing more than one request's range");
	IS_INT(block_get(REAL, 899), 0, "the zeroes arrive");
	blocks_fill(ORIGIN, 899, 1, NEW);
	OK(!ioctl(origin, BLKDISCARD, range) && !block_get(REAL, 899), "now a discard passes");
	device_set_failing(REAL, false);
}

static void snapshot_io(void)
{
	uint64_t tag;

	device_suspend(REAL);
	read_start(0, 4);
	OK(!is_readable(server, SHORT_MS), "no LOOKUP before the origin read has ended");
	device_resume(REAL);
	extent(expect(CSNAP_LOOKUP, 0, 4).tag, 0, 2, 0);
	WAITS("a read waits for its whole range");
	reconnect();
	tag = expect(CSNAP_LOOKUP, 0, 4).tag;
	extent(tag, 0, 1, 0);
	extent(tag, 1, 2, 5);
	extent(tag, 3, 1, 0);
	SUCCEEDS("a read of both devices");
	OK(data[4095] == OLD && data[4096] == STORED && data[12287] == STORED && data[12288] == OLD,
	   "exceptions replace the origin's data");
	IS_INT(block_get(SNAPSHOT, 2), STORED, "an exception is cached");

	write_start(snapshot, 3, 2);
	tag = expect(CSNAP_ALLOCATE, 3, 2).tag;
	answer(server, (struct snap_record){ CSNAP_USAGE, 0, 0, 300, 303 });
	extent(tag, 3, 1, 9);
	extent(tag, 4, 1, 7);
	SUCCEEDS("a write to the snapshot");
	OK(block_get(COW, 9) == NEW && block_get(COW, 7) == NEW && block_get(COW, 8) == STORED &&
	   block_get(REAL, 3) == OLD, "changes only its exceptions");
	IS_STR(device_status(SNAPSHOT), "snapshot 2424/16384 24", "the status shows the usage");

	device_set_failing(REAL, true);
	read_start(0, 1);
	extent(expect(CSNAP_LOOKUP, 0, 1).tag, 0, 1, 0);
	FAILS("an origin error reaches the reader");
	read_start(0, 1);
	extent(expect(CSNAP_LOOKUP, 0, 1).tag, 0, 1, 2);
	SUCCEEDS("unless the store has the chunk");
	device_set_failing(REAL, false);
}

/* The request is for chunks 20 and 21. A tag in @bad is relative to the request's. */
static void refused(struct snap_record bad, const char *name)
{
	uint64_t tag = receive(server).tag;

	bad.tag += bad.count ? tag : 0;
	answer(server, bad);
	IS_INT(agent_event(agent).error, -EPROTO, "%s ends the connection", name);
	reconnect();
}

static void malformed_answers(void)
{
	static const struct {
		struct snap_record record;
		const char *name;
	} cases[] = {
		{ { 99, 2, 0, 20, 10 }, "an unknown type" },
		{ { CSNAP_EXTENT | 1 << 16, 2, 0, 20, 10 }, "a reserved field" },
		{ { CSNAP_EXTENT, 2, 1, 20, 10 }, "a free slot's tag" },
		{ { CSNAP_EXTENT, 2, CSNAP_WINDOW, 20, 10 }, "another request's tag" },
		{ { CSNAP_EXTENT, 3, 0, 20, 10 }, "too many chunks" },
		{ { CSNAP_EXTENT, 1, 0, 21, 10 }, "a gap" },
		{ { CSNAP_EXTENT, 2, 0, 20, 0 }, "no exception" },
		{ { CSNAP_EXTENT, 2, 0, 20, 1 }, "the first area" },
		{ { CSNAP_EXTENT, 2, 0, 20, 257 }, "the second area" },
		{ { CSNAP_EXTENT, 2, 0, 20, STORE_SECT / 8 - 1 }, "the end of the store" },
		{ { CSNAP_EXTENT, 2, 0, 20, UINT64_MAX }, "an overflow" },
		{ { CSNAP_PRESERVED, 2, 0, 20, 0 }, "PRESERVED for ALLOCATE" },
		{ { CSNAP_USAGE, 0, 0, 9, 8 }, "an impossible usage" },
		{ { CSNAP_INVALID, 0, 0, 1, 0 }, "INVALID with a chunk" },
	};

	write_start(snapshot, 20, 2);
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
		refused(cases[i].record, cases[i].name);
	receive(server);
	device_message(SNAPSHOT, "abort");
	FAILS("none of them released the snapshot write");
	device_load(SNAPSHOT, ORIGIN_SECT, "csnap", REAL " " COW " P 8 a");

	write_start(origin, 20, 2);
	refused((struct snap_record){ CSNAP_EXTENT, 2, 0, 20, 10 }, "EXTENT for PRESERVE");
	refused((struct snap_record){ CSNAP_PRESERVED, 1, 0, 20, 0 }, "half a PRESERVED");
	preserved(server, expect(CSNAP_PRESERVE, 20, 2));
	SUCCEEDS("the origin sees no error");
}

static void invalidation(void)
{
	uint32_t events = device_events(SNAPSHOT);
	static struct transfer waiting;

	read_start(15, 1);
	expect(CSNAP_LOOKUP, 15, 1);
	transfer_start(&waiting, origin, true, 15 * BLOCK_BYTES, data + BLOCK_BYTES, BLOCK_BYTES);
	expect(CSNAP_PRESERVE, 15, 1);
	answer(server, (struct snap_record){ .type = CSNAP_INVALID });
	FAILS("invalidation fails a waiting snapshot read");
	IS_INT(transfer_wait(&waiting, LONG_MS), TRANSFER_DONE, "and releases origin writes");
	IS_INT(block_get(SNAPSHOT, 2), -1, "cached exceptions fail too");
	OK(agent_state(agent).invalid, "the agent sees it");
	IS_STR(device_status(SNAPSHOT), "snapshot Invalid", "the status shows it");
	IS_INT(device_events(SNAPSHOT), events + 1, "with an event");
	write_start(origin, 16, 1);
	SUCCEEDS("later origin writes pass");
}

/* Chunks that share an entry of a cache must not be mistaken for each other. */
static void huge_origin(void)
{
	struct ksnap_config config = agent_config("huge", 8);
	const uint64_t entries = 1u << 21, far = 1ull << 33;
	/* The kernel's hash_64() of the group's upper bits; see table_entry(). */
	uint64_t shift = far / 32 / entries * 0x61c8864680b583ebull >> 32;
	uint64_t rival = far + -shift % entries * 32;

	config.origin_sect = CSNAP_ORIGIN_CHUNKS_MAX * 8;
	device_load(REAL, config.origin_sect + 8, "zero", "");
	OK(!device_try(ORIGIN, config.origin_sect + 8, "csnap-origin", REAL " 1 huge 8"),
	   "too many chunks");
	device_load(ORIGIN, config.origin_sect, "csnap-origin", REAL " 1 huge 8");
	ksnap_close(agent);
	IS_INT(ksnap_open(&config, &agent, NULL), 0, "an origin of 64 TiB");
	reconnect();
	for (int i = 0; i < 3; i++) {
		write_start(origin, i == 1 ? rival : 0, 1);
		preserved(server, expect(CSNAP_PRESERVE, i == 1 ? rival : 0, 1));
		SUCCEEDS("a write that evicts the previous one");
	}
	write_start(origin, CSNAP_ORIGIN_CHUNKS_MAX - 1, 1);
	expect(CSNAP_PRESERVE, CSNAP_ORIGIN_CHUNKS_MAX - 1, 1);
	IS_INT(ksnap_invalidate(agent), 0, "the agent can invalidate a store");
	SUCCEEDS("which releases the write");
}

int main(void)
{
	fixture_begin();
	blocks_fill(REAL, 0, 40, OLD);
	blocks_fill(COW, 2, 10, STORED);
	device_load(SNAPSHOT, ORIGIN_SECT, "csnap", REAL " " COW " P 8 a");
	bad_tables();
	IS_STR(device_status(ORIGIN), "snapshot-origin ", "the origin's status");
	IS_STR(device_status(SNAPSHOT), "snapshot 16/16384 16", "an empty snapshot's status");
	agent = agent_open("a", 8);
	origin = device_open(ORIGIN);
	snapshot = device_open(SNAPSHOT);
	first_write();
	full_window();
	reloads();
	discards_and_zeroes();
	snapshot_io();
	malformed_answers();
	invalidation();
	huge_origin();
	close(origin);
	close(snapshot);
	device_remove(SNAPSHOT);
	device_remove(ORIGIN);
	ksnap_close(agent);
	OK(is_readable(server, LONG_MS) && !read(server, data, 1), "the last user disconnects");
	fixture_end();
	return tap_done();
}
