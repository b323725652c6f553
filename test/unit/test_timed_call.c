/* SPDX-License-Identifier: GPL-2.0-only */
/* test_timed_call.c - whatever a child does, its caller gets a true result and keeps nothing. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/timed_call.h"
#include "test/lib/tap.h"

#define LARGE_BYTES	(3U << 20)
#define BOTH_OUTPUTS	{ PROCESS_FDS(PROCESS_NULL, TIMED_CALL_OUTPUT(0), TIMED_CALL_OUTPUT(1)) }

/* Only the alarm in main() ends a wait with this limit. */
static const struct time_limit never = { .end_ms = UINT64_MAX };
static const struct time_limit over = { .end_ms = 0 };

static int returns(void *value)
{
	return *(int *)value;
}

static int stores(void *shared)
{
	*(int *)shared = 7;
	return 0;
}

static int exits(void *)
{
	_exit(0);
}

static int is_killed(void *)
{
	return raise(SIGKILL);
}

static int hangs(void *)
{
	(void)!write(STDOUT_FILENO, "half", 4);
	return pause();
}

static int reads_input(void *)
{
	return (int)read(STDIN_FILENO, &(char){ 0 }, 1);
}

static int spins(void *go)
{
	while (!*(volatile int *)go)
		;
	return 5;
}

static int writes_both(void *)
{
	static char block[LARGE_BYTES];

	for (size_t i = 0; i < sizeof(block); i++)
		block[i] = (char)(i % 251);
	return write(STDERR_FILENO, block, sizeof(block)) < 0 || write(STDOUT_FILENO, "end", 3) < 0;
}

static int writes_forever(void *)
{
	static const char block[65536];

	while (write(STDOUT_FILENO, block, sizeof(block)) > 0)
		;
	return 0;
}

static void start(struct timed_call *call, int (*fn)(void *), void *arg)
{
	if (timed_call_fork(call))
		timed_call_return(call, fn(arg));
}

static int run_with(struct timed_call *call, int (*fn)(void *), struct time_limit limit)
{
	start(call, fn, NULL);
	return timed_call_finish(call, &limit);
}

static int run(int (*fn)(void *), void *arg)
{
	struct time_limit limit = never;
	struct timed_call call = {};

	start(&call, fn, arg);
	return timed_call_finish(&call, &limit);
}

/* Waits for the end of @pid, and leaves it a zombie. */
static void end_await(pid_t pid)
{
	(void)waitid(P_PID, (id_t)pid, &(siginfo_t){ 0 }, WEXITED | WNOWAIT);
}

static bool has_child(void)
{
	return !waitid(P_ALL, 0, &(siginfo_t){ 0 }, WEXITED | WNOWAIT | WNOHANG);
}

static int open_fd_count(void)
{
	int count = 0;

	for (int fd = 0; fd < 256; fd++)
		count += fcntl(fd, F_GETFD) >= 0;
	return count;
}

static int counts_fds(void *)
{
	return open_fd_count();
}

static void test_results(void)
{
	struct timed_call killed = {};
	int *shared = shared_memory_alloc(sizeof(*shared));

	IS_INT(run(returns, &(int){ 0 }), 0, "success");
	IS_INT(run(returns, &(int){ -4096 }), -4096, "a result that no exit status holds");
	OK(!run(stores, shared) && *shared == 7, "shared memory");
	IS_INT(run(exits, NULL), -ECHILD, "a child that exits has not succeeded");
	IS_INT(run_with(&killed, is_killed, never), -ECHILD, "nor has one that is killed");
	IS_INT(WTERMSIG(killed.status), SIGKILL, "whose status tells the signal");
	IS_INT(timed_call_finish(&(struct timed_call){}, &(struct time_limit){}), -ECHILD,
	       "nor has a call that was never started");
	(void)signal(SIGCHLD, SIG_IGN);
	IS_INT(run(returns, &(int){ -EIO }), -EIO, "a failure, while SIGCHLD is ignored");
	(void)signal(SIGCHLD, SIG_DFL);
	shared_memory_free(shared, sizeof(*shared));
}

static void test_output(void)
{
	struct timed_call call = { .how = BOTH_OUTPUTS };
	size_t same = 0;

	IS_INT(run_with(&call, writes_both, never), 0, "a child writes more than a pipe holds");
	while (same < call.output[1].bytes && call.output[1].text[same] == (char)(same % 251))
		same++;
	IS_U64(same, LARGE_BYTES, "all of it arrives");
	IS_STR(call.output[0].text, "end", "apart from the other output");
	free(call.output[0].text);
	free(call.output[1].text);

	call = (struct timed_call){ .how = BOTH_OUTPUTS, .if_late = LATE_CHILD_AWAITED };
	IS_INT(run_with(&call, writes_forever, never), -EFBIG, "endless output is a failure");
	timed_calls_await_killed();
	OK(!has_child(), "and its writer is killed and awaited");
	free(call.output[0].text);
	free(call.output[1].text);
}

