/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/survey/checks.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <malloc.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/process.h"
#include "base/sysfs.h"
#include "lib/lvm/hung_devices.h"

#define ANSWER_FD	3
#define ANSWER_BYTES	65536
#define LEAST_WAIT_MS	200U	/* in all: until the caller sleeps, a daemon may not get to run */
#define BUSY_WAIT_MS	4000U
#define BUSY_STEP_MS	500U
#define STACK_BYTES	(256U << 10)

struct check {
	struct check *next;
	const char *lock_dir, *name, *argument;
	check_fn *fn;
	pthread_t thread;
	bool has_thread;
};

void checks_add(struct checks *checks, const char *name, check_fn *fn, const char *argument)
{
	struct check *check = malloc(sizeof(*check));

	if (!check)
		return;
	*check = (struct check){ checks->first, checks->lock_dir, name, argument, .fn = fn };
	checks->first = check;
}

static void *check_run(void *ctx)
{
	const struct check *check = ctx;
	json_auto_t *answer = json_object();
	char path[PATH_MAX], *text;
	int fd, r = -ETIMEDOUT;

	(void)snprintf(path, sizeof(path), "%s/%s.check", check->lock_dir, check->name);
	fd = open(path, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd >= 0 && !flock(fd, LOCK_EX | LOCK_NB))
		r = check->fn(check->argument, answer);
	if (fd >= 0)
		(void)close(fd);	/* before the answer, which lets the next survey begin */
	doc_set_text(answer, "name", check->name);
	doc_set(answer, "result", json_integer(r));
	text = json_dumps(answer, DOC_DUMP_FLAGS);
	if (text)
		(void)send(ANSWER_FD, text, strlen(text), MSG_NOSIGNAL);
	free(text);
	return NULL;
}

/* It keeps no descriptor of the worker, whose end clvmd waits for. */
[[noreturn]] static void child_run(const struct checks *checks)
{
	pthread_attr_t attr;
	struct rlimit files;

	if (getrlimit(RLIMIT_NOFILE, &files) ||
	    pthread_attr_init(&attr) || pthread_attr_setstacksize(&attr, STACK_BYTES))
		_exit(1);
	files.rlim_cur = files.rlim_max;	/* two for each PV */
	(void)setrlimit(RLIMIT_NOFILE, &files);
	(void)mallopt(M_ARENA_MAX, 1);
	hung_devices_probes_disable();
	(void)mkdir(checks->lock_dir, 0700);
	for (struct check *check = checks->first; check; check = check->next)
		check->has_thread = !pthread_create(&check->thread, &attr, check_run, check);
	for (struct check *check = checks->first; check; check = check->next)
		if (check->has_thread)
			(void)pthread_join(check->thread, NULL);
	_exit(0);
}

void checks_start(struct checks *checks)
{
	int fd[2];

	checks->answers = json_object();
	checks->fd = -1;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fd))
		return;
	if (!process_fork((struct process){ PROCESS_FDS(PROCESS_SILENT, fd[1]) }))
		child_run(checks);
	(void)close(fd[1]);
	checks->fd = fd[0];
}

/* Two fields of a line of statistics, counted from 0. */
static uint64_t fields_sum(char *line, unsigned int one, unsigned int other)
{
	uint64_t sum = 0;
	unsigned int nr = 0;

	for (char *rest, *field = strtok_r(line, " ", &rest); field;
	     field = strtok_r(NULL, " ", &rest), nr++)
		if (nr == one || nr == other)
			sum += strtoull(field, NULL, 10);
	return sum;
}

static struct checks_load load_sample(dev_t disk)
{
	struct checks_load load = { 0, 0, 0 };
	char line[512];

	if (cm_sysfs_line(line, sizeof(line), "/proc/stat"))
		load.idle = fields_sum(line, 4, 5);
	if (disk && cm_sysfs_line(line, sizeof(line), "/sys/dev/block/%u:%u/stat", major(disk),
				  minor(disk))) {
		load.in_flight = fields_sum(strdupa(line), 8, 8);
		load.completed = fields_sum(line, 0, 4);
	}
	return load;
}

/* A disk that was asked nothing is not at fault while the check waits for a processor. */
bool checks_are_crowded_out(struct checks_load before, struct checks_load after)
{
	return after.completed != before.completed ||
	       (after.idle == before.idle && !(before.in_flight && after.in_flight));
}

/* A check that merely waits for its turn gets more time, and one that hangs does not. */
static bool answer_await(struct checks *checks, dev_t disk)
{
	struct pollfd ready = { .fd = checks->fd, .events = POLLIN };

	if (poll(&ready, 1, 0) > 0)
		return true;
	for (;;) {
		struct checks_load before = load_sample(disk);
		uint64_t now_ms = cm_clock_ms();
		uint64_t end_ms = now_ms + LEAST_WAIT_MS - MIN(checks->waited_ms, LEAST_WAIT_MS);
		uint64_t wait_ms = MAX(end_ms, checks->end_ms + checks->extra_ms) - now_ms;
		int count = poll(&ready, 1, (int)wait_ms);

		checks->waited_ms += cm_clock_ms() - now_ms;
		if (count > 0)
			return true;
		if (checks->extra_ms >= BUSY_WAIT_MS || checks->has_hung)
			return false;
		/* After a short wait, an unchanged sample says nothing. */
		if (wait_ms >= LEAST_WAIT_MS / 2 &&
		    !checks_are_crowded_out(before, load_sample(disk))) {
			checks->has_hung = true;
			return false;
		}
		checks->extra_ms = cm_clock_ms() + BUSY_STEP_MS - checks->end_ms;
	}
}

static bool answer_receive(struct checks *checks, dev_t disk)
{
	static char text[ANSWER_BYTES];
	json_t *answer;
	ssize_t bytes;

	if (!answer_await(checks, disk))
		return false;
	bytes = recv(checks->fd, text, sizeof(text), 0);
	if (bytes <= 0)
		return false;
	answer = json_loadb(text, (size_t)bytes, 0, NULL);
	doc_set(checks->answers, doc_text(answer, "name"), answer);
	return true;
}

json_t *checks_answer(const struct checks *checks, const char *name)
{
	return doc_get(checks->answers, name);
}

int checks_disk_result(struct checks *checks, const char *name, dev_t disk)
{
	while (!checks_answer(checks, name))
		if (!answer_receive(checks, disk))
			return -ETIMEDOUT;
	return (int)json_integer_value(doc_get(checks_answer(checks, name), "result"));
}

int checks_result(struct checks *checks, const char *name)
{
	return checks_disk_result(checks, name, 0);
}
