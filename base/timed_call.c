/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/timed_call.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/pidfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/busy_node.h"
#include "base/clock.h"
#include "base/pool.h"

#define READ_BYTES	65536U
#define LEAST_WAIT_MS	200U	/* in all: until the caller sleeps, a daemon may not get to run */
#define BUSY_WAIT_MS	4000U
#define BUSY_STEP_MS	500U
#define KILL_WAIT_MS	1000U
#define HUNG_STEP_MS	500
#define RECHECK_MS	20U	/* for the end of a child, if there is no pidfd to tell it */

struct left_child {
	pid_t pid;		/* 0 in a free entry */
	bool is_awaited;
};

static thread_local struct pool left_children;

void *shared_memory_alloc(size_t bytes)
{
	void *shared = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	return shared == MAP_FAILED ? NULL : shared;
}

void shared_memory_free(void *shared, size_t bytes)
{
	if (shared)
		(void)munmap(shared, bytes);
}

/* ---- children that were left behind ---- */

static bool left_child_is_free(const void *child)
{
	return !((const struct left_child *)child)->pid;
}

/* Reaps those that have ended, and returns whether an awaited one is still there. */
static bool left_children_reap(void)
{
	bool has_awaited = false;

	pool_for_each(struct left_child, child, &left_children) {
		if (child->pid && waitpid(child->pid, NULL, WNOHANG))
			child->pid = 0;
		has_awaited |= child->pid && child->is_awaited;
	}
	return has_awaited;
}

void timed_calls_await_killed(void)
{
	while (left_children_reap())
		(void)poll(NULL, 0, HUNG_STEP_MS);
}

/* ---- starting and collecting ---- */

static void fd_close(int *fd)
{
	if (*fd >= 0)
		(void)close(*fd);
	*fd = -1;
}

static void call_conclude(struct timed_call *call, int result)
{
	for (int nr = 0; nr < TIMED_CALL_OUTPUTS; nr++)
		fd_close(&call->output[nr].fd);
	shared_memory_free(call->returned, sizeof(*call->returned));
	call->returned = NULL;
	call->result = result;
	call->is_pending = false;
}

/* Returns as fork(), or a negative errno. The parent has to close the pipes' ends in @write_fd. */
static pid_t child_fork(struct timed_call *call, int write_fd[TIMED_CALL_OUTPUTS])
{
	struct process how = call->how;
	pid_t pid;

	if (!how.fd_count)
		for (; how.fd_count <= STDERR_FILENO; how.fd_count++)
			how.fd[how.fd_count] = PROCESS_NULL;
	for (unsigned int i = 0; i < how.fd_count; i++) {
		int ends[2], nr = TIMED_CALL_OUTPUT(0) - how.fd[i];

		if (nr < 0)
			continue;
		CM_ASSERT(nr < TIMED_CALL_OUTPUTS);
		if (write_fd[nr] < 0) {
			if (pipe2(ends, O_CLOEXEC))
				return -errno;
			call->output[nr].fd = ends[0];
			write_fd[nr] = ends[1];
		}
		how.fd[i] = write_fd[nr];
	}
	/* An exit status would not do: it is lost if SIGCHLD is ignored, and holds no errno. */
	call->returned = shared_memory_alloc(sizeof(*call->returned));
	if (!call->returned)
		return -ENOMEM;
	*call->returned = -ECHILD;
	pid = process_fork(how);
	return pid < 0 ? -errno : pid;
}

bool timed_call_fork(struct timed_call *call)
{
	int write_fd[TIMED_CALL_OUTPUTS] = { -1, -1 };
	pid_t pid = -EBUSY;

	CM_ASSERT(!call->pid);
	call->was_started = call->is_pending = true;
	call->result = -ETIMEDOUT;
	call->output[0] = call->output[1] = (struct timed_call_output){ .fd = -1 };
	(void)left_children_reap();
	if (!call->left_pid || waitpid(call->left_pid, NULL, WNOHANG)) {
		call->left_pid = 0;
		pid = child_fork(call, write_fd);
	}
	if (!pid)
		return true;
	for (int nr = 0; nr < TIMED_CALL_OUTPUTS; nr++)
		fd_close(&write_fd[nr]);
	if (pid < 0)
		call_conclude(call, pid);
	else
		call->pid = pid;
	return false;
}

void timed_call_return(struct timed_call *call, int result)
{
	*call->returned = result;
	_exit(result);
}

static int output_read(struct timed_call_output *output)
{
	char *text = realloc(output->text, output->bytes + READ_BYTES + 1);
	ssize_t got;

	if (!text)
		return -ENOMEM;
	output->text = text;
	got = TEMP_FAILURE_RETRY(read(output->fd, text + output->bytes, READ_BYTES));
	if (got > 0)
		output->bytes += (size_t)got;
	else
		fd_close(&output->fd);
	text[output->bytes] = '\0';
	return output->bytes < TIMED_CALL_OUTPUT_MAX ? 0 : -EFBIG;
}

