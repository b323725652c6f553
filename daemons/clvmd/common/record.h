/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * record.h - what clvmd remembers of a mirror on this node for the rest of this boot.
 *
 * One file per mirror, CM_RUN_DIR/clvmd/DM_UUID, `key=value` lines, replaced by rename. Beside it
 * DM_UUID.lock: whoever works on the mirror on this node holds it (flock), so that workers of a
 * clvmd that died and of its successor never meet. Written by workers before and after what they
 * do; read by everyone.
 */
#ifndef CM_CLVMD_RECORD_H
#define CM_CLVMD_RECORD_H

#include <stdbool.h>

#include "base/assert.h"
#include "base/err.h"
#include "daemons/clvmd/common/cvw.h"
#include "lib/daemon/paths.h"

#define RECORD_DIR		CM_RUN_DIR "/clvmd"
#define RECORD_LOG_UUID_BYTES	129
#define RECORD_VG_ID_LEN	36	/* the start of a dm uuid that identifies the VG */

/* In place of a hash of the extents. */
#define EXTENT_MAP_UNKNOWN	0U
#define EXTENT_MAP_DIVERGED	1U	/* unknown, but different from the metadata */

enum record_phase {
	RECORD_STARTING =
		1, /* being activated: rolled back when nobody holds the lock file any more */
	RECORD_ACTIVE,
	RECORD_STOPPING, /* being deactivated: finished when nobody holds the lock file */
	RECORD_DOWN, /* deactivated on this node alone: not activated again by itself in this boot
		      */
	RECORD_UNLOCKING, /* taken down (is_all: on all nodes), its LV lock not yet given back */
	RECORD_CHANGING, /* suspended until its metadata are others (work_change.c) */
};

enum record_move { RECORD_MOVE_NONE, RECORD_MOVE_COPYING, RECORD_MOVE_ABORTED };

/* A failed activation whose devices are still in use; KEEP_DOWN ends in RECORD_DOWN. */
enum record_rollback { RECORD_ROLLBACK_NONE, RECORD_ROLLBACK_FORGET, RECORD_ROLLBACK_KEEP_DOWN };

struct record {
	enum record_phase phase;
	bool is_all;		/* activated on all nodes, joiners too */
	bool is_exclusive;	/* its LV lock is, and other nodes are not told of it */
	enum record_move move;
	enum record_rollback rollback;
	char vg[CVW_NAME_BYTES], lv[CVW_NAME_BYTES];
	char dm_uuid[CVW_DM_UUID_BYTES];
	char origin[CVW_DM_UUID_BYTES];	/* of a store, whose lock and mode are that LV's; or "" */
	char pool[CVW_DM_UUID_BYTES];	/* of a thin pool's mirror, which has its lock; or "" */
	char log_uuid[RECORD_LOG_UUID_BYTES];
	char vg_lock_args[128];	/* "" when the VG has no locks */
	char lv_lock_args[128];
	uint64_t extents;	/* extent_map_hash() of what runs here */
	uint32_t log_count;	/* 0 without a disk log */
};

static inline const char *record_top(const struct record *record)
{
	return *record->origin ? record->origin : record->dm_uuid;
}

/* The LV whose lock in lvmlockd covers it. */
static inline const char *record_locked(const struct record *record)
{
	return *record->pool ? record->pool : record->dm_uuid;
}

/* The dashed LV uuid in a valid dm uuid. */
void record_lv_uuid(const char *dm_uuid, char lv_uuid[39]);
void record_vg_uuid(const char *dm_uuid, char vg_uuid[39]);

/* Make the folder. 0 or negative errno with @err. */
int record_dir_create(struct cm_errmsg *err) CM_MUST_CHECK;

int record_write(const struct record *record, struct cm_errmsg *err) CM_MUST_CHECK;
/* 0; -ENOENT (no such file), -EBADMSG (not one of ours). */
int record_read(const char *dm_uuid, struct record *record) CM_MUST_CHECK;
void record_remove(const char *dm_uuid);
/* A number that changes each time the record is written. 0: there is no record. */
uint64_t record_generation(const char *dm_uuid);

/* May it be repaired by policy? Yes, unless there is a file DM_UUID.unmonitored, which needs no
 * lock, and goes with a deactivation. 0 or negative errno. */
int record_monitor(const char *dm_uuid, bool is_on);
bool record_is_monitored(const char *dm_uuid);

/* Call @fn for each readable record. */
void record_each(void (*fn)(void *ctx, const struct record *record), void *ctx);
/* The same without reading them. */
void record_each_uuid(void (*fn)(void *ctx, const char *dm_uuid), void *ctx);

/* Take the lock file, waiting up to @wait_ms (0 = not at all). Returns an fd to keep, or -EAGAIN,
 * or negative errno. */
int record_lock(const char *dm_uuid, unsigned int wait_ms) CM_MUST_CHECK;
/*
 * DM_UUID.table_lock is held only while a table is suspended, replaced or removed. A failed leg
 * thus never waits for a worker that holds the other lock and runs LVM. Returns an fd, or a
 * negative errno with @err after 20 s.
 */
int record_lock_table(const char *dm_uuid, struct cm_errmsg *err) CM_MUST_CHECK;

/* DM_UUID.reload marks an unfinished reload (reload.h), with its last error. NULL removes it. */
void record_reload_set(const char *dm_uuid, const char *error);
/* Sets the marker for a caller that does not hold the lock of the table. */
void record_reload_request(const char *dm_uuid);
/* @error may be NULL. */
bool record_reload_is_due(const char *dm_uuid, struct cm_errmsg *error);

/*
 * DM_UUID.change names the kind of an unfinished change, unless that is the default (lv_kind.h).
 * The phase stays ACTIVE for as long as the LV's segments run. NULL removes the file.
 */
int record_change_set(const char *dm_uuid, const char *kind);
void record_change_get(const char *dm_uuid, char kind[CVW_KIND_BYTES]);
/* By its phase, or by that file. */
bool record_is_changing(const struct record *record);

/* The path of DM_UUID followed by @suffix. */
struct record_path {
	char text[256];
};
struct record_path record_path(const char *dm_uuid, const char *suffix);

/* DM_UUID.events: the device's event counter when its live table was first resumed. */
void record_events_set(const char *dm_uuid, uint32_t event_nr);
uint32_t record_events_get(const char *dm_uuid);

/* DM_UUID.force: until @end_ms, the id of the leg with which a suspended mirror may resume. */
void record_force_set(const char *dm_uuid, uint32_t leg_id, uint64_t end_ms);
uint32_t record_force_get(const char *dm_uuid);	/* 0 = none */

#endif
