/* SPDX-License-Identifier: GPL-2.0-only */
/* vg_jobs.h - runs a periodic check in one process per VG, so that a hung PV stops only its own. */
#ifndef CM_CLVMD_VG_JOBS_H
#define CM_CLVMD_VG_JOBS_H

#include <stdbool.h>

#include "base/err.h"

/*
 * Calls @check every @interval_ms in a job (job.h) for each VG that has a record. Runs until clvmd
 * closes the standard input. Returns 0, or a negative errno with @err.
 */
int vg_jobs_run(void (*check)(void), int interval_ms, struct cm_errmsg *err);
/* In @check: does this LV belong to the job's VG? */
bool vg_job_covers(const char *dm_uuid);

#endif
