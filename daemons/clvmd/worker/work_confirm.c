/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_confirm.c - tells this node's cmirrord that the old machine of a node id is off, and waits
 * until the coordinators have merged its dirty bits. The note is the number of such mirrors.
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/daemon/ctl.h"

#define ASK_TIMEOUT_S	10
#define MERGE_WAIT_MS	20000U
#define POLL_MS		200

static void on_line(void *waiting, const char *key, const char *value)
{
	if (!strcmp(key, "waiting"))
		*(unsigned long *)waiting = strtoul(value, NULL, 10);
}

static int confirm_off(struct work *w, struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + MERGE_WAIT_MS;
	unsigned long waiting = 0;
	char request[64];
	int r;

	(void)snprintf(request, sizeof(request), "confirm-off node=%s", w->words ? w->words : "");
	for (;;) {
		r = ctl_client_call(CMIRRORD_SOCKET, request, ASK_TIMEOUT_S, on_line, &waiting,
				    err);
		if (!r && !*w->note)
			(void)snprintf(w->note, sizeof(w->note), "%lu", waiting);
		if ((r ? r != -EAGAIN : !waiting) || cm_clock_ms() >= end_ms)
			break;
		(void)poll(NULL, 0, POLL_MS);
	}
	if (r || !waiting)
		return r;
	cm_err_set(err, "recovery of %lu mirror(s) still waits: their coordinator (COORD in "
		   "cmirrorctl status) needs this release, a running clvmd and a working log "
		   "device", waiting);
	return -ETIMEDOUT;
}

const struct work_ops work_confirm_ops = { .verb = "confirm-off", .prepare = confirm_off };
