/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * interleave - random 4 KiB I/O to several devices, which take short turns.
 *
 * The speed of a virtual machine can change by a quarter from one second to the next, which hides
 * small differences between consecutive runs of fio.
 *
 *	hot, read	turns of 50 ms by the wall clock, so that all nodes use the same device
 *	batch		like hot, but one system call submits DEPTH writes, and one waits for them
 *	large		like hot, with writes of 1 MiB
 *	read-batch, read-large	the same with reads
 *	mixed		like batch, with 12 KiB; a third are writes, and a flush follows each batch
 *	cold		2048 writes to each device, in turns of 128; START and SECS are ignored
 *
 * Prints a line per device: I/Os per second, the node's context switches per I/O, and for cold the
 * writes to the node's disks beyond the two that carry each block.
 */
#include <err.h>
#include <fcntl.h>
#include <glob.h>
#include <linux/aio_abi.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define BLOCK_BYTES	4096
#define REGION_BLOCKS	128
#define MIB_BLOCKS	256
#define MIXED_BLOCKS	3
#define TURN_US		50000
#define COLD_TURNS	16
#define COLD_TURN_IOS	128
#define DEPTH_MAX	64
#define DEVICES_MAX	8

enum { ARG_MODE = 1, ARG_START, ARG_SECS, ARG_DEPTH, ARG_FIRST, ARG_SIZE, ARG_DEVICES };

struct mode {
	const char *name;
	bool is_hot, is_cold, is_batch, is_large, is_mixed;
};

struct device {
	const char *path;
	int fd;
	int64_t ios, elapsed_us, switches, extra_writes;
};

struct load {
	aio_context_t context;
	uint16_t opcode;
	bool is_mixed;
	int64_t depth, pending, batch_ios, io_blocks;
	int64_t first_block, blocks;
};

static int64_t number(const char *text, int64_t min, int64_t max)
{
	char *end;
	int64_t value = strtoll(text, &end, 10);

	if (end == text || *end || value < min || value > max)
		errx(2, "invalid number: %s", text);
	return value;
}

static int64_t now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static int64_t context_switches(void)
{
	FILE *file = fopen("/proc/stat", "re");
	char line[256];

	if (!file)
		err(1, "/proc/stat");
	do {
		if (!fgets(line, sizeof(line), file))
			errx(1, "/proc/stat has no ctxt line");
	} while (strncmp(line, "ctxt ", 5) != 0);
	(void)fclose(file);
	return strtoll(line + 5, NULL, 10);
}

static int64_t disk_writes(void)
{
	int64_t sum = 0;
	glob_t disks;

	if (glob("/sys/block/ubd*/stat", 0, NULL, &disks))
		errx(1, "this node has no ubd disks");
	for (size_t i = 0; i < disks.gl_pathc; i++) {
		FILE *file = fopen(disks.gl_pathv[i], "re");
		char writes[32];

		if (!file || fscanf(file, "%*s %*s %*s %*s %31s", writes) != 1)
			errx(1, "cannot read %s", disks.gl_pathv[i]);
		(void)fclose(file);
		sum += number(writes, 0, INT64_MAX);
	}
	globfree(&disks);
	return sum;
}

/* Waits until at most @limit I/Os are in flight. */
static void drain(struct load *load, const struct device *device, int64_t limit)
{
	struct io_event events[DEPTH_MAX];
	int64_t count = load->pending - limit;

	if (count <= 0)
		return;
	if (syscall(SYS_io_getevents, load->context, count, count, events, NULL) != count)
		err(1, "%s", device->path);
	for (int64_t i = 0; i < count; i++)
		if (events[i].res != load->io_blocks * BLOCK_BYTES)
			errx(1, "%s: I/O error", device->path);
	load->pending = limit;
}

/* One batch, at random places among the @blocks from @first. */
static void submit(struct load *load, const struct device *device, int64_t first, int64_t blocks)
{
	static _Alignas(BLOCK_BYTES) char data[MIB_BLOCKS * BLOCK_BYTES];
	struct iocb requests[DEPTH_MAX], *list[DEPTH_MAX];

	if (!data[0])
		memset(data, 'i', sizeof(data));
	for (int64_t i = 0; i < load->batch_ios; i++) {
		int64_t block = (first + lrand48() % blocks) / load->io_blocks * load->io_blocks;

		requests[i] = (struct iocb){
			.aio_lio_opcode = load->opcode, .aio_fildes = (uint32_t)device->fd,
			.aio_buf = (uintptr_t)data,
			.aio_nbytes = (uint64_t)load->io_blocks * BLOCK_BYTES,
			.aio_offset = (load->first_block + block) * BLOCK_BYTES,
		};
		if (load->is_mixed && i % 3)
			requests[i].aio_lio_opcode = IOCB_CMD_PREAD;
		list[i] = &requests[i];
	}
	if (syscall(SYS_io_submit, load->context, load->batch_ios, list) != load->batch_ios)
		err(1, "%s", device->path);
	load->pending += load->batch_ios;
	drain(load, device, load->depth - load->batch_ios);
	if (load->is_mixed && fdatasync(device->fd))
		err(1, "%s", device->path);
}

