/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * remainder.h - whether the nodes that remain of a shutdown may go on without quorum. Pure.
 *
 * They may if they have had quorum at a time when every lost node was fenced or back, and have lost
 * none since. A node is lost if it leaves the ring with a running cmirrord. If the other nodes form
 * a cluster of their own, they get no lock before they have fenced the remainder, which cannot
 * fence them in turn. That is no more than the protocols allow for with corosync's two_node.
 */
#ifndef CM_CLUSTER_REMAINDER_H
#define CM_CLUSTER_REMAINDER_H

#include <stdint.h>

#include "lib/cluster/clu.h"

/* Starts zeroed. */
struct remainder {
	bool is_intact;
	uint32_t lost_count;
	uint32_t lost[2 * CLU_NODES_MAX];	/* neither fenced nor back */
};

void remainder_member_lost(struct remainder *remainder, uint32_t nodeid);
/* That node is fenced, or a member again. */
void remainder_member_accounted(struct remainder *remainder, uint32_t nodeid);
/*
 * This node holds its node lock, and the membership of its ring is agreed. Returns whether it may
 * go on in this ring even without quorum. @was_allowed: an earlier cmirrord found so for this ring.
 */
bool remainder_may_go_on(struct remainder *remainder, bool is_quorate, bool was_allowed);

#endif
