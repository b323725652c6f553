/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * o2cb_state.h - what cmirror-dlmd tells the other processes on its node. It is a file in /run, so
 * reading it never waits for the daemon. The file is valid while the daemon holds a lock on it.
 */
#ifndef CM_CLUSTER_O2CB_STATE_H
#define CM_CLUSTER_O2CB_STATE_H

#include "lib/cluster/o2cb_group.h"

#define O2CB_STATE_VERSION	1u
#define O2CB_GROUPS_MAX		(HB_REGIONS_MAX + 1)

struct o2cb_state {
	uint32_t version;
	uint32_t self;
	uint64_t instance;
	char node_name[HB_NODES][HB_NAME_MAX + 1];
	struct o2cb_named_group {
		char name[HB_NAME_MAX + 1];	/* "": unused */
		struct o2cb_group group;
	} group[O2CB_GROUPS_MAX];		/* first the cluster's members, then the regions */
};

/* @fd holds the lock: -1 at first, and closed to withdraw the state. 0 or a negative errno. */
int o2cb_state_publish(const struct o2cb_state *state, int *fd) CM_MUST_CHECK;
/* Returns 0, -EPROTO (another version), or -ESRCH if the daemon is not a cluster member. */
int o2cb_state_read(struct o2cb_state *state) CM_MUST_CHECK;
bool o2cb_state_is_published(void);

#endif
