// SPDX-License-Identifier: GPL-2.0-only
/* The server's I/O through ksnap.h, and what happens to it when the server exits. */
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "test/kmod/snapshot_fixture.h"

static const struct csnap_extent block_1_to_2 = { 8, 16, 8, 0 };
static _Alignas(BLOCK_BYTES) uint8_t want[CSNAP_IO_BYTES_MAX], got[CSNAP_IO_BYTES_MAX];

static uint32_t outcome(struct ksnap *agent, int submitted)
{
	return submitted ? 0 : agent_event(agent).type;
}

static void bad_calls(struct ksnap *agent)
{
	struct ksnap_config config = agent_config("a", 8);
	struct csnap_extent large[] = { { 0, 0, 2048, 0 }, { 0, 0, 1, 0 }, { 0 } };
	int datagram = socket(AF_UNIX, SOCK_DGRAM, 0);
	struct ksnap *other;

	IS_INT(ksnap_open(&config, &other, NULL), -EBUSY, "a second agent");
	config.chunk_sect = 16;
	IS_INT(ksnap_open(&config, &other, NULL), -EINVAL, "another chunk size");
	config.id = "b";
	config.store_fd = config.origin_fd;
	IS_INT(ksnap_open(&config, &other, NULL), -ELOOP, "the origin as the store");
	config.store_fd = datagram;
	IS_INT(ksnap_open(&config, &other, NULL), -ENOTBLK, "no block device");
	config.store_fd = open(COW, O_RDONLY);
	IS_INT(ksnap_open(&config, &other, NULL), -EBADF, "a read-only store");
	IS_INT(ksnap_connect(agent, config.store_fd), -ENOTSOCK, "no socket");
	IS_INT(ksnap_connect(agent, datagram), -EPROTOTYPE, "no stream");
	IS_INT(ksnap_copy(agent, 0, large, 0), -EINVAL, "no extent");
	IS_INT(ksnap_copy(agent, 0, large, 2), -EINVAL, "too much data");
	IS_INT(ksnap_copy(agent, 0, large + 2, 1), -EINVAL, "an empty extent");
	IS_INT(ksnap_write(agent, 0, 512, want, 4096), -EINVAL, "an unaligned write");
	IS_INT(ksnap_write(agent, 0, 0, NULL, 4096), -EFAULT, "no buffer");
	close(config.store_fd);
	close(datagram);
}

/* The largest copy, with its extents in reverse order. */
static void gather(struct ksnap *agent, const char *name)
{
	struct csnap_extent extents[CSNAP_EXTENTS_MAX];
	uint32_t wrong = 0, at = 0;

	memset(got, 0, sizeof(got));
	IS_INT(outcome(agent, ksnap_write(agent, 0, 0, got, sizeof(got))), CSNAP_EVENT_IO_DONE,
	       "a write");
	for (uint32_t i = 0; i < CSNAP_EXTENTS_MAX; at += extents[i++].len_sect) {
		uint32_t len_sect = i < CSNAP_EXTENTS_MAX / 2 ? 21 : 43;

		extents[i] = (struct csnap_extent){ 2048 - at - len_sect, at, len_sect, 0 };
	}
	IS_INT(ksnap_copy(agent, 77, extents, CSNAP_EXTENTS_MAX), 0, "a copy");
	IS_INT(agent_event(agent).tag, 77, "ends with its tag");
	IS_INT(outcome(agent, ksnap_read(agent, 0, 0, got, sizeof(got))), CSNAP_EVENT_IO_DONE,
	       "a read");
	for (const struct csnap_extent *e = extents; e < extents + CSNAP_EXTENTS_MAX; e++)
		wrong += memcmp(got + e->store_sect * 512, want + e->origin_sect * 512,
				(size_t)e->len_sect * 512) != 0;
	IS_INT(wrong, 0, "%s", name);
}

static void copy_kib_set(const char *value)
{
	int fd = open("/sys/module/dm_log_cmirror/parameters/snapshot_copy_kib", O_WRONLY);

	OK(write(fd, value, strlen(value)) > 0, "snapshot_copy_kib=%s", value);
	close(fd);
}

static void copies(struct ksnap *agent)
{
	for (size_t i = 0; i < sizeof(want); i++)
		want[i] = i % 251;
	IS_INT(pwrite(agent_config("a", 8).origin_fd, want, sizeof(want), 0), sizeof(want), "data");
	copy_kib_set("0");
	gather(agent, "copied in several passes");
	copy_kib_set("1024");
	gather(agent, "copied in one pass");

	device_set_failing(COW, true);
	IS_INT(outcome(agent, ksnap_copy(agent, 0, &block_1_to_2, 1)), CSNAP_EVENT_STORE_ERROR,
	       "a copy to a failed store");
	IS_INT(outcome(agent, ksnap_write(agent, 0, 0, want, 4096)), CSNAP_EVENT_STORE_ERROR,
	       "a write to it");
	device_set_failing(COW, false);
	device_set_failing(REAL, true);
	IS_INT(outcome(agent, ksnap_copy(agent, 0, &block_1_to_2, 1)), CSNAP_EVENT_ORIGIN_ERROR,
	       "a copy from a failed origin");
	device_set_failing(REAL, false);
}

/* Closes an agent whose copies wait for @device. The result is readable once the lock is free. */
static int exit_during_copy(const char *device)
{
	struct ksnap_config config = agent_config("a", 8);
	bool is_store = !strcmp(device, COW);
	int64_t end_ms = kt_now_ms() + (is_store ? LONG_MS : SHORT_MS);
	struct ksnap *agent;
	int lock[2];

	blocks_fill(REAL, 1, 1, 1);
	blocks_fill(COW, 2, 1, 2);
	if (pipe(lock))
		kt_die("pipe", strerror(errno));
	config.lock_fd = lock[1];
	if (ksnap_open(&config, &agent, NULL))
		kt_die("agent", "cannot attach");
	close(lock[1]);
	device_suspend(device);
	for (uint32_t i = 0; i <= CSNAP_COPIES_MAX; i++)
		IS_INT(ksnap_copy(agent, i, &block_1_to_2, 1), i < CSNAP_COPIES_MAX ? 0 : -EBUSY,
		       "copy %u", i);
	while (!agent_state(agent).store_wait_ms && kt_now_ms() < end_ms)
		poll(NULL, 0, 10);
	IS_INT(!!agent_state(agent).store_wait_ms, is_store, "only the store counts as hung");
	ksnap_close(agent);
	return lock[0];
}

static void exits(void)
{
	struct ksnap_config config = agent_config("a", 8);
	int lock = exit_during_copy(COW);
	struct ksnap *agent;

	OK(!is_readable(lock, SHORT_MS), "a store write in flight keeps the lock");
	IS_INT(ksnap_open(&config, &agent, NULL), -EBUSY, "and keeps a new agent out");
	device_resume(COW);
	OK(is_readable(lock, LONG_MS), "the lock ends with the write");
	IS_INT(block_get(COW, 2), 1, "which has arrived by then");
	close(lock);

	lock = exit_during_copy(REAL);
	OK(is_readable(lock, LONG_MS), "an origin read in flight does not keep the lock");
	device_resume(REAL);
	fixture_end();	/* waits until the kernel has closed the devices */
	IS_INT(block_get(kt_dev("LEG1"), 2), 2, "and its data is never written");
	close(lock);
}

int main(void)
{
	struct ksnap *agent;

	fixture_begin();
	agent = agent_open("a", 8);
	bad_calls(agent);
	copies(agent);
	ksnap_close(agent);
	exits();
	return tap_done();
}
