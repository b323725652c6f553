/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * corosync_state.h - the nodes and the quorum of the running corosync, for programs without clvmd.
 *
 * It runs corosync's tools in children with a time limit, because corosync's libraries block while
 * it hangs. An absent or silent corosync has no nodes.
 */
#ifndef CM_REPORT_COROSYNC_STATE_H
#define CM_REPORT_COROSYNC_STATE_H

#include <stdint.h>

#define COROSYNC_STATE_NODES 64U

struct corosync_state {
	char cluster[64];
	bool is_two_node, lacks_quorum;
	uint32_t votes;		/* that are present */
	uint32_t node_count;
	struct corosync_state_node {
		uint32_t id;
		char name[64];	/* or its address */
		bool is_member;
	} node[COROSYNC_STATE_NODES];
};

void corosync_state_read(struct corosync_state *state, unsigned int limit_ms);

#endif
