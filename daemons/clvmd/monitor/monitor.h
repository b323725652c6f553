/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * monitor.h - clvmd's one permanent worker. It keeps the model current, asks the planner, and runs
 * the jobs. It reads no disk itself, and takes a daemon's reply only once that has begun to arrive.
 */
#ifndef CM_CLVMD_MONITOR_H
#define CM_CLVMD_MONITOR_H

#include "daemons/clvmd/worker/work.h"

/* words= has no_path_timeout, repair_delay, and whether the latter is set. */
extern const struct work_ops work_monitor_ops;

#endif
