/* SPDX-License-Identifier: GPL-2.0-only */
/* cluster_request.h - the client of the requests that clvmd passes to all nodes. Blocks. */
#ifndef CM_DAEMON_CLUSTER_REQUEST_H
#define CM_DAEMON_CLUSTER_REQUEST_H

#include "lib/daemon/ctl.h"

/* How long clvmd waits for the replies to "checkpoint-seen". */
#define CHECKPOINT_TELL_S	3	/* ordinary work waits for it, and needs no answer */
#define CHECKPOINT_ASK_S	20	/* with 0:0; a busy node may be the only one that knows */
/* And for those to "vg-starting" and "vg-fate", whose callers can do without. */
#define VG_QUESTION_S		8

/*
 * Sends one of the texts of daemons/clvmd/loop/host_request.c. @line, unless it is NULL, gets the
 * keys node, nodeid, code and text of each node, in this order. Returns as ctl_client_call().
 */
int cluster_request(int timeout_s, ctl_line_fn *line, void *ctx, struct cm_errmsg *err,
		    const char *fmt, ...) CM_PRINTF(5, 6);

#endif
