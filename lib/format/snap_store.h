/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snap_store.h - the snapshot store: the kernel's persistent dm-snapshot format, plus a label.
 * doc/internals/snapshots.md has the layout. Pure, and usable from any thread.
 */
#ifndef CM_FORMAT_SNAP_STORE_H
#define CM_FORMAT_SNAP_STORE_H

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "kmod/uapi/csnap_wire.h"

#define SNAP_BLOCK_BYTES	4096u	/* the header, and the unit of all metadata I/O */
#define SNAP_EXCEPTION_BYTES	16u
#define SNAP_UUID_BYTES		32u

/* LV UUIDs without dashes or NUL. The VG's UUID is left out, because vgimportclone changes it. */
struct snap_label {
	char store_uuid[SNAP_UUID_BYTES];
	char origin_uuid[SNAP_UUID_BYTES];
};

/* Why a snapshot is invalid. The values are stored and sent. */
enum snap_cause {
	SNAP_CAUSE_NONE,
	SNAP_CAUSE_FULL,
	SNAP_CAUSE_STORE_ERROR,
	SNAP_CAUSE_STORE_HUNG,
	SNAP_CAUSE_ORIGIN_ERROR,
	SNAP_CAUSE_HEADER_FLAG,		/* dm-snapshot has invalidated it */
	SNAP_CAUSE_MARKED,		/* in the LVM metadata */
	SNAP_CAUSE_BAD_MAGIC,
	SNAP_CAUSE_BAD_VERSION,
	SNAP_CAUSE_BAD_CHUNK_SIZE,
	SNAP_CAUSE_BAD_LABEL,
	SNAP_CAUSE_FOREIGN,
	SNAP_CAUSE_BAD_EXCEPTION,
	SNAP_CAUSE_DUPLICATE,
	SNAP_CAUSE_TRUNCATED,
	SNAP_CAUSE_COUNT
};

/* A stable word for programs, such as "full", and a clause for people. */
const char *snap_cause_name(enum snap_cause cause);
const char *snap_cause_text(enum snap_cause cause);

enum snap_header {
	SNAP_HEADER_BLANK,	/* as lvcreate leaves it */
	SNAP_HEADER_UNLABELED,	/* valid, and written by dm-snapshot */
	SNAP_HEADER_LABELED,
	SNAP_HEADER_INVALID,
	SNAP_HEADER_UNKNOWN,	/* damaged or foreign: nothing may be written to this device */
};

/* @cause is SNAP_CAUSE_NONE exactly if the snapshot is usable. */
enum snap_header snap_header_decode(const uint8_t block[SNAP_BLOCK_BYTES],
				    const struct snap_label *label, uint32_t chunk_sect,
				    enum snap_cause *cause);
/* With @label NULL, the header is as dm-snapshot writes it. */
void snap_header_encode(uint8_t block[SNAP_BLOCK_BYTES], const struct snap_label *label,
			uint32_t chunk_sect, enum snap_cause cause);

/* Returns 0, or -EINVAL with the limit in @err. */
int snap_geometry_check(uint32_t chunk_sect, uint64_t origin_sect, uint64_t store_sect,
			struct cm_errmsg *err) CM_MUST_CHECK;

static inline uint32_t snap_area_entries(uint32_t chunk_sect)
{
	return chunk_sect * (512u / SNAP_EXCEPTION_BYTES);
}

/* The chunk of the metadata area that holds the exception with index @exception. */
static inline uint64_t snap_area_chunk(uint32_t chunk_sect, uint64_t exception)
{
	return 1 + exception / snap_area_entries(chunk_sect) * (snap_area_entries(chunk_sect) + 1);
}

static inline bool snap_is_area_chunk(uint32_t chunk_sect, uint64_t store_chunk)
{
	return store_chunk % (snap_area_entries(chunk_sect) + 1) == 1;
}

#endif
