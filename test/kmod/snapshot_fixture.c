// SPDX-License-Identifier: GPL-2.0-only
#include "test/kmod/snapshot_fixture.h"

#include <fcntl.h>
#include <libdevmapper.h>
#include <linux/aio_abi.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

/* udev's reads would look like the test's own. */
#define NO_UDEV_RULES (DM_UDEV_DISABLE_DM_RULES_FLAG | DM_UDEV_DISABLE_SUBSYSTEM_RULES_FLAG | \
		       DM_UDEV_DISABLE_DISK_RULES_FLAG | DM_UDEV_DISABLE_OTHER_RULES_FLAG | \
		       DM_UDEV_DISABLE_LIBRARY_FALLBACK)

static aio_context_t context;
static int real_fd, cow_fd;
static char text[4096];
static _Alignas(BLOCK_BYTES) uint8_t buffer[BLOCK_BYTES];

static void require(bool is_ok, const char *what)
{
	if (!is_ok)
		kt_die(what, strerror(errno));
}

static struct dm_task *task_create(int command, const char *path)
{
	struct dm_task *task = dm_task_create(command);
	uint32_t cookie = 0;

	require(task && dm_task_set_name(task, path + strlen("/dev/")) && dm_task_no_flush(task),
		path);
	if (command == DM_DEVICE_RESUME || command == DM_DEVICE_REMOVE)
		require(dm_task_set_cookie(task, &cookie, NO_UDEV_RULES), path);
	dm_task_retry_remove(task);
	return task;
}

static struct dm_info command_run(int command, const char *path)
{
	struct dm_task *task = task_create(command, path);
	struct dm_info info = { 0 };

	require(dm_task_run(task) && dm_task_get_info(task, &info), path);
	dm_task_destroy(task);
	return info;
}

bool device_try(const char *path, uint64_t len_sect, const char *type, const char *params)
{
	struct dm_task *task = task_create(DM_DEVICE_RELOAD, path);
	bool is_loaded;

	if (access(path, F_OK)) {
		struct dm_info info = command_run(DM_DEVICE_CREATE, path);

		require(!mknod(path, S_IFBLK | 0600, makedev(info.major, info.minor)), path);
	}
	is_loaded = dm_task_add_target(task, 0, len_sect, type, params) && dm_task_run(task);
	dm_task_destroy(task);
	if (is_loaded)
		device_resume(path);
	return is_loaded;
}

void device_load(const char *path, uint64_t len_sect, const char *type, const char *params)
{
	require(device_try(path, len_sect, type, params), params);
}

void device_set_failing(const char *path, bool is_failing)
{
	bool is_real = !strcmp(path, REAL);

	snprintf(text, sizeof(text), "%s 0", kt_dev(is_real ? "LEG0" : "LEG1"));
	device_load(path, is_real ? ORIGIN_SECT : STORE_SECT, is_failing ? "error" : "linear",
		    is_failing ? "" : text);
}

void device_suspend(const char *path)
{
	command_run(DM_DEVICE_SUSPEND, path);
}

void device_resume(const char *path)
{
	command_run(DM_DEVICE_RESUME, path);
}

void device_remove(const char *path)
{
	command_run(DM_DEVICE_REMOVE, path);
	unlink(path);
}

uint32_t device_events(const char *path)
{
	return command_run(DM_DEVICE_INFO, path).event_nr;
}

const char *device_status(const char *path)
{
	struct dm_task *task = task_create(DM_DEVICE_STATUS, path);
	uint64_t start, len;
	char *type, *params;

	require(dm_task_run(task), path);
	dm_get_next_target(task, NULL, &start, &len, &type, &params);
	snprintf(text, sizeof(text), "%s %s", type, params);
	dm_task_destroy(task);
	return text;
}

const char *device_message(const char *path, const char *message)
{
	struct dm_task *task = task_create(DM_DEVICE_TARGET_MSG, path);

	require(dm_task_set_message(task, message) && dm_task_run(task), message);
	snprintf(text, sizeof(text), "%s", dm_task_get_message_response(task) ?: "");
	dm_task_destroy(task);
	return text;
}

int device_open(const char *path)
{
	int fd = open(path, O_RDWR | O_DIRECT | O_CLOEXEC);

	require(fd >= 0, path);
	return fd;
}

/* After a failure. The exit would otherwise wait for I/O that no server is going to answer. */
static void targets_abort(void)
{
	static const char *const paths[] = { ORIGIN, SNAPSHOT };

	for (size_t i = 0; i < CM_ARRAY_COUNT(paths) && !access(paths[i], F_OK); i++) {
		struct dm_task *task = task_create(DM_DEVICE_TARGET_MSG, paths[i]);

		if (dm_task_set_message(task, "abort"))
			dm_task_run(task);
		dm_task_destroy(task);
	}
}

