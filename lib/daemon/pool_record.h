/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool_record.h - what this node needs to run a thin pool and its active volumes, kept in /run.
 *
 * A move of the pool reads only this record, and so needs neither LVM nor the VG lock. The record
 * lists a volume from before its device exists until after that is gone, and lasts longer than the
 * pool's device. Only the holder of the task lock writes it. No function here waits for a disk.
 */
#ifndef CM_POOL_RECORD_H
#define CM_POOL_RECORD_H

#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

#define POOL_NAME_BYTES		128
#define POOL_DM_UUID_BYTES	69

struct pool_volume {
	char dm_uuid[POOL_DM_UUID_BYTES], name[POOL_NAME_BYTES], lv_uuid[39];
	char template_dm_uuid[POOL_DM_UUID_BYTES];	/* or "" */
	uint64_t len_sect;
	uint32_t device_id;
	bool is_read_only, is_exclusive;
};

struct pool_record {
	char dm_uuid[POOL_DM_UUID_BYTES];
	char vg[POOL_NAME_BYTES], name[POOL_NAME_BYTES], dm_name[POOL_NAME_BYTES];
	char vg_lock_args[POOL_NAME_BYTES];
	char data_dm_uuid[POOL_DM_UUID_BYTES], metadata_dm_uuid[POOL_DM_UUID_BYTES];
	char features[64];	/* the end of its table */
	uint32_t chunk_sect;
	uint64_t virtual_sect;	/* of all its volumes that are no snapshots */
	bool is_new;		/* It has never had a volume, so it may be formatted. */
	bool is_held;		/* A pin gets the pool's lock, but starts no device. */
	int64_t growth_threshold, growth_percent;	/* as in pool_growth.h */
	size_t volume_count;
	struct pool_volume *volume;
};

/* Declares a record that starts zeroed, and is freed at the end of its block. */
#define POOL_RECORD_AUTO [[gnu::cleanup(pool_record_free)]] struct pool_record
void pool_record_free(struct pool_record *record);

/* Replaces the contents of @record. Returns 0, -ENOENT or -EBADMSG. */
int pool_record_read(const char *dm_uuid, struct pool_record *record) CM_MUST_CHECK;
/* The same for the pool that has this UUID, or has an active volume with it. */
int pool_record_find(const char *dm_uuid, struct pool_record *record) CM_MUST_CHECK;
int pool_record_write(const struct pool_record *record, struct cm_errmsg *err) CM_MUST_CHECK;
/* Removes the record with its lock files. */
void pool_record_remove(const char *dm_uuid);
void pool_record_each(void (*fn)(void *ctx, const char *dm_uuid), void *ctx);

/* Returns NULL if the volume is not listed. */
struct pool_volume *pool_record_volume(const struct pool_record *record, const char *dm_uuid);
/* Lists the volume unless it is, and returns its entry. Earlier pointers to entries end. */
struct pool_volume *pool_record_add(struct pool_record *record, const char *dm_uuid);
void pool_record_drop(struct pool_record *record, struct pool_volume *volume);

/* A process takes them in this order. */
enum pool_file_lock {
	POOL_LOCK_TASK,		/* One command at a time works on the pool here. */
	POOL_LOCK_PIN,		/* That command needs the pool to run here. */
	POOL_LOCK_DEVICES,	/* A step or a command changes the tables. */
};

/* Returns a descriptor whose close() releases the lock, or a negative errno with @err. */
int pool_lock(const char *dm_uuid, enum pool_file_lock lock, unsigned int wait_ms,
	      struct cm_errmsg *err) CM_MUST_CHECK;
bool pool_is_pinned(const char *dm_uuid);

#endif
