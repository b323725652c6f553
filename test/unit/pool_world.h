/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool_world.h - a simulated cluster in which each node has two volumes of one thin pool open.
 *
 * The DLM grants in order, keeps a killed daemon's lock and request, and frees a crashed node's
 * lock after its fencing. The metadata has two legs, which never resync, and a read takes either.
 * The first invariant of doc/internals/thin.md that breaks is kept in world.violation.
 */
#ifndef CM_TEST_POOL_WORLD_H
#define CM_TEST_POOL_WORLD_H

#include "daemons/clvmd/pool/ownership.h"

enum { POOL_NODES = 3, POOL_VOLUMES = 2, POOL_TICK_MS = 2, POOL_STEP_MAX_MS = 10 };
enum { POOL_REQUEST_MAX_MS = 90 };

struct superblock {
	uint64_t tree;		/* Each commit writes a new one. */
	uint64_t writes;	/* that it maps */
};

struct volume {
	enum { TABLE_STANDBY, TABLE_THIN, TABLE_ERROR } table;
	bool is_suspended;
	enum { IO_NONE, IO_WRITE, IO_FLUSH } io;
	uint64_t io_since_ms;
	uint64_t acknowledged;	/* the number of its last write on this node */
	uint64_t event_at_ms;	/* when the daemon hears of the held write, or 0 */
	bool has_raised_event;
};

struct pool_job {
	enum pool_effect step;
	int phase;
	uint64_t at_ms;
	struct superblock read;
};

struct pool_node {
	bool is_down, is_fenced, has_daemon;
	bool writes;		/* Its guest does. */
	uint32_t failing_steps;	/* a mask of enum pool_effect */
	bool fails_locks;
	struct ownership core;
	bool has_event, has_pinned_pool;
	uint64_t request_at_ms, ask_at_ms;	/* on their way to the DLM and to this node, or 0 */
	struct pool_job job, former_job;

	bool has_pool, is_pool_broken;
	struct superblock committed;
	uint64_t pool_writes;
	struct volume volume[POOL_VOLUMES];
	uint64_t longest_wait_ms;
	int starts;
};

struct lock_request {
	struct pool_node *node;
	bool is_orphan;
};

struct pool_world {
	uint64_t random, now_ms;
	bool lacks_quorum;
	struct pool_node node[POOL_NODES];
	struct lock_request queue[64];	/* The first one holds the lock, once it is granted. */
	int queue_count;
	bool is_granted;
	struct superblock leg[2];
	/* Later writes reuse the blocks of all trees up to the last one, except their own base. */
	uint64_t last_tree, base_tree, last_reused_tree;
	uint64_t flushed;
	const char *violation;
};

extern struct pool_world world;

#define for_each_pool_node(n) \
	for (struct pool_node *(n) = world.node; (n) < world.node + POOL_NODES; (n)++)

void world_start(uint64_t seed);
void world_run(uint64_t duration_ms);
int world_random(int least, int most);

void node_daemon_kill(struct pool_node *n);
void node_daemon_start(struct pool_node *n);
void node_crash(struct pool_node *n);
void node_fence(struct pool_node *n);
void node_boot(struct pool_node *n);
/* A metadata error makes its pool drop the uncommitted writes, and fail all later I/O. */
void node_pool_break(struct pool_node *n);
void node_pin(struct pool_node *n, bool is_pinned);
/* Closes the volumes, and deactivates them. */
void node_leave(struct pool_node *n);

#endif
