/* SPDX-License-Identifier: GPL-2.0-only */
/* client_obstacle.h - why a node has no kernel client for a further mirror. Pure. */
#ifndef CM_CLVMD_CLIENT_OBSTACLE_H
#define CM_CLVMD_CLIENT_OBSTACLE_H

#include <stdint.h>

#include "base/err.h"

/* These numbers pass between nodes (device_limits.h). */
enum client_obstacle {
	CLIENT_USABLE, CLIENT_NO_MODULE, CLIENT_NOT_BOUND, CLIENT_BAD_CONF,
	CLIENT_OLD_MODULE	/* only for a core log */
};

/* Returns 0 for CLIENT_USABLE, or -ENOTSUP with the cause and the remedies in @err. */
int client_obstacle_explain(uint64_t obstacle, struct cm_errmsg *err);

#endif
