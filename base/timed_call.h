/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * timed_call.h - makes a call that may hang on a device in a child, and waits with a limit:
 *
 *	if (timed_call_fork(&call))
 *		timed_call_return(&call, device_read(path));
 *	r = timed_call_finish(&call, &limit);
 *
 * Not even SIGKILL ends a process while its I/O hangs, so a late child is left behind.
 *
 * - The result is the child's only if that has returned it and has ended.
 * - The child has only the descriptors that it is given, so it keeps no lock or pipe of the caller.
 * - Only timed_calls_await_killed() waits without a limit.
 * - A child that was left behind is reaped by the thread's next call after its end.
 */
#ifndef CM_BASE_TIMED_CALL_H
#define CM_BASE_TIMED_CALL_H

#include <stddef.h>
#include <stdint.h>

#include "base/process.h"

#define TIMED_CALLS_MAX		32U
#define TIMED_CALL_OUTPUTS	2
#define TIMED_CALL_OUTPUT_MAX	(64U << 20)	/* bytes */
/* As a descriptor in PROCESS_FDS(), this is a pipe to the call's output[@nr]. */
#define TIMED_CALL_OUTPUT(nr)	(PROCESS_NULL - 1 - (nr))

enum late_child {
	LATE_CHILD_KILLED,
	LATE_CHILD_GOES_ON,
	/* It is killed, gets a second to release its locks, and then counts as hung. */
	LATE_CHILD_AWAITED,
};

/* The caller sets the first two members and clears the others. */
struct timed_call {
	struct process how;	/* without descriptors, the child gets PROCESS_SILENT */
	enum late_child if_late;

	bool was_started, is_pending;
	/*
	 * The result is the child's, or -ETIMEDOUT until then. It is -ECHILD if the child has died
	 * or has run a program, -EFBIG after too much output, or the error of the start.
	 */
	int result;
	int status;		/* from waitpid(); the child also exits with its result */
	struct timed_call_output {
		char *text;	/* ends with a NUL, or is NULL; the caller frees it */
		size_t bytes;
		int fd;
	} output[TIMED_CALL_OUTPUTS];

	pid_t left_pid;		/* the child that timed_call_end() has given up, or 0 */

	pid_t pid;
	int *returned;
};

/* Calls that are waited for one after the other may share a limit. */
struct time_limit {
	uint64_t end_ms;	/* of cm_clock_ms() */
	/* If set, the limit moves by up to 4 s while node_is_busy() for the child and @disk. */
	bool allows_busy_node;
	dev_t disk;
	/* These are zero at first. */
	uint64_t waited_ms, extra_ms;
	bool has_hung;
};

/*
 * Starts @call, and returns true in its child. A call that is used again fails with -EBUSY until
 * its earlier child has gone.
 */
bool timed_call_fork(struct timed_call *call);
[[noreturn]] void timed_call_return(struct timed_call *call, int result);
/* Waits until @limit, ends @call, and returns its result, or -ECHILD if it was never started. */
int timed_call_finish(struct timed_call *call, struct time_limit *limit);

/* Waits only for news, which is output or the end of the child. Returns whether there is any. */
bool timed_call_await(struct timed_call *call, struct time_limit *limit);
/* Waits for news of up to TIMED_CALLS_MAX started calls. With an @end_ms of 0, it only looks. */
bool timed_calls_await(struct timed_call *calls, size_t count, uint64_t end_ms);
/* Gives up a child that has not ended, as @if_late says. The result and the output stay. */
void timed_call_end(struct timed_call *call);

/*
 * Waits until every hung LATE_CHILD_AWAITED has gone, so that periodic work does not add one each
 * time. The caller must hold nothing that a recovery needs.
 */
void timed_calls_await_killed(void);

/* Returns @bytes of zeros that a child can write to, or NULL. A late child may still write. */
void *shared_memory_alloc(size_t bytes);
void shared_memory_free(void *shared, size_t bytes);

#endif
