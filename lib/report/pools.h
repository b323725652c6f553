/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pools.h - the thin pools that have active volumes on this node, as part of a report (report.h).
 *
 * Only the node that runs a pool knows its use. What is wrong with a pool is among the alarms.
 */
#ifndef CM_REPORT_POOLS_H
#define CM_REPORT_POOLS_H

#include "lib/report/report.h"

enum report_pool_state {
	REPORT_POOL_UNKNOWN,	/* The kernel has not answered in time. */
	REPORT_POOL_STANDBY,	/* It runs on another node, or nowhere until the next request. */
	REPORT_POOL_RUNNING,
	REPORT_POOL_FULL,
	REPORT_POOL_FAILED,
	REPORT_POOL_STATE_COUNT
};

struct report_pool {
	char uuid[REPORT_UUID_BYTES];	/* of its LV, as device-mapper has it */
	char name[REPORT_TEXT_BYTES];	/* VG/LV */
	enum report_pool_state state;
	uint64_t chunk_bytes, active_volumes;
	uint64_t virtual_bytes;		/* of all its volumes that are no snapshots */
	/* These are 0 if they are unknown. */
	uint64_t data_bytes, data_used_bytes, metadata_bytes, metadata_used_bytes;
};

#define REPORT_EACH_POOL(pool_, report) \
	for (const struct report_pool *(pool_) = (report)->pool; \
	     (pool_) && (pool_) < (report)->pool + (report)->pool_count; (pool_)++)

/* Adds them to @report, and waits for the kernel up to @timeout_s. Returns 0 or -ENOMEM. */
int report_pools_read(struct report *report, int timeout_s) CM_MUST_CHECK;
const char *report_pool_state_word(enum report_pool_state state);

#endif
