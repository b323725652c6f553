/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_jobs.h - runs, several at a time, each in a process of its own: a failed assertion of the
 * core is a failed run, and nothing of it is left for the next.
 *
 * What came of them is told in the order they were started in, whichever ends first.
 */
#ifndef CM_TEST_SIM_JOBS_H
#define CM_TEST_SIM_JOBS_H

#include "test/sim/sim.h"

struct sim_job {
	struct sim_opts opts;
	bool is_good;
	int status;			/* of waitpid(); what else there is to say: */
	struct sim_result *result;
};

/* @job is gone when it returns. */
typedef void sim_job_fn(const struct sim_job *job, void *arg);

void sim_jobs_init(uint32_t at_a_time);		/* 0 = one for each processor */

/*
 * Returns when the run has begun; that may take until another has ended. @ended is called from
 * here, from a later call, or from sim_jobs_drain(). What the run says on stderr comes just before
 * it; nothing does if @is_quiet.
 */
void sim_jobs_start(const struct sim_opts *opts, bool is_quiet, sim_job_fn *ended, void *arg);

void sim_jobs_drain(void);			/* until all have ended */

/* Ends this process with SIGPROF after that much processor time, however low its priority is. */
void sim_limit_cpu(uint32_t limit_s);

#endif
