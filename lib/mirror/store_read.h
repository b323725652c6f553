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

/* -EIO if @source is unreadable, and -1 if it is NULL or invalid. */
int64_t store_exceptions(const struct mir_sub *source, uint32_t chunk_sect, bool *has_begun);

/*
 * A new store is not synchronized, so its legs are equal only where it is in use. That is all of
 * any other mirror. store_mask_unused() zeroes the rest in what was read from a leg at @off.
 */
uint64_t store_used_bytes(const struct mir *mir);
void store_mask_unused(const struct mir *mir, uint64_t used_bytes, uint64_t off, uint8_t *buf,
		       size_t len_bytes);

#endif
