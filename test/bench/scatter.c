/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * scatter - random 4 KiB writes to several devices at once, each at its own rate and at random
 * times. Prints a line per device: the number of writes, and their mean time in ms.
 */
#include <err.h>
#include <fcntl.h>
#include <math.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define BLOCK_BYTES	4096
#define DEVICES_MAX	32

struct writer {
	pthread_t thread;
	const char *path;
	int64_t writes;
	double rate, end_s, busy_s;
};

static double now_s(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void sleep_until(double due_s)
{
	struct timespec due = { (time_t)due_s, (long)(fmod(due_s, 1) * 1e9) };

	(void)clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &due, NULL);
}

/* Not with AIO: MD would wait for its bitmap in io_submit(), and never clear a bit. */
static void *writer_run(void *arg)
{
	static _Alignas(BLOCK_BYTES) char data[BLOCK_BYTES] = "scatter";
	struct writer *writer = arg;
	int fd = open(writer->path, O_WRONLY | O_DIRECT | O_CLOEXEC);
	off_t blocks = lseek(fd, 0, SEEK_END) / BLOCK_BYTES;
	unsigned short seed[3] = { 0, 0, (unsigned short)gettid() };
	double at_s = now_s(), due_s = at_s;

	if (blocks < 1)
		errx(1, "cannot use %s", writer->path);
	for (; at_s < writer->end_s; writer->writes++) {
		due_s -= log1p(-erand48(seed)) / writer->rate;
		if (due_s > at_s)
			sleep_until(due_s);
		writer->busy_s -= now_s();
		if (pwrite(fd, data, BLOCK_BYTES, nrand48(seed) % blocks * BLOCK_BYTES) < 0)
			err(1, "%s", writer->path);
		at_s = now_s();
		writer->busy_s += at_s;
	}
	return NULL;
}

int main(int argc, char **argv)
{
	static struct writer writers[DEVICES_MAX];
	int count = argc / 2 - 1;

	if (argc % 2 || count < 1 || count > DEVICES_MAX)
		errx(2, "usage: scatter SECS {DEVICE WRITES_PER_S}...");
	for (int nr = 0; nr < count; nr++) {
		struct writer *writer = &writers[nr];

		writer->path = argv[2 + 2 * nr];
		writer->rate = strtod(argv[3 + 2 * nr], NULL);
		writer->end_s = now_s() + strtod(argv[1], NULL);
		if (writer->rate < 1 || pthread_create(&writer->thread, NULL, writer_run, writer))
			errx(1, "cannot write to %s at this rate", writer->path);
	}
	for (const struct writer *writer = writers; writer < writers + count; writer++) {
		(void)pthread_join(writer->thread, NULL);
		printf("%lld %.4f\n", (long long)writer->writes,
		       1e3 * writer->busy_s / (double)writer->writes);
	}
	return 0;
}
