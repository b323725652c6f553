/* SPDX-License-Identifier: GPL-2.0-only */
/* control.h - serves the requests of lib/daemon/csnapd_ctl.h. */
#ifndef CM_CSNAPD_CONTROL_H
#define CM_CSNAPD_CONTROL_H

#include "daemons/csnapd/attachment.h"

enum control_goal { CONTROL_ATTACHED, CONTROL_CONNECTED, CONTROL_DETACHED };

struct control_waiter {
	struct ctl_conn *conn;
	enum control_goal goal;
	char id[CSNAPD_ID_CHARS + 1];
	uint64_t deadline_ms;
};

struct control {
	struct attachments *attachments;
	uint32_t waiter_count;
	struct control_waiter waiter[CTL_CONNS_MAX];
};

/* A ctl_handler_fn for a struct control. */
void control_request(void *ctx, struct ctl_conn *conn, const struct ctl_req *req);
/* Answers the requests that are complete, and returns the next deadline. */
uint64_t control_run(struct control *control);

#endif
