/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/aside.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/process.h"
#include "base/sysfs.h"

#define DONE_FD	3	/* in the child: where no library writes */
#define BUSY_WAIT_MS	4000
#define BUSY_STEP_MS	250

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

static bool is_runnable(pid_t pid)
{
	char line[128];
	const char *name_end;

	(void)cm_sysfs_line(line, sizeof(line), "/proc/%d/stat", (int)pid);
	name_end = strrchr(line, ')');
	return name_end && !strncmp(name_end, ") R", 3);
}

/* Returns as poll(). A child that only waits for a processor does not hang. */
static int child_await(pid_t pid, struct pollfd *done, int wait_ms)
{
	for (int extra_ms = 0;; extra_ms += BUSY_STEP_MS, wait_ms = BUSY_STEP_MS) {
		int ready;

		while ((ready = poll(done, 1, wait_ms)) < 0 && errno == EINTR)
			;
		if (ready)
			return ready;
		if (extra_ms >= BUSY_WAIT_MS || !is_runnable(pid))
			return poll(done, 1, 0);
	}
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
	if (pid > 0)
		ready = child_await(pid, &done, wait_ms);
	(void)close(fds[0]);
	if (ready > 0) {
		(void)waitpid(pid, NULL, 0);
		return done.revents & POLLIN;
	}
	if (pid > 0 && !kill(pid, SIGKILL))
		aside->hanging = pid;
	return false;
}
