/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * files - what verify is for a device, for a file system that several nodes have mounted.
 *
 *	files write DIR SEED		until SIGTERM
 *	files check DIR SEED		with the lines of that writer on standard input
 *
 * A writer makes steps 1, 2, ... In step N it gives one of its FILES files in DIR a new length and
 * content, both made of SEED and N, by way of another name and rename(); and it appends a record to
 * DIR/all, as all writers do: so that file, the directory and their blocks go from node to node.
 * When all of this has been through fsync() it prints "a N". Its last line names the slowest step.
 *
 * `check` demands each file as of the last step that was printed, or of a later one, and in DIR/all
 * the records of all printed steps, once and in order.
 *
 * Exit status: 0; 1 a wrong content or an error, told on stderr; 2 usage.
 */
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#define FILES 32u
#define WORDS_MAX (1u << 14)
#define PAUSE_MS 50
#define RENAME_TRIES 3u
#define RENAME_WAIT_MIN_MS 800	/* twice, 2 locks, 2 * GL_GLOCK_MIN_HOLD at HZ 100 */

struct record {
	uint64_t seed;
	uint64_t step;
};

static uint64_t seed;
static uint64_t content[WORDS_MAX];
static volatile sig_atomic_t is_ending;

static uint64_t mix(uint64_t x)
{
	x = (x ^ x >> 31) * 0x9e3779b97f4a7c15u;
	return x ^ x >> 29;
}

/* Returns its bytes. Of every order of size: short files lie in their inode, long ones do not. */
static size_t content_make(uint64_t step)
{
	uint64_t x = mix(mix(seed) + step);
	size_t words = 1 + (x % WORDS_MAX >> (x >> 32) % 10);

	content[0] = step;
	for (size_t i = 1; i < words; i++)
		content[i] = mix(x + i);
	return words * sizeof(content[0]);
}

static const char *name_of(uint64_t step)
{
	static char name[48];

	snprintf(name, sizeof(name), "%" PRIu64 ".%" PRIu64, seed, step % FILES);
	return name;
}

static void put(const char *name, int flags, const void *bytes, size_t count)
{
	int fd = open(name, O_WRONLY | O_CREAT | flags, 0644);

	/*
	 * O_APPEND alone loses records between nodes, on any disk: GFS2 holds no lock from finding
	 * the end to the write, and OCFS2 takes the end that it knew at open().
	 */
	if (fd < 0 || (flags & O_APPEND && (flock(fd, LOCK_EX) || lseek(fd, 0, SEEK_END) < 0)))
		err(1, "opening %s", name);
	if (write(fd, bytes, count) != (ssize_t)count || fsync(fd) || close(fd))
		err(1, "writing %s", name);
}

static int64_t now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

/*
 * GFS2 waits for the locks of a rename only so long, and then says ESTALE for "try again"; the
 * kernel does so once (fs/gfs2/glock.c, gfs2_glock_async_wait(); fs/namei.c, do_renameat2()). So it
 * goes on any disk that is slow for another node. A directory block read from a stale leg gives
 * ESTALE too, but without a wait, and again and again: that stays an error.
 */
static void rename_patiently(const char *from, const char *to)
{
	for (unsigned int tries = 1;; tries++) {
		int64_t ms = now_ms();

		if (!rename(from, to))
			return;
		ms = now_ms() - ms;
		if (errno != ESTALE || ms < RENAME_WAIT_MIN_MS || tries == RENAME_TRIES)
			err(1, "renaming %s, try %u, %" PRId64 " ms", from, tries, ms);
		printf("# renaming %s: stale after %" PRId64 " ms\n", from, ms);
	}
}

static void step_make(int dir, uint64_t step)
{
	struct record record = { seed, step };
	char draft[48];

	snprintf(draft, sizeof(draft), "%" PRIu64 ".new", seed);
	put(draft, O_TRUNC, content, content_make(step));
	rename_patiently(draft, name_of(step));
	if (fsync(dir))
		err(1, "flushing the directory");
	put("all", O_APPEND, &record, sizeof(record));
}

static void end_soon(int signal_nr)
{
	(void)signal_nr;
	is_ending = 1;
}

static void do_write(void)
{
	int dir = open(".", O_RDONLY);
	int64_t slowest_ms = 0;
	uint64_t step = 0;
	sigset_t term;

	if (dir < 0)
		err(1, "the directory");
	signal(SIGTERM, end_soon);
	sigemptyset(&term);
	sigaddset(&term, SIGTERM);
	while (!is_ending) {
		int64_t ms = now_ms();

		/* A wait for another node's lock may be one that a signal ends. */
		sigprocmask(SIG_BLOCK, &term, NULL);
		step_make(dir, ++step);
		sigprocmask(SIG_UNBLOCK, &term, NULL);
		ms = now_ms() - ms;
		if (ms > slowest_ms)
			slowest_ms = ms;
		printf("a %" PRIu64 "\n", step);
		fflush(stdout);
		poll(NULL, 0, PAUSE_MS);
	}
	printf("# %" PRIu64 " steps, slowest %" PRId64 " ms\n", step, slowest_ms);
}

static void file_check(uint64_t step)
{
	static uint64_t has[WORDS_MAX + 1];
	const char *name = name_of(step);
	int fd = open(name, O_RDONLY);
	ssize_t bytes = fd < 0 ? -1 : read(fd, has, sizeof(has));

	if (bytes < 0 || close(fd))
		err(1, "reading %s", name);
	if (bytes < (ssize_t)sizeof(has[0]))
		errx(1, "%s: %zd bytes", name, bytes);
	if (has[0] < step || has[0] % FILES != step % FILES)
		errx(1, "%s: is of step %" PRIu64 ", not of %" PRIu64, name, has[0], step);
	if ((size_t)bytes != content_make(has[0]) || memcmp(has, content, bytes))
		errx(1, "%s: not what step %" PRIu64 " has written", name, has[0]);
}

static void records_check(uint64_t last)
{
	FILE *all = fopen("all", "r");
	struct record record;
	uint64_t step = 0;

	if (!all)
		err(1, "all");
	while (fread(&record, sizeof(record), 1, all) == 1)
		if (record.seed == seed && record.step != ++step)
			errx(1, "all: step %" PRIu64 " in place of %" PRIu64, record.step, step);
	if (ferror(all) || fclose(all))
		err(1, "reading all");
	if (step < last)
		errx(1, "all: ends with step %" PRIu64 ", not with %" PRIu64, step, last);
}

static void do_check(void)
{
	uint64_t last = 0, step;
	char line[256];

	/* The last line of a node that has died may be half a line. */
	while (fgets(line, sizeof(line), stdin))
		if (sscanf(line, "a %" SCNu64, &step) == 1 && step > last)
			last = step;
	if (!last)
		errx(1, "writer %" PRIu64 " has made no step", seed);
	for (step = last; step && last - step < FILES; step--)
		file_check(step);
	records_check(last);
}

int main(int argc, char **argv)
{
	if (argc != 4 || (strcmp(argv[1], "write") && strcmp(argv[1], "check")))
		errx(2, "usage: files write|check DIR SEED");
	if (chdir(argv[2]))
		err(1, "%s", argv[2]);
	seed = strtoull(argv[3], NULL, 10);
	if (strcmp(argv[1], "write"))
		do_check();
	else
		do_write();
	return 0;
}
