/* SPDX-License-Identifier: GPL-2.0-only */
/* autoextend.h - LVM's policy for extending a snapshot, and a plan for all of an origin's. Pure. */
#ifndef CM_MIRROR_AUTOEXTEND_H
#define CM_MIRROR_AUTOEXTEND_H

#include <libdevmapper.h>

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
	bool is_full;		/* writes wait for an extension */
};

struct store_growth {
	struct store_usage usage;
	uint64_t room_sect;	/* by how much the VG could extend it, if no other store grew */
	uint64_t size_sect;	/* the result, in whole extents; 0 to leave it */
};

/* From the result of lvm_config_read(). It is off while activation/monitoring is. */
struct autoextend_policy autoextend_policy_of(const struct dm_config_tree *config);

static inline bool autoextend_is_on(const struct autoextend_policy *policy)
{
	return policy->threshold < 100 && policy->percent > 0;
}

/* The size that the store should have, which brings it below the threshold; 0 to leave it. */
uint64_t autoextend_size_sect(const struct autoextend_policy *policy,
			      const struct store_usage *usage);

/*
 * Sizes the stores of one origin. Each write goes to all of them, so once writes have had to wait,
 * they all get the same free space. Together they take at most half of the room, which leaves some
 * for whichever store needs it next; but one that grows gets at least an extent.
 */
void autoextend_plan(const struct autoextend_policy *policy, uint64_t extent_sect,
		     struct store_growth *store, uint32_t count);

#endif
