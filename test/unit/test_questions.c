/* SPDX-License-Identifier: GPL-2.0-only */
/* Questions that may hang: whatever one does, the others are answered, and the asking ends. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "test/lib/tap.h"
#include "lib/report/facts/questions.h"

#define PATIENCE_MS	2000u
#define SH(script)	{ .argv = (const char *const[]){ "sh", "-c", script, NULL } }

static int ours;	/* a descriptor that no question is to have */

static int look_fd(unsigned int result)
{
	dprintf(STDOUT_FILENO, "%s", fcntl(ours, F_GETFD) < 0 ? "closed" : "open");
	return (int)result;
}

static int look_endless(unsigned int)
{
	while (dprintf(STDOUT_FILENO, "%4096s", "") > 0)
		;
	return 0;
}

static int look_mute(unsigned int)
{
	dprintf(STDOUT_FILENO, "half");
	close(STDOUT_FILENO);
	close(STDERR_FILENO);
	return pause();
}

static int look_slow(unsigned int tenths)
{
	return poll(NULL, 0, (int)(PATIENCE_MS * tenths / 10));
}

int main(void)
{
	const struct question question[] = {
		SH("echo out; echo err >&2; cat; exit 5"), SH("kill -KILL $$"),
		{ .argv = (const char *const[]){ "cm-no-such-program", NULL } },
		{ .look = look_fd, .argument = 3 }, { .look = look_endless }, { .look = look_mute },
		SH("exec sleep 600"), { .look = look_slow, .argument = 6 },
		{ .look = look_slow, .argument = 12 },
	};
	struct answer answer[CM_ARRAY_COUNT(question)];

	alarm(tap_hang_limit(60));
	ours = fcntl(STDOUT_FILENO, F_DUPFD, 100);
	setenv("PATH", "/nowhere", 1);
	ask_all(question, answer, CM_ARRAY_COUNT(question), PATIENCE_MS);
	IS_STR(answer[0].text, "out\nerr\n", "a program is found without PATH, and heard");
	IS_STR(answer_last_line(&answer[0]), "err\n", "its last line");
	IS_INT(answer[0].status, 5, "its exit status");
	IS_INT(answer[1].status, 128 + SIGKILL, "or its signal");
	IS_INT(answer[2].status, ASK_ABSENT, "one that is not there");
	IS_STR(answer[3].text, "closed", "a function has nothing of ours open");
	IS_INT(answer[3].status, 3, "its result");
	OK(answer[4].status == 1 && !answer[4].text, "who never ends talking has failed");
	OK(answer[5].status == ASK_STUCK && !answer[5].text, "who ends talking, and not himself");
	IS_INT(answer[6].status, ASK_STUCK, "who says nothing");
	IS_INT(answer[8].status, 0, "the slow are waited for while others come");
	while (wait(NULL) > 0)
		;
	IS_INT(errno, ECHILD, "those who were given up are ended");
	for (size_t i = 0; i < CM_ARRAY_COUNT(answer); i++)
		free(answer[i].text);
	return tap_done();
}
