/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * leg_obstacle.h - why legs cannot be taken offline. cmirrorctl applies this rule before it acts,
 * and the cluster view to predict that. Pure.
 */
#ifndef CM_REPORT_LEG_OBSTACLE_H
#define CM_REPORT_LEG_OBSTACLE_H

#include <stddef.h>
#include <stdint.h>

#define OBSTACLE_NO_QUORUM "this node has no quorum"
#define OBSTACLE_STOPPED "it is suspended or being activated; try again"
#define OBSTACLE_NODE_LOST "a node has left and is neither back nor fenced; see cmirrorctl status"
#define OBSTACLE_LAST_LEG "no current leg would remain"
#define OBSTACLE_LAST_LOG "no current log copy would remain; see lvconvert --mirrorlog mirrored"

/* The arguments are masks of legs. @logs is 0 for a core log. The result can be NULL. */
static inline const char *leg_offline_obstacle(uint32_t remaining, uint32_t images, uint32_t logs)
{
	if (!(remaining & images))
		return OBSTACLE_LAST_LEG;
	return logs && !(remaining & logs) ? OBSTACLE_LAST_LOG : NULL;
}

#endif
