/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool_task.h - one command's work on a thin pool on this node (doc/internals/thin.md).
 *
 * A task has the pool's record to itself. clvmd alone starts, moves and stops the pool. While a
 * task has pinned it, it stays here, and no other node can change its volumes. If the process is
 * killed, the pin ends, and clvmd resumes whatever it has left suspended.
 *
 * The functions that return int return 0, or a negative errno with @err. They block.
 */
#ifndef CM_POOL_TASK_H
#define CM_POOL_TASK_H

#include "lib/activate/pool_devices.h"
#include "lib/metadata/thin_pool.h"

struct pool_task {
	struct pool_record record;	/* has only its UUID if the pool is not in use here */
	int task_fd, pin_fd;
	uint32_t cookie;
	bool is_released;
	bool has_timed_out;		/* lvmlockd has not confirmed the release of a volume. */
	bool keeps_locks;		/* A shutdown sets this, and then asks lvmlockd no more. */
};

/* After a success, the caller ends the task with the next two functions. */
int pool_task_begin(struct pool_task *task, const char *dm_uuid,
		    struct cm_errmsg *err) CM_MUST_CHECK;
/* Ends the pin, and waits for clvmd. Without active volumes, the pool is then gone from here. */
int pool_task_settle(struct pool_task *task, struct cm_errmsg *err) CM_MUST_CHECK;
void pool_task_end(struct pool_task *task);

/* Brings the record up to the metadata, and with a pin the devices too. */
int pool_task_describe(struct pool_task *task, const struct thin_pool *pool,
		       const struct autoextend_policy *growth, struct cm_errmsg *err) CM_MUST_CHECK;
/* Waits until the pool runs here. It must have been described, and its mirrors must be active. */
int pool_task_pin(struct pool_task *task, struct cm_errmsg *err) CM_MUST_CHECK;

#define POOL_TASKS_MAX 16U

struct pool_commit {
	struct pool_task *task;
	const struct thin_pool *pool;	/* as it is committed */
};

/* These two need the pin. They are the functions of thin_transaction.h, with the suspends. */
int pool_task_prepare(struct pool_task *task, const struct thin_pool *edited,
		      struct cm_errmsg *err) CM_MUST_CHECK;
int pool_tasks_finish(const struct pool_commit *commit, size_t count,
		      struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Takes or converts the lock of a volume, and lists it. The metadata must be read again before
 * pool_task_start(), because another node may have changed the volume until now.
 * -EAGAIN means that another node has it.
 */
int pool_task_lock(struct pool_task *task, const struct thin_volume *volume, bool is_exclusive,
		   struct cm_errmsg *err) CM_MUST_CHECK;
/* Without a pin, it gets a standby table. Its template must be active. */
int pool_task_start(struct pool_task *task, const struct thin_volume *volume,
		    struct cm_errmsg *err) CM_MUST_CHECK;
/* Removes its device, if it has one. -EBUSY means that it is open. */
int pool_task_stop(struct pool_task *task, const char *dm_uuid,
		   struct cm_errmsg *err) CM_MUST_CHECK;
/* Stops it, releases its lock, and takes it off the list. */
int pool_task_release(struct pool_task *task, const char *dm_uuid,
		      struct cm_errmsg *err) CM_MUST_CHECK;

/* Waits until clvmd has followed a change of the pool's mirrors or record. This needs no task. */
int pool_settle(const char *dm_uuid, struct cm_errmsg *err) CM_MUST_CHECK;
/* Asks all nodes. An older one would give such a pool to plain LVM, which knows no other node. */
int pool_support_check(struct cm_errmsg *err) CM_MUST_CHECK;

#endif
