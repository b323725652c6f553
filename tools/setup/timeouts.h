/* SPDX-License-Identifier: GPL-2.0-only */
/* timeouts.h - all time limits of a cluster, derived together so that their order holds. Pure. */
#ifndef CM_SETUP_TIMEOUTS_H
#define CM_SETUP_TIMEOUTS_H

#include "tools/setup/plan.h"

struct timeouts {
	unsigned int token_ms, quorum_sync_ms;		/* corosync, and its quorum device */
	unsigned int no_path_s, deadline_s, fence_after_s;
	unsigned int heartbeat_threshold;		/* the dead time, in beats */
};

/* @command_s is the kernel's longest command timeout for the LUNs of the plan. */
struct timeouts timeouts_derive(const struct plan *plan, unsigned int command_s);

#endif
