/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_pool.h - the workers of a thin pool (doc/internals/thin.md).
 *
 * "pool" carries out the steps of ownership.h, one for each line of its input, and answers each
 * with WORK_LINE_STEP. "pool-growth" extends a pool that runs here, and keeps its alarms.
 * "pool-support" is the request that a node answers before the first pool may be created.
 */
#ifndef CM_CLVMD_WORK_POOL_H
#define CM_CLVMD_WORK_POOL_H

#include "daemons/clvmd/worker/work.h"
#include "lib/daemon/pool_record.h"

#define POOL_FAILED_REMEDY "see the kernel's log; deactivate its volumes, and run lvconvert " \
			   "--repair on the pool if its metadata is damaged"

extern const struct work_ops work_pool_ops, work_pool_growth_ops, work_pool_support_ops;

/* Tells whether the pool-growth worker has anything to do for a pool that runs here. */
bool pool_needs_care(const struct pool_record *pool);
void pool_alarm_raise(const char *kind, const struct pool_record *pool, const char *text,
		      const char *remedy);
void pool_space_alarms_clear(const char *dm_uuid);

#endif
