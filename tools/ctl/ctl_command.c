/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_command.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/daemon/paths.h"

void word_add(struct words *words, const char *word)
{
	if (words->count < WORDS_MAX)
		words->word[words->count] = word;
	words->count++;
}

bool command_run(const struct words *command)
{
	pid_t pid;
	int status;

	(void)fflush(stdout);
	errno = E2BIG;
	pid = command->count <= WORDS_MAX ? fork() : -1;
	if (!pid) {
		(void)prctl(PR_SET_PDEATHSIG, SIGINT);
		execv(CMLVM_PATH, (char *const *)command->word);
	}
	if (pid <= 0)
		perror("cmirrorctl: " CMLVM_PATH);
	if (!pid)
		_exit(127);
	return pid > 0 && waitpid(pid, &status, 0) == pid && !status;
}
