/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ownership.h - decides when this node runs one thin pool. doc/internals/thin.md has the protocol.
 *
 * Invariants: the node has the pool's device, and writes its superblock, only while it holds the
 * pool's lock. A volume has a standby table only while all its writes here are committed.
 *
 * The host has two duties for that. It leaves the lock held when it stops with a pool that is not
 * released. And it answers a question about a pool that has no device here, and no struct
 * ownership, with clu_disown(). The DLM takes the lock only from a node that has been fenced.
 *
 * Pure: no clock, descriptor or allocation. After each event, the host calls ownership_next() until
 * it returns POOL_NONE. Nothing is stored, because a new daemon learns all from the devices.
 */
#ifndef CM_CLVMD_OWNERSHIP_H
#define CM_CLVMD_OWNERSHIP_H

#include <stdint.h>

#define OWNERSHIP_NEVER		UINT64_MAX
#define OWNERSHIP_TENURE_MS	1000U	/* an owner keeps the pool for at least so long */

enum pool_effect {
	POOL_NONE,
	POOL_LOCK,	/* clu_own(); it ends in ownership_locked() or _lock_failed() */
	POOL_UNLOCK,	/* clu_disown() */
	POOL_ASK,	/* The other nodes get ownership_asked(). The message may be lost. */
	/*
	 * The others are steps, of which one runs at a time. A step must wait for any that a killed
	 * daemon has begun, and none begins after its daemon's end. A step may find a part of its
	 * work done, such as a loaded table that it must replace. A volume with an error table
	 * keeps that until it is deactivated.
	 */
	POOL_INSPECT,	/* It ends in ownership_inspected(), and the others in ownership_done(). */
	POOL_REWRITE,	/* Check the superblock, and write it back with direct I/O and a flush. */
	POOL_CREATE,	/* Create the pool's device. */
	POOL_RUN,	/* Resume all volumes with thin tables. */
	POOL_SUSPEND,	/* Suspend all volumes without a flush. */
	POOL_COMMIT,	/* Flush the data, and commit the metadata; see ownership_broken(). */
	POOL_STANDBY,	/* Resume all volumes with standby tables. */
	POOL_FAIL,	/* Resume all volumes with error tables. */
	POOL_REMOVE,	/* Remove the pool's device. */
};

enum pool_lock { POOL_UNLOCKED, POOL_REQUESTED, POOL_HELD };

struct ownership {
	/* The host may change these at any time. */
	bool has_quorum;
	bool is_pinned;		/* A change needs the pool here. */
	bool is_full;		/* Writes wait for space, and a move would restart their timeout. */
	bool is_leaving;	/* The volumes are closed, and are to be deactivated. */
	/* After POOL_NONE, this is when the host must call again without an event. */
	uint64_t due_ms;

	enum pool_effect step;	/* the present or the next one, or POOL_NONE */
	enum pool_lock lock;
	bool is_step_running;
	bool has_pool;
	bool has_waiting_io;	/* as the last inspection found */
	bool may_have_io;	/* or other tables, since then or since POOL_RUN began */
	bool may_have_orphan;	/* a lock or a request of a former daemon */
	bool is_asked;
	bool cannot_run;	/* POOL_RUN has failed, so another node should try */
	uint32_t failed_starts;
	uint64_t step_at_ms, request_at_ms, ask_at_ms, yield_at_ms;
};

/* Starts with a pool that this daemon has not seen yet, whatever devices it has. */
void ownership_init(struct ownership *o);

enum pool_effect ownership_next(struct ownership *o, uint64_t now_ms);

void ownership_locked(struct ownership *o);
void ownership_lock_failed(struct ownership *o, uint64_t now_ms);
void ownership_asked(struct ownership *o);
/* A standby table has raised its event, or the tables no longer are what they should be. */
void ownership_changed(struct ownership *o);
void ownership_inspected(struct ownership *o, bool has_pool, bool has_waiting_io);
/* A failed POOL_INSPECT also ends here. */
void ownership_done(struct ownership *o, bool is_ok, uint64_t now_ms);
/*
 * Ends a POOL_COMMIT after which the pool is read-only or has failed. Only that mode shows the
 * failure of a commit, because no ioctl returns it.
 */
void ownership_broken(struct ownership *o);

/* Do all volumes run here? If the pool is pinned, that stays so. */
bool ownership_is_running(const struct ownership *o);
/* Has the node neither the pool's device nor its lock? */
bool ownership_is_released(const struct ownership *o);

#endif
