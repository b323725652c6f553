/* SPDX-License-Identifier: GPL-2.0-only */
/* fleet_int.h - between fleet.c, the world around the cores, and fleet_kernel.c, their kernels. */
#ifndef CM_TEST_FLEET_INT_H
#define CM_TEST_FLEET_INT_H

#include "test/fleet/fleet.h"

/* A mirror on one node. */
struct fleet_table {
	struct cml *log;	/* NULL: not active */
	void *persist;
	struct leg_record witness;
	bool wants_lock;
};

struct fleet_node {
	struct fleet *fleet;
	uint32_t nodeid;
	struct cmn *cmn;	/* NULL: dead */
	struct fleet_table *table;	/* by mirror */
	struct cmn_config config;
	struct cmn_usage usage;
	uint16_t old_protocol;
	bool is_up;		/* its kernel */
	bool wants_proof[CMN_NODES_MAX + 1];	/* of a node that is up */
	uint64_t deadline_ms;
	size_t crowd_bytes;
	uint32_t seq;		/* of its kernel's last request */
	bool has_reply;
	struct kabi_reply reply;
};

struct fleet_mirror {
	uint8_t *dev;		/* dev_bytes */
	uint32_t lock_owner;	/* of its oos resource; 0 = nobody */
};

struct fleet {
	struct fleet_shape shape;
	struct fleet_counts counts;
	uint64_t now_ms, view_nr, dev_bytes;
	bool is_timer;		/* the step under way */
	struct fleet_node node[CMN_NODES_MAX + 1];	/* by node id */
	struct fleet_mirror *mirror;
	struct fleet_job *first, *last;
	size_t queued_bytes[CMN_NODES_MAX + 1];		/* of messages, by sender */
};

#define FLEET_UUID_PREFIX "LVM-fleet-"	/* then the number of the mirror */

void fleet_emit(void *host, const struct cmn_effect *fx);
void fleet_step(struct fleet_node *node, struct cmn_event *ev);
/* Until no message, page, flush or lock is under way. */
void fleet_settle(struct fleet *fleet);

#endif
