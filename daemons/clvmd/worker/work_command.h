/* SPDX-License-Identifier: GPL-2.0-only */
/* work_command.h - the workers for a command that was given on another node. */
#ifndef CM_WORK_COMMAND_H
#define CM_WORK_COMMAND_H

#include "daemons/clvmd/worker/work.h"

/* The request "lv-use DM_UUID". Its note is "temporary", "exclusive", "shared" or empty. */
extern const struct work_ops work_lv_use_ops;
/* Runs cmlvm for lib/daemon/command_stream.h, and outlives it. Its note is the exit code. */
extern const struct work_ops work_command_ops;
/* The same for cmirrorctl report --local. The words are its time limit in seconds. */
extern const struct work_ops work_report_ops;

#endif
