/* SPDX-License-Identifier: GPL-2.0-only */
/* membership.h - the votes and links on which corosync's present membership depends. */
#ifndef CM_MEMBERSHIP_H
#define CM_MEMBERSHIP_H

#include "lib/cluster/nodelist.h"

struct membership {
	uint32_t own_id;	/* 0 if nothing is known */
	uint32_t expected;	/* votes */
	bool is_two_node, waits_for_all, has_tie_breaker, may_shrink;
	uint32_t votes;		/* of the members and the quorum device */
	uint32_t quorum;	/* the votes that are needed; 0 if that is unknown */
	uint32_t tie_breaker;	/* the node whose half of the votes suffices, or 0 */
	uint32_t node_votes[CLU_NODES_MAX];	/* as in the list; 0 unless it is a member */
	uint32_t links_down;	/* a mask of the knet links that do not reach every member */
};

/* Blocks while corosync hangs. */
void membership_read(const struct nodelist *list, struct membership *state);

#endif
