/* SPDX-License-Identifier: GPL-2.0-only */
/* test_busy_node.c - when a late child gets more time, and what is sampled to decide that. */
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/busy_node.h"
#include "base/process.h"
#include "base/sysfs.h"
#include "test/lib/tap.h"

#define LOAD(idle, done, held, ...) \
	{ .idle_ticks = (idle), .completed = (done), .in_flight = (held), __VA_ARGS__ }
#define LATER		.time_ms = 500
#define RUNNABLE	.is_child_runnable = true
#define BLOCKED		.is_child_blocked = true

static void test_rule(void)
{
	static const struct {
		struct node_load before, after;
		bool waits;
		const char *name;
	} cases[] = {
		{ LOAD(5, 0, 0), LOAD(5, 0, 0, LATER), true, "a daemon on a busy node" },
		{ LOAD(5, 0, 0), LOAD(6, 0, 0, LATER), false, "a daemon on an idle node" },
		{ LOAD(5, 9, 0), LOAD(5, 9, 0, LATER), true, "a busy node has not asked the PV" },
		{ LOAD(5, 9, 0), LOAD(5, 9, 1, LATER), true, "or only just" },
		{ LOAD(5, 9, 1), LOAD(5, 9, 1, LATER), false, "a PV that hangs on a busy node" },
		{ LOAD(5, 9, 0), LOAD(6, 9, 0, LATER), false, "a suspended PV on an idle node" },
		{ LOAD(5, 9, 8), LOAD(6, 10, 8, LATER), true, "a PV that serves others" },
		{ LOAD(5, 0, 0), LOAD(6, 0, 0, LATER, RUNNABLE), true,
		  "a starved child beside an idle processor" },
		{ LOAD(5, 9, 1), LOAD(5, 9, 1, LATER, RUNNABLE), false,
		  "a starved child whose PV hangs" },
		{ LOAD(5, 0, 0), LOAD(5, 0, 0, LATER, BLOCKED), false,
		  "a child that hangs in the kernel of a busy node" },
		{ LOAD(5, 9, 1), LOAD(6, 9, 1), true, "samples that are too close" },
		{ LOAD(5, 0, 0), LOAD(5, 0, 0, BLOCKED), false, "which excuse no blocked child" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++)
		IS_INT(node_is_busy(cases[i].before, cases[i].after), cases[i].waits, "%s",
		       cases[i].name);
}

static void *idle_run(void *arg)
{
	(void)pause();
	return arg;
}

/* The parent of a vfork() is in state D until its child ends, as it would be in a hung read. */
[[noreturn]] static void child_block(bool has_thread, int started_fd)
{
	pthread_t thread;

	CM_ASSERT(!has_thread || !pthread_create(&thread, NULL, idle_run, NULL));
	if (!vfork())	/* NOLINT(*-vfork,*.vfork) */
		_exit(write(started_fd, "", 1) < 0 || read(started_fd, &(char){ 0 }, 1) < 0);
	_exit(0);
}

static bool is_seen_blocked(bool has_thread)
{
	int pair[2];
	bool is_blocked;
	char state[256];
	pid_t pid;

	CM_ASSERT(!socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
	pid = process_fork((struct process){ PROCESS_FDS(pair[1]) });
	if (!pid)
		child_block(has_thread, STDIN_FILENO);
	CM_ASSERT(read(pair[0], state, 1) == 1);
	while (cm_sysfs_line(state, sizeof(state), "/proc/%d/stat", (int)pid) &&
	       !strstr(state, ") D"))
		(void)poll(NULL, 0, 10);
	is_blocked = node_load_sample(pid, 0).is_child_blocked;
	(void)close(pair[0]);
	(void)close(pair[1]);
	(void)waitpid(pid, NULL, 0);
	return is_blocked;
}

int main(void)
{
	struct node_load own = node_load_sample(getpid(), 0);

	(void)alarm(tap_hang_limit(60));
	test_rule();
	OK(own.is_child_runnable && !own.is_child_blocked, "a running process is runnable");
	OK(own.idle_ticks, "the idle time is read");
	OK(is_seen_blocked(false), "a process in state D is blocked");
	OK(!is_seen_blocked(true), "but not if it has another thread");
	return tap_done();
}
