/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * checks.h - asks daemons and PVs all at once, in the threads of a child process.
 *
 * A check that hangs is left running: a read cannot be killed, and dlm_controld does not ignore
 * SIGPIPE. It holds a lock, so that further checks of that name fail at once until it has ended.
 */
#ifndef CM_CLVMD_CHECKS_H
#define CM_CLVMD_CHECKS_H

#include <sys/types.h>

#include "base/timed_call.h"
#include "lib/report/overview/doc.h"

/* Returns 0 or a negative code, and may add members to @answer. */
typedef int check_fn(const char *argument, json_t *answer);

/* Zero at first, but for the first two members. For a process that ends soon: nothing is freed. */
struct checks {
	const char *lock_dir;
	struct time_limit limit;
	struct check *first;
	json_t *answers;
	struct timed_call call;
	size_t parsed_bytes;	/* of its output */
};

/* @name is a file name. The strings are borrowed until checks_start(). */
void checks_add(struct checks *checks, const char *name, check_fn *fn, const char *argument);
void checks_start(struct checks *checks);
/* Returns the result of the check, or -ETIMEDOUT soon after the limit, which a busy node moves. */
int checks_result(struct checks *checks, const char *name);
/* Does the same for a check that reads @disk, whose requests then count for node_is_busy(). */
int checks_disk_result(struct checks *checks, const char *name, dev_t disk);
/* After checks_result(). NULL if there is none. */
json_t *checks_answer(const struct checks *checks, const char *name);

#endif
