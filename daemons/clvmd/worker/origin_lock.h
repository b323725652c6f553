/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * origin_lock.h - the LV lock of a shared origin.
 *
 * Plain LVM activates a linear origin under a shared lock, with the single-node dm-snapshot. Nodes
 * therefore hold an origin's lock in CW mode, which excludes both of lvmlockd's modes. A second
 * lock in CR mode keeps exclusive users out while the nodes switch between shared and CW.
 *
 * The caller holds the LV's lock file. Each call can be repeated after an error or a kill.
 */
#ifndef CM_CLVMD_ORIGIN_LOCK_H
#define CM_CLVMD_ORIGIN_LOCK_H

#include "daemons/clvmd/common/record.h"

/* Does this node hold the lock of any LV exclusively? */
int origin_lock_query(const struct record *record, bool *is_exclusive,
		      struct cm_errmsg *err) CM_MUST_CHECK;
/* For an activation, or a change to the record's mode. -EAGAIN: another node's lock conflicts. */
int origin_lock_take(const struct record *record, struct cm_errmsg *err) CM_MUST_CHECK;
int origin_lock_release(const struct record *record, struct cm_errmsg *err) CM_MUST_CHECK;
/* Has lvmlockd been restarted since it was taken? Then take it again. */
bool origin_lock_is_outdated(const struct record *record);

/* In a change. These wait for the other nodes to do the same. An exclusive lock stays as it is. */
int origin_lock_from_shared(const struct record *record, struct cm_errmsg *err) CM_MUST_CHECK;
int origin_lock_to_shared(const struct record *record, bool is_resumed,
			  struct cm_errmsg *err) CM_MUST_CHECK;

#endif
