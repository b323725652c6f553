/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * local_store.h - the state of the snapshots that clvmd runs with the kernel's dm-snapshot.
 *
 * Each has a link in a directory, named by its dm uuid and pointing to that of its origin. The rest
 * comes from device-mapper.
 */
#ifndef CM_ACTIVATE_LOCAL_STORE_H
#define CM_ACTIVATE_LOCAL_STORE_H

#include "lib/device/dmdev.h"

#define LOCAL_STORE_QUEUE_LAYER "cmque"	/* in the dm uuid of VG-SNAPSHOT-que */
#define LOCAL_STORE_QUEUE_TARGET "csnap-queue"

struct local_store {
	char dm_uuid[DMDEV_UUID_BYTES], origin_uuid[DMDEV_UUID_BYTES];
	char vg[DMDEV_NAME_BYTES], lv[DMDEV_NAME_BYTES], origin[DMDEV_NAME_BYTES];
	uint32_t chunk_sect;	/* 0, like the sizes, while no target uses the store */
	uint64_t size_sect;
	bool is_merging;
	bool is_held;		/* it has failed, and its I/O is queued */
	bool is_full;		/* writes wait for an extension */
	bool is_invalid;	/* final only with the status, like the rest */
	bool has_merge_failed;
	uint64_t store_sect, used_sect, metadata_sect;
};

/* False if @dm_uuid is no such snapshot. It waits for no disk. */
bool local_store_read(const char *dir, const char *dm_uuid, struct local_store *store);
/* Adds the target's status, which waits while dm-snapshot writes a header. Not if it is held. */
void local_store_read_status(struct local_store *store);

typedef void local_store_fn(void *ctx, struct local_store *store);
void local_store_each(const char *dir, local_store_fn *fn, void *ctx);

static inline bool local_store_is_merged(const struct local_store *store)
{
	return store->is_merging && store->used_sect && store->used_sect == store->metadata_sect;
}

/* Of the origin with this dm UUID. A pending merge does not run. */
bool local_merge_runs(const char *origin);
/* It has the error table of a restart, which may have been interrupted. */
bool local_merge_is_restarting(const char *origin);

#endif
