/* SPDX-License-Identifier: GPL-2.0-only */
/* membership.h - the running corosync: its settings, and the votes and links of its members. */
#ifndef CM_MEMBERSHIP_H
#define CM_MEMBERSHIP_H

#include "lib/cluster/nodelist.h"

struct membership {
	char name[256];
	uint32_t token_ms;
	uint32_t partition_ms;	/* the longest that it takes to choose the side with quorum */
	bool is_authenticated, has_votequorum;
	bool has_two_node_setting;	/* votequorum may ignore it */
	uint32_t own_id;	/* 0 if nothing is known of the votes */
	uint32_t expected;	/* votes */
	bool is_quorate, is_two_node, waits_for_all, has_tie_breaker, may_shrink;
	uint32_t votes;		/* of the members and the quorum device */
	uint32_t quorum;	/* the votes that are needed */
	uint32_t tie_breaker;	/* the node whose half of the votes suffices, or 0 */
	uint32_t links_down;	/* a mask of the knet links that do not reach every member */
	uint32_t node_count;
	struct cluster_node {
		uint32_t id;
		char name[64];
		bool is_member, has_loopback_address;
		uint32_t listed_votes;	/* in the configuration */
		uint32_t votes;		/* 0 unless it is a member */
	} node[CLU_NODES_MAX];
};

/*
 * Fills @state, which is zero at first. Blocks while corosync hangs. Returns 0, -ECONNREFUSED if it
 * does not run, or CM_E_CLU_NO_COROSYNC if its list of nodes cannot be read.
 */
int membership_read(struct membership *state) CM_MUST_CHECK;

#endif
