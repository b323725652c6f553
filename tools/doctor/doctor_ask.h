/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doctor_ask.h - questions that may never be answered.
 *
 * Each is asked by a process of its own, which has nothing open but a pipe to us: one that sleeps
 * in the kernel for ever keeps neither us from ending, nor whoever reads our output. For a process
 * of one thread.
 */
#ifndef CM_TOOLS_DOCTOR_ASK_H
#define CM_TOOLS_DOCTOR_ASK_H

#include <stddef.h>
#include <stdio.h>

#define ASK_COUNT_MAX	32u
#define ASK_TEXT_MAX	(64u << 20)	/* bytes of an answer; who says more has failed */
#define ASK_ABSENT	127		/* as a shell has it: no such program */
#define ASK_STUCK	(-1)

struct question {
	/* A program, sought in PATH and then in the system's folders; or, with NULL here, a
	 * function, which returns the exit status. */
	const char *const *argv;
	int (*look)(FILE *out);
};

struct answer {
	int status;	/* of its exit, 128 + a signal, or ASK_STUCK: given up and killed */
	char *text;	/* stdout and stderr; free() it. NULL: nothing */
};

/*
 * Ask @count questions at once. Those that are left are given up when nothing has ended for
 * @patience_ms, so that a slow machine is not taken for a stuck one; or after three times as long.
 */
void ask_all(const struct question *question, struct answer *answer, size_t count,
	     unsigned int patience_ms);

#endif