/* Sets the dirty bit of every region. */
static void warm_up(struct load *load, const struct device *device)
{
	for (int64_t block = 0; block < load->blocks; block += REGION_BLOCKS)
		submit(load, device, block, REGION_BLOCKS);
	drain(load, device, 0);
}

/* Ends after @end_us and at least @ios. */
static void take_turn(struct load *load, struct device *device, int64_t end_us, int ios)
{
	int64_t switches = context_switches(), start_us = now_us();

	do {
		submit(load, device, 0, load->blocks);
		device->ios += load->batch_ios;
	} while (--ios > 0 || now_us() < end_us);
	drain(load, device, 0);
	device->elapsed_us += now_us() - start_us;
	device->switches += context_switches() - switches;
}

static void measure(struct load *load, struct device *devices, int count, int64_t start_us,
		    int64_t secs)
{
	int64_t cycles = secs * 1000000 / TURN_US / count + 1, turn;

	/* Uncounted turns, until the other nodes are ready too. */
	turn = now_us() / TURN_US;
	do {
		struct device uncounted = devices[turn % count];

		take_turn(load, &uncounted, (turn + 1) * TURN_US, 1);
	} while (++turn * TURN_US < start_us);
	for (int64_t end = turn + cycles * count; turn < end; turn++)
		take_turn(load, &devices[turn % count], (turn + 1) * TURN_US, 1);
}

static void measure_cold(struct load *load, struct device *devices, int count)
{
	for (int turn = 0; turn < COLD_TURNS * count; turn++) {
		struct device *device = &devices[turn % count];
		int64_t expected = disk_writes() + 2L * COLD_TURN_IOS;

		take_turn(load, device, 0, COLD_TURN_IOS);
		device->extra_writes += disk_writes() - expected;
	}
}

static const struct mode *mode_find(const char *name)
{
	static const struct mode modes[] = {
		{ "hot", .is_hot = true },
		{ "batch", .is_hot = true, .is_batch = true },
		{ "large", .is_hot = true, .is_large = true },
		{ "mixed", .is_hot = true, .is_batch = true, .is_mixed = true },
		{ "cold", .is_cold = true },
		{ .name = "read" },
		{ "read-batch", .is_batch = true },
		{ "read-large", .is_large = true },
	};

	for (size_t i = 0; i < sizeof(modes) / sizeof(*modes); i++)
		if (!strcmp(name, modes[i].name))
			return &modes[i];
	errx(2, "unknown mode: %s", name);
}

int main(int argc, char **argv)
{
	struct device devices[DEVICES_MAX] = { 0 };
	int count = argc - ARG_DEVICES;
	struct load load = { 0 };
	int64_t start_us, secs;
	const struct mode *mode;

	if (count < 1 || count > DEVICES_MAX)
		errx(2, "usage: interleave MODE START_EPOCH_US SECS DEPTH FIRST_MIB MIB DEVICE...");
	mode = mode_find(argv[ARG_MODE]);
	load.opcode = mode->is_hot || mode->is_cold ? IOCB_CMD_PWRITE : IOCB_CMD_PREAD;
	start_us = number(argv[ARG_START], 0, INT64_MAX);
	secs = number(argv[ARG_SECS], 1, INT32_MAX);
	load.depth = number(argv[ARG_DEPTH], 1, DEPTH_MAX);
	load.batch_ios = mode->is_batch ? load.depth : 1;
	load.io_blocks = mode->is_large ? MIB_BLOCKS : 1;
	load.is_mixed = mode->is_mixed;
	if (load.is_mixed)
		load.io_blocks = MIXED_BLOCKS;
	load.first_block = number(argv[ARG_FIRST], 0, INT32_MAX) * MIB_BLOCKS;
	load.blocks = number(argv[ARG_SIZE], 1, INT32_MAX) * MIB_BLOCKS;
	srand48(start_us);
	if (syscall(SYS_io_setup, DEPTH_MAX, &load.context))
		err(1, "io_setup");
	for (int i = 0; i < count; i++) {
		devices[i].path = argv[ARG_DEVICES + i];
		devices[i].fd = open(devices[i].path, O_RDWR | O_DIRECT | O_CLOEXEC);
		if (devices[i].fd < 0)
			err(1, "%s", devices[i].path);
		if (mode->is_hot)
			warm_up(&load, &devices[i]);
	}
	if (mode->is_cold)
		measure_cold(&load, devices, count);
	else
		measure(&load, devices, count, start_us, secs);
	for (const struct device *device = devices; device < devices + count; device++)
		printf("%.1f %.4f %lld\n", 1e6 * (double)device->ios / (double)device->elapsed_us,
		       (double)device->switches / (double)device->ios,
		       (long long)device->extra_writes);
	return 0;
}
