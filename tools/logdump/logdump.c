/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * logdump.c - cmirror-logdump: options, devices.
 */
#include "tools/logdump/logdump_print.h"

#include <fcntl.h>
#include <getopt.h>
#include <string.h>
#include <unistd.h>

#include "lib/store/bdev.h"

#define NAME "cmirror-logdump"
#define RUNS_SHOWN 24

/* As cmp(1). */
enum exit_code { EXIT_GOOD = 0, EXIT_FOUND = 1, EXIT_TROUBLE = 2 };
enum verb { VERB_SHOW, VERB_VERIFY, VERB_COMPARE, VERB_COUNT };

static const char *const verbs[VERB_COUNT] = { "show", "verify", "compare" };

static int usage_error(const char *what, const char *word)
{
	fprintf(stderr, NAME ": %s: %s\nUsage: " NAME " show|verify DEVICE, or compare DEVICE "
		"DEVICE; more with --help\n", what, word);
	return EXIT_TROUBLE;
}

static void help_print(void)
{
	printf("Usage: " NAME " [--all] COMMAND DEVICE...\n"
	       "Reads the log device of a mirror, or a copy of it in a file. Asks no daemon, and\n"
	       "writes nothing.\n\n"
	       "  show DEVICE             the out-of-sync regions, and each node's dirty bits\n"
	       "  verify DEVICE           check that the log is intact\n"
	       "  compare DEVICE DEVICE   the differences between two logs\n\n"
	       "  -a, --all       name all regions, not only the first runs of them\n"
	       "  -h, --help      this text\n"
	       "  -V, --version   version\n\n"
	       "Exit status: 0; 1 damaged, or different; 2 not read, or wrong arguments.\n"
	       "See " NAME "(8).\n");
}

static int block_read(void *ctx, uint64_t off, uint8_t *page)
{
	static _Alignas(DISK_PAGE_BYTES) uint8_t aligned[DISK_PAGE_BYTES];
	ssize_t len = pread(*(const int *)ctx, aligned, sizeof(aligned), (off_t)off);

	if (len != sizeof(aligned))
		return len < 0 ? -errno : -EIO;
	memcpy(page, aligned, sizeof(aligned));
	return 0;
}

/* O_DIRECT: this node's cache knows nothing of what other nodes write. */
static int device_read(const char *name, struct logdump *dump)
{
	struct cm_errmsg err = { .text = "" };
	struct logdump_dev dev = { .read = block_read };
	int fd, r;

	r = bdev_open(name, O_RDONLY | O_DIRECT, &fd, &err);
	if (r) {
		fprintf(stderr, NAME ": %s\n", err.text);
		return r;
	}
	dev.ctx = &fd;
	r = bdev_size(fd, &dev.size_bytes);
	if (r)
		cm_err_set(&err, "its size: %s", cm_strerror(r));
	else
		r = logdump_read(&dev, dump, &err);
	if (r)
		fprintf(stderr, NAME ": %s: %s\n", name, err.text);
	close(fd);
	return r;
}

static int run(enum verb verb, const char *const *names, uint64_t runs_max)
{
	static struct logdump dump[2];
	int code = EXIT_TROUBLE;
	bool is_good;

	if (device_read(names[0], &dump[0]) || (names[1] && device_read(names[1], &dump[1])))
		goto out;
	if (verb == VERB_SHOW)
		is_good = logdump_show(stdout, &dump[0], runs_max);
	else if (verb == VERB_VERIFY)
		is_good = logdump_verify(stdout, names[0], &dump[0]);
	else
		is_good = logdump_compare(stdout, names, dump, runs_max);
	if (fflush(stdout) || ferror(stdout))
		fprintf(stderr, NAME ": cannot write the output: %s\n", cm_strerror(-errno));
	else
		code = is_good ? EXIT_GOOD : EXIT_FOUND;
out:
	logdump_free(&dump[0]);
	logdump_free(&dump[1]);
	return code;
}

/* @words: the command and its devices, @count of them, then NULL. */
static int command_run(const char *const *words, int count, uint64_t runs_max)
{
	enum verb verb = VERB_SHOW;
	int wanted;

	if (!count)
		return usage_error("which command", "show, verify or compare");
	while (verb < VERB_COUNT && strcmp(verbs[verb], words[0]))
		verb++;
	if (verb == VERB_COUNT)
		return usage_error("unknown command", words[0]);
	wanted = verb == VERB_COMPARE ? 3 : 2;
	if (count < wanted)
		return usage_error(words[0], count == 1 ? "which device" : "with which device");
	if (count > wanted)
		return usage_error("unexpected argument", words[wanted]);
	return run(verb, words + 1, runs_max);
}

int main(int argc, char **argv)
{
	static const struct option longs[] = {
		{ "all", no_argument, NULL, 'a' },
		{ "help", no_argument, NULL, 'h' },
		{ "version", no_argument, NULL, 'V' },
		{ NULL, 0, NULL, 0 },
	};
	static char name[] = NAME;
	uint64_t runs_max = RUNS_SHOWN;
	int c;

	argv[0] = name;	/* for the messages of getopt */
	while ((c = getopt_long(argc, argv, "ahV", longs, NULL)) != -1) {
		switch (c) {
		case 'a':
			runs_max = UINT64_MAX;
			break;
		case 'h':
			help_print();
			return EXIT_GOOD;
		case 'V':
			printf(NAME " %s\n", CM_VERSION);
			return EXIT_GOOD;
		default:
			return EXIT_TROUBLE;
		}
	}
	return command_run((const char *const *)argv + optind, argc - optind, runs_max);
}
