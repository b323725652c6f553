/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_kind.h - the operations of one kind of LV, like a segment type in LVM.
 *
 * The transaction (work_change.c, work_commit.c) owns the locks, the order of the steps and the
 * recovery. A kind owns its tables and its rules, and may build on another kind's operations.
 * All operations run in workers, and return 0 or a negative code with @err.
 */
#ifndef CM_CLVMD_LV_KIND_H
#define CM_CLVMD_LV_KIND_H

#include "daemons/clvmd/worker/work.h"
#include "lib/activate/data_device.h"

/* This node's part in a change. */
struct transaction {
	struct work *w;
	struct record record;		/* before the change; phase 0 if there was none */
	struct data_device device;	/* that receives the table of the LV's segments */
	bool is_scan;			/* its worker has died, and w->action is unknown */
	uint64_t seqno;			/* announced by the leader; 0 if it has failed */
	uint32_t cookie;		/* for udev */
};

/* On each node where the LV is active. */
struct change_ops {
	/* Checks the running tables. The metadata has not been read yet. */
	int (*probe)(struct transaction *t, struct cm_errmsg *err);
	/* Checks t->w->mir. It changes nothing. */
	int (*prepare)(struct transaction *t, struct cm_errmsg *err);
	/* Fails if writes to the LV wait for the locks that this change holds. Optional. */
	int (*check_writes)(const char *dm_uuid, struct cm_errmsg *err);
	/* If it fails, it rolls back as far as it can, and the scan does the rest. */
	int (*suspend)(struct transaction *t, struct cm_errmsg *err);
	/* Resumes unchanged. After an error the scan takes over. */
	int (*undo)(struct transaction *t, struct cm_errmsg *err);
	/* Replaces the first three after a worker has died at any step. */
	int (*recover)(struct transaction *t, struct cm_errmsg *err);
	/* Runs t->w->mir, which is final. It is repeated until it succeeds, or is_parked(). */
	int (*resume)(struct transaction *t, struct cm_errmsg *err);
	/* After a failed resume: does it wait for a device? @state completes "vg/lv ...". */
	bool (*is_parked)(struct transaction *t, struct cm_errmsg *state);
	/* The work after the resume, which no writer waits for. Errors as undo(). */
	int (*finish)(struct transaction *t, struct cm_errmsg *err);
};

/* On the leader, under the VG lock. commit_steps.h has the steps that kinds share. */
struct commit_ops {
	/* Before anything is allocated. */
	int (*check)(struct work *w, struct cm_errmsg *err);
	/* The LVs of w->change.make exist. Edits and tests; may set w->note to WORK_NOTE_FREEZE. */
	int (*prepare)(struct work *w, struct cm_errmsg *err);
	/* All nodes have suspended. Rereads w->mir. An error means that nothing has changed. */
	int (*commit)(struct work *w, bool *is_synced, struct cm_errmsg *err);
	/* Before the VG lock is released; may be repeated. Optional, like the next. */
	void (*release)(bool is_committed);
	/* When nothing is suspended any more. */
	void (*settle)(void);
	/* check() is then called for each LV of a set, and the others once, for the first. */
	bool takes_sets;
};

/* The devices that a kind stacks on the LV's segments, in activation and deactivation. */
struct layer_ops {
	/* Can this node run it? */
	int (*check)(struct work *w, bool is_exclusive, struct cm_errmsg *err);
	/* Takes or converts the LV's lock, as the record says. work_unlock() releases it. */
	int (*lock)(const struct record *record, struct cm_errmsg *err);
	/* The data device runs. After an error stop() is called. */
	int (*start)(struct work *w, struct cm_errmsg *err);
	/* Replaces plain LVM's devices, which may be open. After an error the scan does it. */
	int (*take_over)(struct work *w, struct cm_errmsg *err);
	/* It runs exclusively, and is about to be shared. */
	int (*share)(struct work *w, struct cm_errmsg *err);
	/* The data device has a new table: passes its queue limits up. */
	int (*update_limits)(const char *dm_uuid, uint32_t *cookie, struct cm_errmsg *err);
	/* After a change of @store, which may have grown or moved. */
	int (*store_changed)(const struct mir *store, uint32_t *cookie, struct cm_errmsg *err);
	/* For a refresh: its PVs may be other devices now. */
	int (*relocate)(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err);
	/* -EBUSY if one of its devices is in use. */
	int (*check_closed)(const char *dm_uuid, struct cm_errmsg *err);
	/* Removes whatever exists above the data device, without reading the metadata. */
	int (*stop)(const char *dm_uuid, struct cm_errmsg *err);
};

struct lv_kind {
	const char *name;	/* in requests, messages and records */
	/* Is the LV of this kind, by its metadata, or by what this node runs? NULL: never. */
	bool (*describes)(const struct mir *mir);
	bool (*runs)(const char *dm_uuid);
	/* Does this node's kernel have what a change needs? Optional. */
	int (*check_kernel)(struct cm_errmsg *err);
	const struct change_ops *change;
	const struct commit_ops *commit;
	const struct layer_ops *layer;	/* or NULL */
};

/* The default. It includes linear and striped LVs, which mirrors come from and turn into. */
extern const struct lv_kind mirror_kind;
extern const struct change_ops mirror_change_ops;
extern const struct commit_ops mirror_commit_ops;
/* In place of its operations, for an LV of a set whose legs stay. Sets w->was_synced. */
int mirror_commit_check_member(struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;

const struct lv_kind *lv_kind_of(const struct mir *mir);
const struct lv_kind *lv_kind_running(const char *dm_uuid);
/* The kind that carries out a change: w->kind, or the running one. -ENOTSUP if they conflict. */
int lv_kind_for_change(const struct work *w, const struct lv_kind **kind,
		       struct cm_errmsg *err) CM_MUST_CHECK;

/* Removes all devices of the LV, top down. Returns as act_down(). */
int lv_devices_remove(const char *dm_uuid, uint32_t retry_ms, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
