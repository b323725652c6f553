/* SPDX-License-Identifier: GPL-2.0-only */
/* await.c - see await.h. A client of the control socket, in a process of its own. */
#include "daemons/clvmd/await.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"

#define STATUS_TIMEOUT_S	20
#define REST_MS			250
#define SILENT_TRIES		20	/* joining alone is not worth a line */

static void status_line(void *ctx, const char *key, const char *value)
{
	bool *is_quorate = ctx;

	if (!strcmp(key, "quorate"))
		*is_quorate = !strcmp(value, "1");
}

int await_quorum(void)
{
	for (uint64_t tries = 0;; tries++) {
		struct cm_errmsg err = { .text = "" };
		bool is_quorate = false;
		int r = ctl_client_call(CLVMD_SOCKET, "status", STATUS_TIMEOUT_S, status_line,
					&is_quorate, &err);

		if (!r && is_quorate)
			return 0;
		if (r == -EACCES || r == -EPERM) {
			(void)fprintf(stderr, "clvmd: %s\n", *err.text ? err.text : cm_strerror(r));
			return 1;
		}
		if (tries == SILENT_TRIES)
			(void)fprintf(stderr, "clvmd: waiting for %s\n",
				      r ? "the daemon clvmd (systemctl status clvmd)" :
					  "a quorum: start more nodes of the cluster");
		(void)poll(NULL, 0, REST_MS);
	}
}
