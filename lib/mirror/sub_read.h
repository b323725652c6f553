/* SPDX-License-Identifier: GPL-2.0-only */
/* sub_read.h - reads a leg or a log copy from its PVs, whether or not the mirror is active. */
#ifndef CM_MIRROR_SUB_READ_H
#define CM_MIRROR_SUB_READ_H

#include "lib/metadata/metadata_copies.h"

/* Gives @mir this node's paths, borrowed from @copies. A PV flagged as missing may be present. */
void mir_locate(const struct mir *mir, const struct metadata_copies *copies);

/*
 * With the alignment of direct I/O. No device stays open. Returns 0, -EIO, or -ENODEV if the label
 * of a PV is unreadable too.
 */
int sub_read(const struct mir_sub *sub, uint64_t off_bytes, uint8_t *buf,
	     size_t len_bytes) CM_MUST_CHECK;

#endif
