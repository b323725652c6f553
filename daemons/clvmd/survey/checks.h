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

#include "lib/report/overview/doc.h"

/* Returns 0 or a negative code, and may add members to @answer. */
typedef int check_fn(const char *argument, json_t *answer);

/* Zero at first, but for the first two members. For a process that ends soon: nothing is freed. */
struct checks {
	const char *lock_dir;
	uint64_t end_ms;	/* of cm_clock_ms() */
	struct check *first;
	json_t *answers;
	uint64_t waited_ms, extra_ms;
	bool has_hung;
	int fd;
};

/* @name is a file name. The strings are borrowed until checks_start(). */
void checks_add(struct checks *checks, const char *name, check_fn *fn, const char *argument);
void checks_start(struct checks *checks);
/*
 * Returns the result of the check, or -ETIMEDOUT soon after the deadline. That moves by up to 4 s
 * while no processor is idle.
 */
int checks_result(struct checks *checks, const char *name);
/* It also moves while @disk completes other requests, but not while that holds one. */
int checks_disk_result(struct checks *checks, const char *name, dev_t disk);
/* After checks_result(). NULL if there is none. */
json_t *checks_answer(const struct checks *checks, const char *name);

struct checks_load {
	uint64_t idle;			/* the time of all processors */
	uint64_t completed, in_flight;	/* the requests of the disk, if there is one */
};

/* Does the load between two samples explain a missing answer? Pure. */
bool checks_are_crowded_out(struct checks_load before, struct checks_load after);

#endif
