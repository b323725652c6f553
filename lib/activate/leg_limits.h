/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * leg_limits.h - keeps a mirror's queue limits while it lacks a leg.
 *
 * A table cannot state its limits. A leg that falls short of the others is therefore padded: its
 * table gets a last segment, beyond the mirror's end, on a loop device that has those limits.
 */
#ifndef CM_ACTIVATE_LEG_LIMITS_H
#define CM_ACTIVATE_LEG_LIMITS_H

#include "lib/activate/activate.h"
#include "lib/device/memory_disk.h"
#include "lib/device/queue_limits.h"

/*
 * The sector size of the complete mirror, whose sub-LVs are up. If the legs differ, it is recorded
 * in the log; if one is missing, it is looked up there and in pv_sectors.h.
 */
uint32_t leg_limits_sector_bytes(const struct act *act);
/* Does a leg have a write cache, or might a missing one? */
bool leg_limits_may_cache(const struct act *act);

struct leg_pad {
	struct memory_disk disk;	/* close it after the table is loaded */
	struct dmdev_target target;
	char params[64];
};

/* A pad always has a write cache. 0, or a negative errno with @err. */
int leg_pad_open(struct leg_pad *pad, uint64_t start_sect, uint32_t sector_bytes,
		 struct cm_errmsg *err) CM_MUST_CHECK;

#endif
