/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/facts/questions.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/err.h"
#include "base/timed_call.h"

#define SYSTEM_PATH	"/usr/sbin:/usr/bin:/sbin:/bin"	/* cron's PATH has no sbin */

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
	return question->argv ? program_run(question->argv) : question->look(question->argument);
}

/* ---- the parent ---- */

/* Ends @call, and takes over its output. */
static struct answer answer_take(struct timed_call *call)
{
	struct answer answer = { .status = 1 };

	timed_call_end(call);
	if (call->result >= 0 || call->result == -ECHILD) {
		answer.status = WIFEXITED(call->status) ? WEXITSTATUS(call->status) :
							  128 + WTERMSIG(call->status);
		answer.text = call->output[0].text;
		return answer;
	}
	free(call->output[0].text);
	if (call->result == -ETIMEDOUT)
		answer.status = ASK_STUCK;
	else if (!call->left_pid && asprintf(&answer.text, "cannot start a process: %s",
					     cm_strerror(call->result)) < 0)
		answer.text = NULL;
	return answer;
}

static size_t pending_count(const struct timed_call *calls, size_t count)
{
	size_t pending = 0;

	for (size_t i = 0; i < count; i++)
		pending += calls[i].is_pending;
	return pending;
}

void ask_all(const struct question *question, struct answer *answer, size_t count,
	     unsigned int patience_ms)
{
	const struct process how = {
		PROCESS_FDS(PROCESS_NULL, TIMED_CALL_OUTPUT(0), TIMED_CALL_OUTPUT(0)),
		.orphan_signal = SIGKILL,
	};
	struct timed_call calls[TIMED_CALLS_MAX];
	uint64_t end_ms, latest_ms;
	size_t pending = count;

	CM_ASSERT(count <= TIMED_CALLS_MAX);
	for (size_t i = 0; i < count; i++) {
		calls[i] = (struct timed_call){ .how = how };
		if (timed_call_fork(&calls[i]))
			timed_call_return(&calls[i], child_run(&question[i]));
	}
	end_ms = cm_clock_ms() + patience_ms;
	latest_ms = end_ms + 2ULL * patience_ms;
	while (timed_calls_await(calls, count, end_ms)) {
		if (pending_count(calls, count) < pending)
			end_ms = MIN(cm_clock_ms() + patience_ms, latest_ms);
		pending = pending_count(calls, count);
	}
	for (size_t i = 0; i < count; i++)
		answer[i] = answer_take(&calls[i]);
}

const char *answer_last_line(const struct answer *answer)
{
	const char *last = "no output";

	for (const char *at = answer->text; at; at = strchr(at, '\n')) {
		at += strspn(at, " \t\n");
		if (*at)
			last = at;
	}
	return last;
}
