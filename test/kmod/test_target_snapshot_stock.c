// SPDX-License-Identifier: GPL-2.0-only
/*
 * One store alternates between our targets, served by lib/snapshot, and the kernel's dm-snapshot.
 * Each reads what the other wrote. Our server is killed with writes in flight, one I/O later in
 * each round. Finally dm-snapshot merges the store.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "test/kmod/snapshot_server.h"

#define ORIGIN_BYTES	(ORIGIN_BLOCKS * BLOCK_BYTES)
#define BATCH		24u

static _Alignas(BLOCK_BYTES) uint8_t model[ORIGIN_BYTES], got[ORIGIN_BYTES];
static _Alignas(BLOCK_BYTES) uint8_t data[BATCH][4 * BLOCK_BYTES];
static uint32_t chunk_sect, interrupted;

static void server_kill(struct server *server)
{
	server_stop(server);
	device_message(ORIGIN, "abort");
	device_message(SNAPSHOT, "abort");
	ksnap_close(agent_open("a", chunk_sect));	/* waits for the last write */
}

/* Serves meanwhile, if the server is running. */
static bool finish(struct server *server, struct transfer *transfer)
{
	while (server->snap && transfer_wait(transfer, 0) == TRANSFER_PENDING) {
		server_step(server);
		if (!server->ios_left)
			server_kill(server);
	}
	return transfer_wait(transfer, LONG_MS) == TRANSFER_DONE;
}

static void compare(struct server *server, const char *path, const char *name)
{
	int fd = device_open(path);
	struct transfer all;

	memset(got, 0, sizeof(got));
	transfer_start(&all, fd, false, 0, got, sizeof(got));
	OK(finish(server, &all), "%s is readable", path);
	IS_MEM(got, model, sizeof(got), "%s, with chunks of %u sectors", name, chunk_sect);
	close(fd);
}

/* Every fourth write goes to the snapshot, as one sector so that it cannot be half done. */
static uint32_t write_batch(struct server *server)
{
	int origin = device_open(ORIGIN), snapshot = device_open(SNAPSHOT);
	size_t offset[BATCH], stride = ORIGIN_SECT / BATCH;
	struct transfer writes[BATCH];
	uint32_t failed = 0;

	for (uint32_t i = 0; i < BATCH; i++) {
		size_t len_bytes = i % 4 ? (1 + random() % 32) * 512 : 512;

		offset[i] = (i * stride + random() % stride) * 512;
		if (i == BATCH - 1)
			offset[i] = ORIGIN_BYTES - len_bytes;
		memset(data[i], (uint8_t)random(), len_bytes);
		transfer_start(&writes[i], i % 4 ? origin : snapshot, true, offset[i], data[i],
			       len_bytes);
	}
	for (uint32_t i = 0; i < BATCH; i++) {
		if (!finish(server, &writes[i]))
			failed++;
		else if (i % 4 == 0)
			memcpy(model + offset[i], data[i], 512);
	}
	close(origin);
	close(snapshot);
	return failed;
}

static void round_run(uint32_t fatal_io)
{
	char line[128], usage[128] = "";
	struct server server;

	if (fatal_io > 1)
		snprintf(usage, sizeof(usage), "%s", device_status(SNAPSHOT));
	targets_load(chunk_sect);
	server_start(&server, chunk_sect);
	compare(&server, SNAPSHOT, "we read dm-snapshot's store");
	if (*usage)
		IS_STR(device_status(SNAPSHOT), usage, "and report the same usage");
	IS_INT(write_batch(&server), 0, "writes through our targets");
	compare(&server, SNAPSHOT, "we read our own store");
	server.ios_left = fatal_io;
	interrupted += write_batch(&server);
	if (server.snap)
		server_kill(&server);

	snprintf(line, sizeof(line), REAL " " COW " P %u", chunk_sect);
	device_load(SNAPSHOT, ORIGIN_SECT, "snapshot", line);
	device_load(ORIGIN, ORIGIN_SECT, "snapshot-origin", REAL);
	compare(&server, SNAPSHOT, "dm-snapshot reads the killed server's store");
	IS_INT(write_batch(&server), 0, "writes through dm-snapshot");
}

static void merge(void)
{
	int64_t end_ms = kt_now_ms() + 3 * LONG_MS;
	char line[128];

	device_remove(SNAPSHOT);
	snprintf(line, sizeof(line), REAL " " COW " P %u", chunk_sect);
	device_load(ORIGIN, ORIGIN_SECT, "snapshot-merge", line);
	snprintf(line, sizeof(line), " %u/", 2 * chunk_sect);
	while (!strstr(device_status(ORIGIN), line) && kt_now_ms() < end_ms)
		poll(NULL, 0, 20);
	device_remove(ORIGIN);
	compare(&(struct server){ 0 }, REAL, "dm-snapshot merges the store");
}

static void alternate(uint32_t sectors, uint32_t rounds)
{
	struct ksnap_config config = agent_config("a", sectors);

	chunk_sect = sectors;
	interrupted = 0;
	for (size_t i = 0; i < ORIGIN_BYTES; i++)
		model[i] = (uint8_t)random();
	/* As after lvcreate, everything but the header has old contents. */
	IS_INT(pwrite(config.origin_fd, model, ORIGIN_BYTES, 0), ORIGIN_BYTES, "the origin's data");
	IS_INT(pwrite(config.store_fd, model, ORIGIN_BYTES, 0), ORIGIN_BYTES, "a used store");
	blocks_fill(COW, 0, 1, 0);
	for (uint32_t round = 1; round <= rounds; round++)
		round_run(round);
	OK(interrupted, "the kills interrupted %u writes", interrupted);
	merge();
}

int main(void)
{
	fixture_begin();
	alternate(8, 6);
	alternate(64, 2);
	fixture_end();
	return tap_done();
}
