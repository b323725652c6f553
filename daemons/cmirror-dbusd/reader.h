/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * reader.h - the process that stays root, to ask cmirrord and device-mapper. It never sees the bus,
 * and does nothing but the orders of order.h, at their pace, whoever has taken over the other end.
 */
#ifndef CM_DBUSD_READER_H
#define CM_DBUSD_READER_H

#include <stdbool.h>
#include <sys/types.h>

#include "base/assert.h"
#include "base/err.h"

/* Its exit status. */
enum reader_end { READER_END_ALONE, READER_END_START, READER_END_NONSENSE };

/*
 * Fork it, before any thread is started. It ends when @fd is closed, once the order at hand is
 * done. @socket: cmirrord's.
 *
 * Returns 0, or negative errno with @err.
 */
int reader_start(const char *socket, bool keeps_stderr, pid_t *pid, int *fd,
		 struct cm_errmsg *err) CM_MUST_CHECK;
/* Likewise the runner, which takes only the orders of command.h. These can take minutes. */
int runner_start(bool keeps_stderr, pid_t *pid, int *fd, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
