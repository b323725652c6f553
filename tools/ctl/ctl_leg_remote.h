/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_leg_remote.h - leg offline and leg online for a mirror that is not active on this node. */
#ifndef CM_TOOLS_CTL_LEG_REMOTE_H
#define CM_TOOLS_CTL_LEG_REMOTE_H

#include "lib/report/leg_obstacle.h"
#include "tools/ctl/ctl.h"
#include "tools/ctl/ctl_inventory.h"

#define OBSTACLE_DIVERGED "the leg has diverged, and may hold writes that the current legs lack; " \
			  "to discard them, add --overwrite"

/*
 * Reduces mirror->selected to the legs that need the change, and finds out who uses it.
 * Returns why @request is impossible, or NULL.
 */
const char *remote_leg_check(struct inventory_mirror *mirror, enum leg_request request);

/* The nodes that run the mirror make the change. If there are none, it is activated temporarily. */
int remote_leg_change(struct inventory_mirror *mirror, enum leg_request request,
		      struct cm_errmsg *err) CM_MUST_CHECK;

#endif
