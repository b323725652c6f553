/* SPDX-License-Identifier: GPL-2.0-only */
/* job.c - see job.h. */
#include "daemons/clvmd/job.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemons/clvmd/child.h"
#include "daemons/clvmd/work.h"

enum { WORKER_END, JOB_END };
static int channel[2];

int jobs_open(void)
{
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel))
		return -errno;
	return channel[WORKER_END];
}

static void lines_dispatch(void (*ended)(pid_t pid, bool is_success))
{
	char line[CHILD_LINE_MAX];
	ssize_t len;

	while ((len = recv(channel[WORKER_END], line, sizeof(line), MSG_DONTWAIT)) > 0) {
		line[len - 1] = '\0';
		if (!strncmp(line, "result ", 7))
			ended((pid_t)strtol(line + 8, NULL, 10), line[7] == '1');
		else
			work_say("%s", line);
	}
}

void jobs_dispatch(void (*ended)(pid_t pid, bool is_success))
{
	for (;;) {
		pid_t pid = waitpid(-1, NULL, WNOHANG);

		lines_dispatch(ended);	/* a job's report comes before its exit */
		if (pid <= 0)
			return;
		ended(pid, false);
	}
}

bool job_fork(pid_t *pid)
{
	pid_t child = fork();

	*pid = child > 0 ? child : 0;
	if (child)
		return false;
	(void)close(channel[WORKER_END]);
	(void)dup2(channel[JOB_END], STDOUT_FILENO);
	return true;
}

void job_report(bool is_success)
{
	work_say("result %d %ld", is_success, (long)getpid());
}
