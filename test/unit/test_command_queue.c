/* SPDX-License-Identifier: GPL-2.0-only */
/* test_command_queue.c - lib/daemon/command_queue.h, with a process for each command. */
#include <glob.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/process.h"
#include "lib/daemon/command_queue.h"
#include "test/lib/tap.h"

#define RUNNING		((int)COMMAND_QUEUE_RUNNING)
#define COMMANDS	(2 * RUNNING + 4)
#define NEVER_MS	3600000U
#define QUIET_MS	300

enum manner { STAYS, LEAVES, BYPASSES };

static char dir[] = "/tmp/test_command_queue.XXXXXX";
static pid_t command[COMMANDS];
static int started[2];	/* a pipe, with the number of each command that runs */

static bool has_place(pid_t pid)
{
	char pattern[sizeof(dir) + 16];
	glob_t found;

	(void)snprintf(pattern, sizeof(pattern), "%s/*.%08x", dir, pid);
	if (glob(pattern, 0, NULL, &found))
		return false;
	globfree(&found);
	return true;
}

static void command_start(int nr, enum manner manner, unsigned int stall_ms)
{
	command[nr] = process_fork((struct process){ .orphan_signal = SIGKILL });
	if (!command[nr]) {
		if (manner == BYPASSES)
			command_queue_bypass();
		command_queue_enter(dir, stall_ms);
		command_queue_enter(dir, stall_ms);	/* as a command that it starts would */
		if (manner == LEAVES)
			command_queue_leave();
		if (write(started[1], &nr, sizeof(nr)) > 0)
			pause();
		_exit(0);
	}
	while (manner == STAYS && !has_place(command[nr]))
		(void)poll(NULL, 0, 2);
	(void)poll(NULL, 0, 2);	/* the order is by milliseconds */
}

static void command_end(int nr)
{
	if (command[nr] > 0 && !kill(command[nr], SIGKILL))
		(void)waitpid(command[nr], NULL, 0);
	command[nr] = 0;
}

/* The number of the next command that runs, or -1. */
static int next_started(int wait_ms)
{
	int nr;

	if (poll(&(struct pollfd){ .fd = started[0], .events = POLLIN }, 1, wait_ms) != 1 ||
	    read(started[0], &nr, sizeof(nr)) <= 0)
		return -1;
	return nr;
}

static void test_order(int wait_ms)
{
	int count = 0;

	for (int nr = 0; nr < RUNNING + 3; nr++)
		command_start(nr, STAYS, NEVER_MS);
	for (int i = 0; i < RUNNING; i++)
		count += (unsigned int)next_started(wait_ms) < RUNNING;
	IS_INT(count, RUNNING, "the first commands run");
	IS_INT(next_started(QUIET_MS), -1, "the others wait");
	command_start(RUNNING + 3, BYPASSES, NEVER_MS);
	IS_INT(next_started(wait_ms), RUNNING + 3, "recovery does not");
	command_end(3);
	IS_INT(next_started(wait_ms), RUNNING, "the oldest follows one that is killed");
	command_end(RUNNING + 1);
	IS_INT(next_started(QUIET_MS), -1, "the end of one that waits starts none");
	command_end(0);
	IS_INT(next_started(wait_ms), RUNNING + 2, "and it is skipped");
}

static void test_stall(int wait_ms)
{
	uint64_t begin_ms = cm_clock_ms();

	command_start(RUNNING + 4, STAYS, 2 * QUIET_MS);
	IS_INT(next_started(wait_ms), RUNNING + 4, "commands that never end lose their places");
	OK(cm_clock_ms() - begin_ms >= 2 * (uint64_t)QUIET_MS, "after the limit");
}

static void test_leave(int wait_ms)
{
	for (int nr = 0; nr < COMMANDS; nr++)
		command_end(nr);
	for (int nr = 0; nr <= RUNNING; nr++) {
		command_start(nr, LEAVES, NEVER_MS);
		IS_INT(next_started(wait_ms), nr, "a place that was given up is free");
	}
}

int main(void)
{
	int wait_ms = (int)tap_hang_limit(5) * 1000;
	char *const remove[] = { "rm", "-r", dir, NULL };

	alarm(tap_hang_limit(60));
	if (!OK(mkdtemp(dir) && !pipe(started), "a directory"))
		return tap_done();
	test_order(wait_ms);
	test_stall(wait_ms);
	test_leave(wait_ms);
	for (int nr = 0; nr < COMMANDS; nr++)
		command_end(nr);
	(void)process_run_program("/bin/rm", remove, SIGKILL);
	return tap_done();
}
