/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_spawn.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tools/cmlvm/cli/cmlvm_stock.h"

int spawn_wait(const char *path, const struct args *words)
{
	int status = 0;
	pid_t pid;

	(void)fflush(NULL);
	pid = fork();
	if (!pid) {
		(void)close_range(STDERR_FILENO + 1, ~0U, 0); /* LVM warns of inherited ones */
		(void)execv(path, words->word);
	}
	while (pid > 0 && waitpid(pid, &status, 0) < 0)
		if (errno != EINTR)
			pid = -1;
	if (pid <= 0)
		(void)fprintf(stderr, "  Cannot run %s: %s.\n", words->word[0], strerror(errno));
	if (!pid)
		_exit(STOCK_FAILED);
	return pid > 0 && WIFEXITED(status) ? WEXITSTATUS(status) : STOCK_FAILED;
}
