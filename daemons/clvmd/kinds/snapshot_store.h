/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_store.h - the device VG-SNAPSHOT-cow: linear, a mirror, or an error while unreachable.
 *
 * A mirror there has a record of its own, so it is monitored and changed like any other. It starts
 * and stops with its origin, whose lock file the caller holds. Each step can be repeated.
 */
#ifndef CM_SNAPSHOT_STORE_H
#define CM_SNAPSHOT_STORE_H

#include "daemons/clvmd/worker/work.h"

/*
 * Starts it, or gives it the extents and the name of the metadata. A mirror that does not start
 * fails only an @activation of the origin, and only if a current leg may be visible.
 */
int store_up(const struct mir_snapshot *snapshot, const struct work *activation, uint32_t *cookie,
	     struct cm_errmsg *err) CM_MUST_CHECK;
int store_down(const char *snapshot, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;
/* After store_up(): does the device lead to the store? */
bool store_is_reachable(const struct mir_snapshot *snapshot);

/* Before an activation, for merge_state.h: the kernel overwrites chunks before it counts down. */
int store_mark_merging(const struct mir_snapshot *snapshot, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
