/* SPDX-License-Identifier: GPL-2.0-only */
/* store_read.h - reads a snapshot store from its PVs. All of it blocks. */
#ifndef CM_STORE_READ_H
#define CM_STORE_READ_H

#include "lib/metadata/mir.h"

#define STORE_BEGUN_OFFSET 1024	/* in the header: 1 once an activation has started a merge */

/* The store, or a current leg of it, that this node can read; or NULL. */
const struct mir_sub *store_source(const struct mir_snapshot *snapshot);

/* By its header; false if that cannot be read. */
bool store_is_invalid(const struct mir_snapshot *snapshot);

/* The exceptions of a store, wherever it is read from. */
struct store_list {
	uint32_t chunk_sect;
	uint64_t size_bytes;
	int (*read)(void *ctx, uint64_t off, uint8_t *block);	/* SNAP_BLOCK_BYTES, aligned */
	/* Or NULL. Returns false if it lacks memory. */
	bool (*each)(void *ctx, uint64_t origin_chunk, uint64_t store_chunk);
	void *ctx;
	bool has_begun;		/* output: its merge */
};

/* Visits those from number @first on. Returns their total, -EIO, -ENOMEM or -1 (invalid). */
int64_t store_list_read(struct store_list *list, uint64_t first);

/* -EIO if @source is unreadable, and -1 if it is NULL or invalid. */
int64_t store_exceptions(const struct mir_sub *source, uint32_t chunk_sect, bool *has_begun);

/* What a store holds. */
struct store_chunks {
	uint32_t chunk_sect;
	uint64_t origin_sect, store_sect;
	uint64_t used_chunks;	/* of the store, up to the last one in use */
	size_t count;
	uint64_t *chunk;	/* of the origin, in ascending order; free() it */
};

/* 0, -ENODATA for an invalid snapshot, -ENODEV, -EIO or -ENOMEM. */
int store_chunks_read(const struct mir_snapshot *snapshot,
		      struct store_chunks *chunks) CM_MUST_CHECK;

/*
 * A new store is not synchronized, so its legs are equal only where it is in use. That is all of
 * any other mirror. store_mask_unused() zeroes the rest in what was read from a leg at @off.
 */
uint64_t store_used_bytes(const struct mir *mir);
void store_mask_unused(const struct mir *mir, uint64_t used_bytes, uint64_t off, uint8_t *buf,
		       size_t len_bytes);

#endif
