/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/doctor/doctor_ask.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/err.h"
#include "base/process.h"

#define SYSTEM_PATH	"/usr/sbin:/usr/bin:/sbin:/bin"	/* cron's PATH has no sbin */
#define STEP_MS		20	/* between two looks for a child that has closed its pipe */
#define READ_BYTES	65536u

struct asker {
	pid_t pid;	/* 0: it is over */
	int fd;		/* -1: all is read */
	size_t len;
	struct answer *answer;
};

/* ---- the child ---- */

static int program_run(const char *const *argv)
{
	const char *own = getenv("PATH");
	char *path;

	if (asprintf(&path, "%s%s" SYSTEM_PATH, own ? own : "", own && *own ? ":" : "") < 0 ||
	    setenv("PATH", path, 1) || setenv("LC_ALL", "C", 1))
		return 1;
	execvp(argv[0], (char *const *)argv);
	dprintf(STDERR_FILENO, "%s: %s\n", argv[0], cm_strerror(-errno));
	return errno == ENOENT ? ASK_ABSENT : 1;
}

static int child_run(const struct question *question)
{
	FILE *out;
	int status;

	if (question->argv)
		return program_run(question->argv);
	out = fdopen(STDOUT_FILENO, "w");	/* stdout may hold lines of our parent's */
	if (!out)
		return 1;
	status = question->look(out);
	return fflush(out) ? 1 : status;
}

/* ---- the parent ---- */

static void asker_start(struct asker *asker, const struct question *question, struct answer *answer)
{
	int fd[2] = { -1, -1 };
	pid_t pid = pipe2(fd, O_CLOEXEC) ? -1 : process_fork((struct process){
		PROCESS_FDS(PROCESS_NULL, fd[1], fd[1]), .orphan_signal = SIGKILL });

	if (!pid)
		_exit(child_run(question));
	*answer = (struct answer){ .status = 1 };
	if (pid < 0 && asprintf(&answer->text, "cannot start a process: "
				"%s", cm_strerror(-errno)) < 0)
		answer->text = NULL;
	*asker = (struct asker){ pid < 0 ? 0 : pid, pid < 0 ? -1 : fd[0], 0, answer };
	if (fd[1] >= 0)
		close(fd[1]);
	if (fd[0] >= 0 && pid < 0)
		close(fd[0]);
}

/* Not waited for: it may sleep where no signal reaches it. */
static void asker_drop(struct asker *asker, int status)
{
	kill(asker->pid, SIGKILL);
	if (asker->fd >= 0)
		close(asker->fd);
	free(asker->answer->text);
	*asker->answer = (struct answer){ .status = status };
	asker->pid = 0;
	asker->fd = -1;
}

static void asker_read(struct asker *asker)
{
	char *text = asker->len > ASK_TEXT_MAX ? NULL :
		     realloc(asker->answer->text, asker->len + READ_BYTES + 1);
	ssize_t got;

	if (!text) {
		asker_drop(asker, 1);
		return;
	}
	asker->answer->text = text;
	got = read(asker->fd, text + asker->len, READ_BYTES);
	asker->len += got > 0 ? (size_t)got : 0;
	text[asker->len] = '\0';
	if (got > 0 || (got < 0 && errno == EINTR))
		return;
	close(asker->fd);
	asker->fd = -1;
}

static void asker_reap(struct asker *asker)
{
	int status;

	if (waitpid(asker->pid, &status, WNOHANG) != asker->pid)
		return;
	asker->answer->status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
	asker->pid = 0;
}

/* Returns how many are not over. */
static size_t askers_step(struct asker *asker, size_t count)
{
	struct pollfd fds[ASK_COUNT_MAX];
	size_t i, left = 0;

	for (i = 0; i < count; i++)
		fds[i] = (struct pollfd){ .fd = asker[i].fd, .events = POLLIN };
	(void)poll(fds, count, STEP_MS);
	for (i = 0; i < count; i++) {
		if (fds[i].revents)
			asker_read(&asker[i]);
		if (asker[i].pid && asker[i].fd < 0)
			asker_reap(&asker[i]);
		left += !!asker[i].pid;
	}
	return left;
}

void ask_all(const struct question *question, struct answer *answer, size_t count,
	     unsigned int patience_ms)
{
	struct asker asker[ASK_COUNT_MAX];
	uint64_t begun_ms, ended_ms, now_ms;
	size_t i, left = count, before;

	CM_ASSERT(count <= ASK_COUNT_MAX);
	(void)signal(SIGCHLD, SIG_DFL);	/* ignored, by whoever started us, it leaves no status */
	for (i = 0; i < count; i++)
		asker_start(&asker[i], &question[i], &answer[i]);
	begun_ms = ended_ms = now_ms = cm_clock_ms();
	while (left && now_ms - ended_ms < patience_ms && now_ms - begun_ms < 3ull * patience_ms) {
		before = left;
		left = askers_step(asker, count);
		now_ms = cm_clock_ms();
		if (left < before)
			ended_ms = now_ms;
	}
	for (i = 0; i < count; i++)
		if (asker[i].pid)
			asker_drop(&asker[i], ASK_STUCK);
}
