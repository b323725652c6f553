/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * o2cb_group.h - the members of one heartbeat region. The kernel reports only a node's first
 * region and its last, so this follows the o2hb slots. Pure; a zeroed struct is an empty group.
 */
#ifndef CM_CLUSTER_O2CB_GROUP_H
#define CM_CLUSTER_O2CB_GROUP_H

#include "lib/cluster/o2cb_member.h"

/* The last thing that happened to a node in a group. From O2CB_NODE_JOINED on, it is a member. */
enum o2cb_change {
	O2CB_NODE_ABSENT,
	O2CB_NODE_LEFT,		/* cleanly */
	O2CB_NODE_FAILED,	/* which does not imply that it is fenced */
	O2CB_NODE_JOINED,
	O2CB_NODE_RETURNED,	/* without a reboot */
	O2CB_NODE_REBOOTED,
};

struct o2cb_group_node {
	enum o2cb_change change;
	uint32_t arrivals;		/* lets a slow reader see that it left in between */
	uint32_t epoch;
	uint64_t generation, boot_id;
};

struct o2cb_group {
	uint32_t members;
	struct o2cb_group_node node[HB_NODES];
};

/*
 * @pulse: the region's slots, as of a read that started at @read_ms. NULL for the group of all
 * cluster members. Returns the nodes that changed. A node leaves or arrives, never both at once.
 */
uint32_t o2cb_group_update(struct o2cb_group *group, const struct o2cb_member *m,
			   const struct o2cb_pulse *pulse, uint64_t read_ms);
/* "left", "failed" and so on. */
const char *o2cb_change_name(enum o2cb_change change);

#endif