void fixture_begin(void)
{
	atexit(targets_abort);
	setvbuf(stdout, NULL, _IOLBF, 0);
	dm_udev_set_sync_support(0);
	require(!syscall(SYS_io_setup, 256, &context), "io_setup");
	device_set_failing(REAL, false);
	device_set_failing(COW, false);
	real_fd = device_open(REAL);
	cow_fd = device_open(COW);
}

void fixture_end(void)
{
	close(real_fd);
	close(cow_fd);
	device_remove(REAL);
	device_remove(COW);
}

void blocks_fill(const char *path, uint64_t block, uint32_t count, uint8_t byte)
{
	int fd = device_open(path);

	memset(buffer, byte, BLOCK_BYTES);
	while (count--)
		require(pwrite(fd, buffer, BLOCK_BYTES, block++ * BLOCK_BYTES) > 0, path);
	close(fd);
}

int block_get(const char *path, uint64_t block)
{
	int fd = device_open(path);
	ssize_t len_bytes = pread(fd, buffer, BLOCK_BYTES, block * BLOCK_BYTES);

	close(fd);
	return len_bytes > 0 && !memcmp(buffer, buffer + 1, BLOCK_BYTES - 1) ? *buffer : -1;
}

void transfer_start(struct transfer *transfer, int fd, bool is_write, uint64_t offset_bytes,
		    void *buf, size_t len_bytes)
{
	struct iocb *request = &(struct iocb){
		.aio_data = (uintptr_t)transfer,
		.aio_lio_opcode = is_write ? IOCB_CMD_PWRITE : IOCB_CMD_PREAD,
		.aio_fildes = fd,
		.aio_buf = (uintptr_t)buf,
		.aio_nbytes = len_bytes,
		.aio_offset = offset_bytes,
	};

	*transfer = (struct transfer){ TRANSFER_PENDING, len_bytes };
	require(syscall(SYS_io_submit, context, 1L, &request) == 1, "io_submit");
}

enum transfer_state transfer_wait(struct transfer *transfer, int ms)
{
	struct timespec limit = { ms / 1000, ms % 1000 * 1000000L };
	struct io_event event;

	while (transfer->state == TRANSFER_PENDING &&
	       syscall(SYS_io_getevents, context, 1L, 1L, &event, &limit) == 1) {
		struct transfer *ended = (struct transfer *)(uintptr_t)event.data;
		bool is_complete = (size_t)event.res == ended->len_bytes;

		ended->state = is_complete ? TRANSFER_DONE : TRANSFER_FAILED;
	}
	return transfer->state;
}

bool is_readable(int fd, int ms)
{
	return poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, ms) == 1;
}

struct ksnap_config agent_config(const char *id, uint32_t chunk_sect)
{
	return (struct ksnap_config){ .id = id, .chunk_sect = chunk_sect, .lock_fd = -1,
		.origin_sect = ORIGIN_SECT, .origin_fd = real_fd, .store_fd = cow_fd };
}

struct ksnap *agent_open(const char *id, uint32_t chunk_sect)
{
	struct ksnap_config config = agent_config(id, chunk_sect);
	int64_t end_ms = kt_now_ms() + LONG_MS;
	struct cm_errmsg err;
	struct ksnap *agent;
	int r;

	/* The previous agent may have left a write in flight. */
	while ((r = ksnap_open(&config, &agent, &err)) == -EBUSY && kt_now_ms() < end_ms)
		poll(NULL, 0, 1);
	if (r)
		kt_die(id, err.text);
	return agent;
}

int agent_connect(struct ksnap *agent)
{
	int fd[2];

	require(!socketpair(AF_UNIX, SOCK_STREAM, 0, fd), "socketpair");
	require(!ksnap_connect(agent, fd[0]), "ksnap_connect");
	close(fd[0]);
	return fd[1];
}

struct csnap_event agent_event(struct ksnap *agent)
{
	struct csnap_event events[CSNAP_EVENTS_MAX];

	if (is_readable(ksnap_fd(agent), LONG_MS) && ksnap_events(agent, events) == 1)
		return events[0];
	return (struct csnap_event){ 0 };
}

struct csnap_state agent_state(struct ksnap *agent)
{
	struct csnap_state state;

	require(!ksnap_state(agent, &state), "ksnap_state");
	return state;
}
