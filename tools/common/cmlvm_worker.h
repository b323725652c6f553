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
#include "lib/lvm/commit_plan.h"

struct worker_client {
	pid_t pid;
	FILE *channel;	/* NULL: not running */
};

/*
 * Runs @verb for @vg, with a further "key=value" or NULL, until it exits. Returns the code of its
 * first result, with its text in @said.
 */
int worker_client_run(const char *verb, const char *vg, const char *arg,
		      struct cm_errmsg *said) CM_MUST_CHECK;
/* The same for a step without which the command goes on. A failure is a warning. */
void worker_client_try(const char *verb, const char *vg, const char *arg);
/* Ends the worker's input, and waits until it exits. */
void worker_client_end(struct worker_client *worker);

#define COMMIT_BUSY_TRIES	15
#define COMMIT_BUSY_MS		2000

/*
 * Under the VG lock, before LVM commits in the process @lvm: starts the worker of clvmd's
 * vg_commit.h. @check_arg is "words=" and the command's options that select devices. On success,
 * end the worker before releasing the lock. After -EBUSY, release the lock and try again, because
 * clvmd needs it to stop a removed snapshot.
 */
int commit_worker_start(struct worker_client *worker, const char *vg, struct commit_plan plan,
			const char *check_arg, pid_t lvm, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
