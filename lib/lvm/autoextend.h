/* SPDX-License-Identifier: GPL-2.0-only */
/* autoextend.h - LVM's policy for extending a snapshot. Pure. */
#ifndef CM_MIRROR_AUTOEXTEND_H
#define CM_MIRROR_AUTOEXTEND_H

#include "lib/format/snap_size.h"

#define AUTOEXTEND_THRESHOLD	"activation/snapshot_autoextend_threshold"
#define AUTOEXTEND_PERCENT	"activation/snapshot_autoextend_percent"
#define AUTOEXTEND_THRESHOLD_MIN 50

struct autoextend_policy {
	int64_t threshold, percent;
};

struct store_usage {
	uint32_t chunk_sect;
	uint64_t origin_sect, store_sect, used_sect;
};

/* The size that the store should have, which brings it below the threshold; 0 to leave it. */
uint64_t autoextend_size_sect(const struct autoextend_policy *policy,
			      const struct store_usage *usage);

#endif
