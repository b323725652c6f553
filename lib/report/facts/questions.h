/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * questions.h - questions that may never be answered.
 *
 * Each is asked in a timed call (base/timed_call.h). For a process of one thread.
 */
#ifndef CM_REPORT_QUESTIONS_H
#define CM_REPORT_QUESTIONS_H

#include <stddef.h>

#define ASK_ABSENT	127		/* as a shell has it: no such program */
#define ASK_STUCK	(-1)

struct question {
	/* A program, sought in PATH and then in the system's folders; or, with NULL here, a
	 * function, which returns the exit status. */
	const char *const *argv;
	int (*look)(unsigned int argument);
	unsigned int argument;
};

#define PROGRAM(...) { .argv = (const char *const[]){ __VA_ARGS__, NULL } }

struct answer {
	int status;	/* of its exit, 128 + a signal, or ASK_STUCK: given up and killed */
	char *text;	/* stdout and stderr; free() it. NULL: nothing */
};

/*
 * Asks up to TIMED_CALLS_MAX questions at once. Those that are left are given up when nothing has
 * ended for @patience_ms, so that a slow machine is not taken for a stuck one; or after three times
 * as long.
 */
void ask_all(const struct question *question, struct answer *answer, size_t count,
	     unsigned int patience_ms);

/* Returns the last line that is not blank, without its indentation; or "no output". */
const char *answer_last_line(const struct answer *answer);

#endif
