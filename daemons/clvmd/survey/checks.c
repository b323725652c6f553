/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/survey/checks.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/lvm/hung_devices.h"

#define ANSWER_FD	3
#define STACK_BYTES	(256U << 10)

struct check {
	struct check *next;
	const char *lock_dir, *name, *argument;
	check_fn *fn;
	pthread_t thread;
	bool has_thread;
};

static FILE *answer_lines;	/* in the child, whose threads each write one line of JSON */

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
	if (text && fprintf(answer_lines, "%s\n", text) > 0)
		(void)fflush(answer_lines);
	free(text);
	return NULL;
}

static int child_run(const struct checks *checks)
{
	pthread_attr_t attr;
	struct rlimit files;

	answer_lines = fdopen(ANSWER_FD, "w");
	if (!answer_lines || getrlimit(RLIMIT_NOFILE, &files) ||
	    pthread_attr_init(&attr) || pthread_attr_setstacksize(&attr, STACK_BYTES))
		return -ENOMEM;
	(void)signal(SIGPIPE, SIG_IGN);	/* a late answer must not end the other checks */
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
	return 0;
}

void checks_start(struct checks *checks)
{
	checks->answers = json_object();
	checks->limit.allows_busy_node = true;
	checks->call.how = (struct process){ PROCESS_FDS(PROCESS_SILENT, TIMED_CALL_OUTPUT(0)) };
	if (timed_call_fork(&checks->call))
		timed_call_return(&checks->call, child_run(checks));
}

/* Takes the complete lines that have arrived since the last time. */
static void answers_parse(struct checks *checks)
{
	const char *text = checks->call.output[0].text, *end;

	while (text && (end = strchr(text + checks->parsed_bytes, '\n'))) {
		const char *line = text + checks->parsed_bytes;
		json_t *answer = json_loadb(line, (size_t)(end - line), 0, NULL);

		doc_set(checks->answers, doc_text(answer, "name"), answer);
		checks->parsed_bytes = (size_t)(end + 1 - text);
	}
}

json_t *checks_answer(const struct checks *checks, const char *name)
{
	return doc_get(checks->answers, name);
}

int checks_disk_result(struct checks *checks, const char *name, dev_t disk)
{
	checks->limit.disk = disk;
	while (!checks_answer(checks, name)) {
		if (!timed_call_await(&checks->call, &checks->limit))
			return -ETIMEDOUT;
		answers_parse(checks);
	}
	return (int)json_integer_value(doc_get(checks_answer(checks, name), "result"));
}

int checks_result(struct checks *checks, const char *name)
{
	return checks_disk_result(checks, name, 0);
}
