/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Several processes read and write the same chunks of an origin and its snapshot, while another
 * reloads the tables and the server restarts. Each round has a new store. KT_STRESS_S: seconds.
 */
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "test/kmod/snapshot_server.h"

#define WORKERS		4u	/* each owns one block of every chunk */
#define CHUNK_SECT	(WORKERS * 8)
#define CHUNKS		(ORIGIN_BLOCKS / WORKERS)
#define OPERATIONS	600
#define RELOADS		5
#define FIRST_BYTE	0x5a

static _Alignas(BLOCK_BYTES) uint8_t data[ORIGIN_BLOCKS * BLOCK_BYTES];

static bool block_holds(int fd, off_t at, uint8_t byte)
{
	return pread(fd, data, BLOCK_BYTES, at) == BLOCK_BYTES && *data == byte &&
	       !memcmp(data, data + 1, BLOCK_BYTES - 1);
}

static bool worker_run(uint32_t nr)
{
	const int fd[2] = { device_open(ORIGIN), device_open(SNAPSHOT) };
	uint8_t model[2][CHUNKS];
	bool is_ok = true;

	memset(model, FIRST_BYTE, sizeof(model));
	/* All move forward together, so that they meet in chunks that are not copied yet. */
	for (uint32_t i = 0; is_ok && i < OPERATIONS; i++) {
		size_t chunk = (i * CHUNKS / OPERATIONS + random() % 4) % CHUNKS;
		off_t at = (off_t)((chunk * WORKERS + nr) * BLOCK_BYTES);
		long side = random() % 2;

		if (random() % 3) {
			is_ok = block_holds(fd[side], at, model[side][chunk]);
			continue;
		}
		memset(data, ++model[side][chunk], BLOCK_BYTES);
		is_ok = pwrite(fd[side], data, BLOCK_BYTES, at) == BLOCK_BYTES;
	}
	for (size_t chunk = 0; is_ok && chunk < CHUNKS; chunk++)
		is_ok = block_holds(fd[1], (off_t)((chunk * WORKERS + nr) * BLOCK_BYTES),
				    model[1][chunk]);
	return is_ok;
}

static void child_start(uint32_t nr)
{
	long seed = random();

	if (fork())
		return;
	srandom(seed);
	if (nr < WORKERS)
		_exit(!worker_run(nr));
	for (int i = 0; i < RELOADS; i++) {
		poll(NULL, 0, (int)(random() % kt_limit_ms(100)));
		targets_load(CHUNK_SECT);
		device_status(SNAPSHOT);
	}
	_exit(0);
}

static void round_run(void)
{
	uint32_t running = WORKERS + 1, failed = 0, restarts = 0;
	struct server server;
	int status;

	memset(data, FIRST_BYTE, sizeof(data));
	IS_INT(pwrite(agent_config("a", CHUNK_SECT).origin_fd, data, sizeof(data), 0), sizeof(data),
	       "the origin's data");
	blocks_fill(COW, 0, 1, 0);
	targets_load(CHUNK_SECT);
	/* Before the server, whose descriptors they would keep open. */
	for (uint32_t nr = 0; nr < running; nr++)
		child_start(nr);
	for (; running; restarts++) {
		server_start(&server, CHUNK_SECT);
		server.ios_left = 10 + random() % 60;
		while (running && server.ios_left) {
			server_step(&server);
			if (waitpid(-1, &status, WNOHANG) <= 0)
				continue;
			running--;
			failed += status != 0;
		}
		server_stop(&server);
	}
	IS_INT(failed, 0, "every process reads what it has written");
	OK(restarts > 1, "across %u servers", restarts);
	ksnap_close(agent_open("a", CHUNK_SECT));	/* waits for the last write */
	device_remove(SNAPSHOT);
	device_remove(ORIGIN);
}

int main(void)
{
	int64_t end_ms = kt_now_ms() + 1000 * strtol(getenv("KT_STRESS_S") ?: "20", NULL, 10);

	fixture_begin();
	do
		round_run();
	while (kt_now_ms() < end_ms);
	fixture_end();
	return tap_done();
}
