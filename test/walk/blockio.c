/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * blockio DEVICE - direct I/O in a node, on behalf of the walk.
 *
 * A block is 4 KiB, filled with one 64-bit stamp. The open and each line of input get one line of
 * output, "ok [STAMP...]" or "error TEXT":
 *
 *	w BLOCK COUNT STAMP	write and flush COUNT blocks, with ascending stamps
 *	r BLOCK COUNT		read the stamps; -1 stands for any other contents
 *	s			report the size in blocks
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define BLOCK_BYTES 4096
#define BLOCK_WORDS (BLOCK_BYTES / 8)
#define COUNT_MAX 64

static long long buffer[COUNT_MAX][BLOCK_WORDS] __attribute__((aligned(BLOCK_BYTES)));

static int transfer_result(ssize_t bytes, long long count)
{
	if (bytes < 0)
		return -errno;
	return bytes == count * BLOCK_BYTES ? 0 : -ENODATA;
}

static int write_blocks(int fd, long long block, long long count, long long stamp)
{
	for (int i = 0; i < count; i++)
		for (int word = 0; word < BLOCK_WORDS; word++)
			buffer[i][word] = stamp + i;
	return transfer_result(pwrite(fd, buffer, count * BLOCK_BYTES, block * BLOCK_BYTES), count);
}

static int read_blocks(int fd, long long block, long long count)
{
	return transfer_result(pread(fd, buffer, count * BLOCK_BYTES, block * BLOCK_BYTES), count);
}

static long long stamp_of(const long long *block)
{
	return memcmp(block, block + 1, BLOCK_BYTES - sizeof(*block)) == 0 ? block[0] : -1;
}

static int serve(int fd, char verb, char *args)
{
	long long block = strtoll(args, &args, 10);
	long long count = strtoll(args, &args, 10);
	long long stamp = strtoll(args, &args, 10);
	int r;

	if (verb == 's') {
		printf("ok %lld\n", (long long)lseek(fd, 0, SEEK_END) / BLOCK_BYTES);
		return 0;
	}
	if (count < 1 || count > COUNT_MAX)
		return -EINVAL;
	r = verb == 'w' ? write_blocks(fd, block, count, stamp) : read_blocks(fd, block, count);
	if (r)
		return r;
	printf("ok");
	for (int i = 0; verb == 'r' && i < count; i++)
		printf(" %lld", stamp_of(buffer[i]));
	printf("\n");
	return 0;
}

int main(int argc, char **argv)
{
	char line[100];
	int fd;

	if (argc != 2) {
		fprintf(stderr, "usage: blockio DEVICE\n");
		return 2;
	}
	fd = open(argv[1], O_RDWR | O_DIRECT | O_DSYNC);
	if (fd < 0) {
		printf("error %s\n", strerror(errno));
		return 1;
	}
	printf("ok\n");
	while (fflush(stdout) == 0 && fgets(line, sizeof(line), stdin)) {
		int r = serve(fd, line[0], line + 1);

		if (r)
			printf("error %s\n", strerror(-r));
	}
	close(fd);
	return 0;
}
