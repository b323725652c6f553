/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * remainder.h - whether the nodes that remain of a shutdown may go on without quorum. Pure.
 *
 * They may if every cmirrord that has been with them since they last had quorum is still there, or
 * has ended before its node left the ring. The other nodes then run nothing. If those form a
 * cluster of their own, they get no lock before they have fenced the remainder, which cannot fence
 * them in turn. That is no more than the protocols allow for with corosync's two_node.
 */
#ifndef CM_CLUSTER_REMAINDER_H
#define CM_CLUSTER_REMAINDER_H

#include <stdbool.h>
#include <stdint.h>

/* Starts zeroed. */
struct remainder {
	bool is_intact;		/* no member was lost since the last quorum */
	bool has_loss;		/* whose ring is not known yet */
	uint64_t loss_ring;
};

/* A node has left the ring while its cmirrord was running. */
void remainder_member_lost(struct remainder *remainder);
/*
 * This node holds its node lock, and the membership of @ring is agreed. Returns whether it may go
 * on in this ring even without quorum. @was_allowed: an earlier cmirrord found so for this ring.
 */
bool remainder_may_go_on(struct remainder *remainder, uint64_t ring, bool is_quorate,
			 bool was_allowed);

#endif