static bool has_open_output(const struct timed_call *call)
{
	return call->output[0].fd >= 0 || call->output[1].fd >= 0;
}

/* Takes the output that is @ready, and after all of it the result. Returns whether it took any. */
static bool call_collect(struct timed_call *call, const struct pollfd *ready)
{
	bool has_news = false;

	for (int nr = 0; nr < TIMED_CALL_OUTPUTS; nr++) {
		int r;

		if (call->output[nr].fd < 0 || !ready[nr].revents)
			continue;
		has_news = true;
		r = output_read(&call->output[nr]);
		if (r) {
			call_conclude(call, r);
			return true;
		}
	}
	if (has_open_output(call) || !waitpid(call->pid, &call->status, WNOHANG))
		return has_news;
	call->pid = 0;
	call_conclude(call, *call->returned);
	return true;
}

/* ---- waiting ---- */

/* Polls once. A pidfd lasts only that long, because a caller may have a thousand children. */
static bool calls_poll(struct timed_call *calls, size_t count, uint64_t wait_ms)
{
	struct pollfd ready[TIMED_CALLS_MAX * TIMED_CALL_OUTPUTS];
	int pidfd[TIMED_CALLS_MAX];
	bool has_news = false;

	for (size_t i = 0; i < count; i++) {
		struct pollfd *own = &ready[i * TIMED_CALL_OUTPUTS];

		for (int nr = 0; nr < TIMED_CALL_OUTPUTS; nr++)
			own[nr] = (struct pollfd){ calls[i].output[nr].fd, .events = POLLIN };
		pidfd[i] = -1;
		if (!wait_ms || !calls[i].is_pending || has_open_output(&calls[i]))
			continue;
		own[0].fd = pidfd[i] = pidfd_open(calls[i].pid, 0);
		if (pidfd[i] < 0)
			wait_ms = MIN(wait_ms, RECHECK_MS);
	}
	(void)poll(ready, count * TIMED_CALL_OUTPUTS, (int)MIN(wait_ms, INT_MAX));
	for (size_t i = 0; i < count; i++) {
		fd_close(&pidfd[i]);
		if (calls[i].is_pending)
			has_news |= call_collect(&calls[i], &ready[i * TIMED_CALL_OUTPUTS]);
	}
	return has_news;
}

bool timed_calls_await(struct timed_call *calls, size_t count, uint64_t end_ms)
{
	bool is_any_pending = false;

	CM_ASSERT(count <= TIMED_CALLS_MAX);
	for (size_t i = 0; i < count; i++)
		is_any_pending |= calls[i].is_pending;
	while (is_any_pending) {
		uint64_t now_ms = cm_clock_ms();

		if (calls_poll(calls, count, end_ms - MIN(end_ms, now_ms)))
			return true;
		if (now_ms >= end_ms)
			break;
	}
	return false;
}

bool timed_call_await(struct timed_call *call, struct time_limit *limit)
{
	if (!limit->allows_busy_node)
		return timed_calls_await(call, 1, limit->end_ms);
	if (timed_calls_await(call, 1, 0))
		return true;
	while (call->is_pending) {
		struct node_load before = node_load_sample(call->pid, limit->disk);
		uint64_t now_ms = cm_clock_ms();
		uint64_t least_ms = now_ms + LEAST_WAIT_MS - MIN(limit->waited_ms, LEAST_WAIT_MS);
		uint64_t end_ms = MAX(least_ms, limit->end_ms + limit->extra_ms);
		bool has_news = timed_calls_await(call, 1, end_ms);

		limit->waited_ms += cm_clock_ms() - now_ms;
		if (has_news || limit->has_hung || limit->extra_ms >= BUSY_WAIT_MS)
			return has_news;
		if (!node_is_busy(before, node_load_sample(call->pid, limit->disk))) {
			limit->has_hung = true;
			return timed_calls_await(call, 1, 0);	/* it may have ended just now */
		}
		limit->extra_ms = cm_clock_ms() + BUSY_STEP_MS - limit->end_ms;
	}
	return false;
}

void timed_call_end(struct timed_call *call)
{
	struct pollfd ended = { .fd = -1, .events = POLLIN };
	struct left_child *child;

	if (!call->pid)
		return;
	call_conclude(call, call->result);
	if (call->if_late != LATE_CHILD_GOES_ON)
		(void)kill(call->pid, SIGKILL);
	if (call->if_late == LATE_CHILD_AWAITED) {
		ended.fd = pidfd_open(call->pid, 0);
		(void)poll(&ended, 1, KILL_WAIT_MS);
		fd_close(&ended.fd);
	}
	child = pool_take(&left_children, sizeof(*child), left_child_is_free);
	if (child)
		*child = (struct left_child){ call->pid, call->if_late == LATE_CHILD_AWAITED };
	call->left_pid = call->pid;
	call->pid = 0;
	(void)left_children_reap();
}

int timed_call_finish(struct timed_call *call, struct time_limit *limit)
{
	while (timed_call_await(call, limit))
		;
	timed_call_end(call);
	return call->was_started ? call->result : -ECHILD;
}