static void test_hang(void)
{
	struct timed_call calls[] = { { .how = BOTH_OUTPUTS }, {} };
	struct time_limit limit = { .end_ms = cm_clock_ms(), .allows_busy_node = true };

	start(&calls[0], hangs, NULL);
	start(&calls[1], returns, &(int){ 3 });
	while (calls[1].is_pending || !calls[0].output[0].bytes)
		(void)timed_calls_await(calls, CM_ARRAY_COUNT(calls), never.end_ms);
	IS_INT(calls[1].result, 3, "a child that hangs delays no other");
	IS_STR(calls[0].output[0].text, "half", "its output so far can be read");
	IS_INT(timed_call_finish(&calls[0], &limit), -ETIMEDOUT, "the wait for it ends");
	end_await(calls[0].left_pid);
	OK(!run(returns, &(int){ 0 }) && !has_child(), "it is killed, and leaves no zombie");
	free(calls[0].output[0].text);
}

static void test_left_behind(void)
{
	struct timed_call call = { .if_late = LATE_CHILD_GOES_ON };
	siginfo_t ended = { 0 };
	int input[2];

	CM_ASSERT(!pipe(input));
	call.how = (struct process){ PROCESS_FDS(input[0]) };
	IS_INT(run_with(&call, reads_input, over), -ETIMEDOUT, "a late child may go on");
	IS_INT(run_with(&call, reads_input, over), -EBUSY, "its call starts no second one");
	timed_calls_await_killed();	/* which must not wait for this child */
	CM_ASSERT(write(input[1], "ab", 2) == 2);
	(void)waitid(P_PID, (id_t)call.left_pid, &ended, WEXITED | WNOWAIT);
	IS_INT(ended.si_code, CLD_EXITED, "it ends by itself");
	IS_INT(run_with(&call, reads_input, never), 1, "and then the call works again");
	OK(!has_child(), "without a zombie");
	(void)close(input[0]);
	(void)close(input[1]);
}

/* The child is runnable until it is told to end, which is all that a starved one shows. */
static void test_starved(void)
{
	int *go = shared_memory_alloc(sizeof(*go));
	struct timed_call call = {};
	struct time_limit limit = { .end_ms = cm_clock_ms() };

	start(&call, spins, go);
	OK(!timed_call_await(&call, &limit) && !limit.extra_ms, "a fixed limit stays");
	limit = (struct time_limit){ .end_ms = cm_clock_ms(), .allows_busy_node = true };
	OK(!timed_call_await(&call, &limit), "one for a busy node ends too");
	OK(limit.extra_ms >= 4000 && !limit.has_hung, "after a runnable child has had all of it");
	*go = 1;
	limit = never;
	IS_INT(timed_call_finish(&call, &limit), 5, "the child can still answer");
	shared_memory_free(go, sizeof(*go));
}

static void test_descriptors(void)
{
	struct timed_call call = { .how = BOTH_OUTPUTS };
	int locked = memfd_create("lock", 0), other;
	struct rlimit files;
	char path[32];

	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", locked);
	other = open(path, O_RDWR);
	CM_ASSERT(other >= 0 && !flock(locked, LOCK_EX));
	IS_INT(run(counts_fds, NULL), 3, "a child has only its standard streams");
	start(&call, hangs, NULL);
	(void)timed_calls_await(&call, 1, never.end_ms);
	(void)close(locked);
	OK(!flock(other, LOCK_EX | LOCK_NB), "one that hangs keeps no lock of its caller");
	(void)close(other);
	timed_call_end(&call);
	free(call.output[0].text);

	CM_ASSERT(!getrlimit(RLIMIT_NOFILE, &files));
	CM_ASSERT(!setrlimit(RLIMIT_NOFILE, &(struct rlimit){ 0, files.rlim_max }));
	call = (struct timed_call){ .how = BOTH_OUTPUTS };
	IS_INT(run_with(&call, exits, never), -EMFILE, "a call that cannot start says why");
	CM_ASSERT(!setrlimit(RLIMIT_NOFILE, &files));
}

int main(void)
{
	int fd_count = open_fd_count();

	(void)alarm(tap_hang_limit(60));
	test_results();
	test_output();
	test_hang();
	test_left_behind();
	test_starved();
	test_descriptors();
	IS_INT(open_fd_count(), fd_count, "no descriptor is left open");
	return tap_done();
}
