/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_kind.h - an origin with its snapshots, as a kind of LV. The actions of its changes:
 *
 *	create NAME CHUNK_SECT	make= allocates the store as ORIGIN_newcow_N; storelegs= mirrors it
 *	remove NAME		words= is the lvremove command
 *	extend NAME		words= is the lvextend command
 *	update NAME		words= renames the snapshot, or changes a property
 *	reload			words= does so to the origin
 *	grow			words= extends the origin
 *	merge NAME		starts the merge, or delays it if a device is open
 *	rollback NAME		starts it, or fails
 *	merged			removes the snapshot whose merge is complete
 *	trim DM_UUID		one step of snapshot_trim.h, before the removal
 *	prune			drops the snapshots that plain LVM has taken out of the metadata
 *
 * A set (set=) has either create or rollback for each of its LVs.
 * A change without an action is the mirror's, and leaves the devices above it alone.
 */
#ifndef CM_CLVMD_SNAPSHOT_KIND_H
#define CM_CLVMD_SNAPSHOT_KIND_H

#include "daemons/clvmd/transaction/lv_kind.h"

#define SNAPSHOT_KIND_NAME "snapshot"

struct snapshot_action {
	enum snapshot_action_type {
		ACTION_NONE, ACTION_CREATE, ACTION_REMOVE, ACTION_EXTEND, ACTION_UPDATE,
		ACTION_RELOAD, ACTION_GROW, ACTION_MERGE, ACTION_PRUNE, ACTION_TRIM,
	} type;
	char name[CVW_NAME_BYTES];
	uint32_t chunk_sect;
	bool is_strict;		/* a merge that may not be delayed */
	bool moves_data;	/* the origin's segments move into the data layer, or back */
};

/* Is it a change of the mirror, for which the origin target gets a new table too? */
static inline bool snapshot_action_reloads(const struct snapshot_action *action)
{
	return action->type == ACTION_RELOAD || action->type == ACTION_GROW;
}

/* Parses @text for the origin @mir. 0, -EINVAL, -ENOENT (no such snapshot) or -E2BIG. */
int snapshot_action_parse(const char *text, const struct mir *mir, struct snapshot_action *action,
			  struct cm_errmsg *err) CM_MUST_CHECK;

/* Replaces *@text with one that has the new snapshot, and initializes its store. */
int snapshot_creation_edit(const struct work *w, const struct snapshot_action *action, char **text,
			   struct cm_errmsg *err) CM_MUST_CHECK;
/* Before that, for the first LV: can the cluster run the mirrored stores of the whole change? */
int snapshot_mirrors_check(const struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;
/* Before that, for the first LV of a set: checks the set as a whole, and tags its stores. */
int snapshot_set_edit(struct work *w, const struct snapshot_action *action, char **text,
		      struct cm_errmsg *err) CM_MUST_CHECK;

extern const struct lv_kind snapshot_kind;
extern const struct change_ops snapshot_change_ops;
extern const struct commit_ops snapshot_commit_ops;

/* Answers "open" if the origin in words=, or a snapshot of it, is open on this node. */
extern const struct work_ops work_lv_open_ops;
/* Reads or, with w->is_sync, sets the invalidation mark of the snapshot "VG/DM_UUID" in words=. */
extern const struct work_ops work_snapshot_mark_ops;
/* Sets it for a node that lacks a PV. */
extern const struct work_ops work_snapshot_invalidate_ops;

#endif
