/* SPDX-License-Identifier: GPL-2.0-only */
/* store_memory.h - whether csnapd can lock the memory that snapshots need. */
#ifndef CM_STORE_MEMORY_H
#define CM_STORE_MEMORY_H

#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

/* What each snapshot takes beside its table: buffers, a corosync connection, and its mirror. */
#define SNAPSHOT_MEMORY_BYTES (UINT64_C(14) << 20)

/* The table of one store. */
uint64_t store_memory_bytes(uint32_t chunk_sect, uint64_t store_sect);
/* What this node can give without an OOM kill, or UINT64_MAX if that is unknown. */
uint64_t store_memory_available_bytes(void);
/* 0, or -ENOMEM with both amounts in @err. */
int store_memory_check(uint64_t bytes, uint64_t available_bytes,
		       struct cm_errmsg *err) CM_MUST_CHECK;

#endif
