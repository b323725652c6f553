/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * job.h - child processes of a worker that must never block. A job is forked without an exec, so
 * that hundreds can start at once. Its lines (work_say()) pass through the worker, whose end clvmd
 * therefore notices even while a job hangs.
 */
#ifndef CM_CLVMD_JOB_H
#define CM_CLVMD_JOB_H

#include <stdbool.h>
#include <sys/types.h>

/* Returns a descriptor that is readable when jobs_dispatch() has work, or a negative errno. */
int jobs_open(void);
/* Calls @ended for each job that has reported or exited; it may be called twice for one job. */
void jobs_dispatch(void (*ended)(pid_t pid, bool is_success));

/* Returns true in the new job, which ends with _exit(). In the worker *@pid is the job, or 0. */
bool job_fork(pid_t *pid);
/* In a job: reports its result. It may then go on with work that the worker need not wait for. */
void job_report(bool is_success);

#endif
