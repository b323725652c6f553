/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_limits.h - check, before a change is committed, that every node can load its result.
 * After the commit a node that cannot load the new table has to stay suspended.
 */
#ifndef CM_CLVMD_WORK_LIMITS_H
#define CM_CLVMD_WORK_LIMITS_H

#include "daemons/clvmd/worker/work.h"

/* On each node: report the limits of the VG's devices for the active LV @lv. Reads no disk. */
void work_limits_report(const struct work *w, struct mir_dev lv);

/* On the leader. These return 0, or an error of device_limits.h with @err. */

/* Check the memory for @new_count further snapshots, and for stores of this size in all. */
int work_limits_check_store(const struct work *w, uint32_t new_count, uint32_t chunk_sect,
			    uint64_t store_sect, struct cm_errmsg *err);
/* Check the sub-LVs that edited metadata adds to the mirror. */
int work_limits_check(const struct work *w, const struct mir *next, struct cm_errmsg *err);
/*
 * Call @trial, which runs w->words with --test and fills @size, and check the extents that lvm
 * allocates. Also returns the errors of @trial.
 */
int work_limits_try(struct work *w, int (*trial)(const struct work *w, struct cm_errmsg *err),
		    const struct lvm_size *size, struct cm_errmsg *err);

#endif
