/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * busy_node.h - the rule that tells a child that is late on a busy node from one that hangs.
 *
 * It uses only what the kernel shows in /proc and /sys, so that judging cannot hang. A disk that
 * holds a request and completes none is never excused, however busy the processors are.
 */
#ifndef CM_BASE_BUSY_NODE_H
#define CM_BASE_BUSY_NODE_H

#include <stdint.h>
#include <sys/types.h>

struct node_load {
	uint64_t idle_ticks;		/* of all processors */
	uint64_t completed, in_flight;	/* the requests of the disk */
	bool is_child_runnable;
	bool is_child_blocked;		/* its only thread waits in the kernel, in state D */
	uint64_t time_ms;
};

/* Samples the processors, @child and @disk. With a @disk of 0, its counts are 0. */
struct node_load node_load_sample(pid_t child, dev_t disk);
/* Returns whether the load between two samples explains why the child has not answered. Pure. */
bool node_is_busy(struct node_load before, struct node_load after);

#endif
