/* SPDX-License-Identifier: GPL-2.0-only */
/* process.h - the one way to start a child. For programs of one thread. */
#ifndef CM_PROCESS_H
#define CM_PROCESS_H

#include <sys/types.h>

#define PROCESS_NULL (-2)	/* as a descriptor: /dev/null */
#define PROCESS_SILENT PROCESS_NULL, PROCESS_NULL, PROCESS_NULL
#define PROCESS_FDS(...) \
	.fd = { __VA_ARGS__ }, .fd_count = sizeof((int[]){ __VA_ARGS__ }) / sizeof(int)

struct process {
	/* What becomes descriptor 0, 1 and so on. If any are given, all others are closed. */
	int fd[6];
	unsigned int fd_count;
	const char *name;	/* for ps, or NULL */
	int orphan_signal;	/* which it gets when the parent ends, or 0 */
	bool blocks_signals;
};

/* As fork(). A child that cannot be set up exits with 126. Allocates nothing. */
pid_t process_fork(struct process how);

/* The same for a program, which inherits no signal mask. It exits with 127 if it is missing. */
pid_t process_spawn(const char *path, char *const *argv, struct process how);

/*
 * Runs @fn(@arg) in a child, waits without a limit, and returns the wait status or -1. SIGINT,
 * SIGTERM and SIGHUP are passed on to the child. *@passed is the last of them, or 0.
 */
int process_run(int (*fn)(const void *arg), const void *arg, struct process how, int *passed);

/*
 * The same for a program with our standard streams. A signal then reaches the caller too.
 * Returns the exit code; or -1 if the program was killed, or could not start and has said so.
 */
int process_run_program(const char *path, char *const *argv, int orphan_signal);

#endif
