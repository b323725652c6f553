/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * scatter - random 4 KiB writes to several devices at once, each at its own rate and at random
 * times. Prints a line per device: the number of writes, and their mean time in ms.
 */
#include <err.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define BLOCK_BYTES	4096
#define DEPTH_MAX	128
#define DEVICES_MAX	32

struct device {
	int fd;
	int64_t blocks, writes;
	double rate, due_s, busy_s;
};

static aio_context_t context;
static int64_t pending;

static double now_s(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void submit(struct device *devices, int nr, double at_s)
{
	static _Alignas(BLOCK_BYTES) char data[BLOCK_BYTES] = "scatter";
	struct device *device = &devices[nr];
	struct iocb request = {
		.aio_data = (uint64_t)nr, .aio_lio_opcode = IOCB_CMD_PWRITE,
		.aio_fildes = (uint32_t)device->fd, .aio_buf = (uintptr_t)data,
		.aio_nbytes = BLOCK_BYTES, .aio_offset = lrand48() % device->blocks * BLOCK_BYTES,
	}, *list = &request;

	if (syscall(SYS_io_submit, context, 1L, &list) != 1)
		err(1, "io_submit");
	pending++;
	device->writes++;
	device->busy_s -= at_s;
	device->due_s -= log1p(-drand48()) / device->rate;
}

/* Returns the time afterwards. */
static double reap(struct device *devices, double wait_s)
{
	struct timespec limit = { .tv_nsec = (long)(fmin(fmax(wait_s, 0), 0.5) * 1e9) };
	struct io_event events[DEPTH_MAX];
	long count = syscall(SYS_io_getevents, context, 1L, (long)DEPTH_MAX, events, &limit);
	double at_s = now_s();

	if (count < 0)
		err(1, "io_getevents");
	for (long i = 0; i < count; i++) {
		if (events[i].res != BLOCK_BYTES)
			errx(1, "a write has failed");
		devices[events[i].data].busy_s += at_s;
	}
	pending -= count;
	return at_s;
}

static int next_due(const struct device *devices, int count)
{
	int next = 0;

	for (int nr = 1; nr < count; nr++)
		if (devices[nr].due_s < devices[next].due_s)
			next = nr;
	return next;
}

static void run(struct device *devices, int count, double secs)
{
	double at_s = now_s(), end_s = at_s + secs;

	for (int nr = 0; nr < count; nr++)
		devices[nr].due_s = at_s;
	for (int next = 0; at_s < end_s;) {
		if (devices[next].due_s <= at_s && pending < DEPTH_MAX)
			submit(devices, next, at_s);
		next = next_due(devices, count);
		at_s = reap(devices, pending < DEPTH_MAX ? devices[next].due_s - at_s : 1);
	}
	while (pending)
		(void)reap(devices, 1);
}

int main(int argc, char **argv)
{
	struct device devices[DEVICES_MAX] = { 0 };
	int count = argc / 2 - 1;

	if (argc % 2 || count < 1 || count > DEVICES_MAX)
		errx(2, "usage: scatter SECS {DEVICE WRITES_PER_S}...");
	if (syscall(SYS_io_setup, DEPTH_MAX, &context))
		err(1, "io_setup");
	srand48(getpid());
	for (int nr = 0; nr < count; nr++) {
		const char *path = argv[2 + 2 * nr];

		devices[nr].fd = open(path, O_WRONLY | O_DIRECT | O_CLOEXEC);
		if (devices[nr].fd < 0)
			err(1, "%s", path);
		devices[nr].blocks = lseek(devices[nr].fd, 0, SEEK_END) / BLOCK_BYTES;
		devices[nr].rate = strtod(argv[3 + 2 * nr], NULL);
		if (devices[nr].blocks < 1 || !(devices[nr].rate > 0))
			errx(2, "%s: invalid size or rate", path);
	}
	run(devices, count, strtod(argv[1], NULL));
	for (const struct device *device = devices; device < devices + count; device++)
		printf("%lld %.4f\n", (long long)device->writes,
		       1e3 * device->busy_s / (double)device->writes);
	return 0;
}
