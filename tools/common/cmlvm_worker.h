/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_worker.h - runs one of clvmd's workers as a child of a command. This works while the
 * daemon is down. daemons/clvmd/worker/work.h describes what a worker prints.
 */
#ifndef CMLVM_WORKER_H
#define CMLVM_WORKER_H

#include <stdio.h>
#include <sys/types.h>

#include "base/assert.h"
#include "base/err.h"

struct worker_client {
	pid_t pid;
	FILE *channel;	/* NULL: not running */
};

/*
 * Starts @verb for @vg, with a further "key=value" or NULL, and waits for its first result.
 * Returns that code, with its text in @said. Call worker_client_end() in any case.
 */
int worker_client_start(struct worker_client *worker, const char *verb, const char *vg,
			const char *arg, struct cm_errmsg *said) CM_MUST_CHECK;
/* Ends the worker's input, and waits until it exits. */
void worker_client_end(struct worker_client *worker);

#endif
