/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/aside.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/process.h"

#define DONE_FD	3	/* in the child: where no library writes */

void *aside_alloc(size_t bytes)
{
	void *shared = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	return shared == MAP_FAILED ? NULL : shared;
}

void aside_free(void *shared, size_t bytes)
{
	if (shared)
		(void)munmap(shared, bytes);
}

bool aside_run(struct aside *aside, void (*fn)(void *ctx), void *ctx, int wait_ms)
{
	struct pollfd done = {.events = POLLIN};
	int fds[2], ready = 0;
	pid_t pid;

	if (aside->hanging && waitpid(aside->hanging, NULL, WNOHANG))
		aside->hanging = 0;
	if (aside->hanging || pipe2(fds, O_CLOEXEC))
		return false;
	/* Not stdout: whoever reads that waits for its last holder. */
	pid = process_fork((struct process){ PROCESS_FDS(PROCESS_SILENT, fds[1]) });
	if (!pid) {
		fn(ctx);
		_exit(write(DONE_FD, "", 1) != 1);
	}
	(void)close(fds[1]);
	done.fd = fds[0];
	while (pid > 0 && (ready = poll(&done, 1, wait_ms)) < 0 && errno == EINTR)
		;
	(void)close(fds[0]);
	if (ready > 0) {
		(void)waitpid(pid, NULL, 0);
		return done.revents & POLLIN;
	}
	if (pid > 0 && !kill(pid, SIGKILL))
		aside->hanging = pid;
	return false;
}
