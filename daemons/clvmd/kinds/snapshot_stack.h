/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_stack.h - the devices of an origin and its snapshots on this node.
 *
 *	VG-LV (origin target)	VG-SNAP (snapshot target)
 *	        |              /       |
 *	    VG-LV-real -------+    VG-SNAP-cow
 *
 * The directory DM_UUID.snapshots exists for as long as any of this may. It has an entry for each
 * snapshot that may have a device, so the stack can be removed without the metadata. Two further
 * entries are flags: dm-snapshot runs it (snapshot_driver.h), and a merge may run. The caller
 * holds the origin's lock file. Each step can be repeated.
 */
#ifndef CM_CLVMD_SNAPSHOT_STACK_H
#define CM_CLVMD_SNAPSHOT_STACK_H

#include "daemons/clvmd/worker/work.h"

struct snapshot_list {
	uint32_t count;
	char dm_uuid[MIR_SNAPSHOTS_MAX][CVW_DM_UUID_BYTES];
};

/* Has this node a driver for @origin, with room for @new_count more stores? */
int stack_check_node(const char *origin, bool is_exclusive, uint32_t new_count,
		     struct cm_errmsg *err) CM_MUST_CHECK;

int stack_begin(const char *origin, struct cm_errmsg *err) CM_MUST_CHECK;
bool stack_exists(const char *origin);
/* Has its directory the entry @name, such as the dm uuid of a snapshot? */
bool stack_has(const char *origin, const char *name);
/* Notes that a command works on that snapshot. The other tells the seconds since, or -1. */
void stack_touch(const char *origin, const char *snapshot);
int64_t stack_idle_s(const char *origin, const char *snapshot);
bool stack_is_local(const char *origin);
/* The origin is closed, so its next table may be that of a merge. Until then a merge is delayed. */
int stack_merge_allow(const char *origin, struct cm_errmsg *err) CM_MUST_CHECK;
const struct mir_snapshot *stack_merging(const struct mir *mir);
void stack_list(const char *origin, struct snapshot_list *list);
/* Removes the snapshots that are left, and the directory. No origin target may be running. */
int stack_end(const char *origin, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Runs the origin with the stores of @mir and no others. It must be suspended or absent, and its
 * data layer running. This chooses the driver. @activation is NULL if the origin was running.
 */
int stack_origin_start(const struct mir *mir, const struct work *activation, uint32_t *cookie,
		       struct cm_errmsg *err) CM_MUST_CHECK;
/* Extends the stores that have grown, waits for their servers, and creates the snapshot devices. */
int stack_snapshots_start(const struct mir *mir, uint32_t *cookie,
			  struct cm_errmsg *err) CM_MUST_CHECK;
/* As in struct layer_ops. It takes the lock file itself. */
int stack_store_changed(const struct mir *store, uint32_t *cookie,
			struct cm_errmsg *err) CM_MUST_CHECK;

/* Does its data layer or a store use a device that no longer exists? Needs no lock. */
bool stack_has_vanished_device(const char *origin);
/* Points those that are no mirrors at the present devices of their PVs, if these are visible. */
int stack_relocate(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

/* Until alarm(0), a signal interrupts a suspend whose I/O does not complete. */
void stack_drain_alarm(void);
/* Gives up if I/O does not complete. */
int stack_origin_suspend(const struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;
/* 0, or LV_CHANGE_E_FULL while writes to @origin wait for the extension of a store. */
int stack_check_room(const char *origin, struct cm_errmsg *err) CM_MUST_CHECK;
/* 0, or -EBUSY if the snapshot stays open for longer than udev would need. */
int stack_check_closed(const char *snapshot, struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Ends this node's use of a store. The origin must be suspended or absent. If the snapshot is open,
 * its I/O fails from now on, and its device goes when it is closed.
 */
int stack_store_stop(const char *origin, const char *snapshot, uint32_t *cookie,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* Likewise of all stores but those of @kept, which may be NULL. */
int stack_stores_stop(const char *origin, const struct mir *kept, uint32_t *cookie,
		      struct cm_errmsg *err) CM_MUST_CHECK;

#endif
