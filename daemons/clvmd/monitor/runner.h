/* SPDX-License-Identifier: GPL-2.0-only */
/* runner.h - runs the jobs that the planner has started, and gives it their results. */
#ifndef CM_CLVMD_RUNNER_H
#define CM_CLVMD_RUNNER_H

#include "daemons/clvmd/planner/planner.h"

/* Returns 0, and a descriptor that is readable when runner_collect() has work; or an errno. */
int runner_open(int *fd) CM_MUST_CHECK;
/* Launches the new jobs, and kills the overdue ones. */
void runner_dispatch(struct model *model);
void runner_collect(struct model *model);
/* The main loop has ended the job of this @name. */
void runner_answered(struct model *model, const char *name, const struct model_lv *lv, int result);

#endif
