/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * leftover.h - devices that were parts of a mirror, and that nobody has removed: who was to do it
 * died, or something held them open. Or they are stock lvm's, or of a release before this.
 *
 * They must go: their names are wanted. And a leg of those others that was split off is an LV of
 * its own, with the uuid that it had: to stock lvm such a device is that LV, active, with the table
 * of that day.
 */
#ifndef CM_MIRROR_LEFTOVER_H
#define CM_MIRROR_LEFTOVER_H

#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

/*
 * Remove the devices of the same VG that are called like parts of LV @dm_name and that its live
 * table does not use. @dm_uuid: of the LV, which need not be active. One that is open is tried
 * again for @retry_ms. The caller holds the LV's operation lock. For worker processes; blocks for
 * udev.
 * Returns 0, or with @err the first failure (and goes on): -EBUSY (one is still open), -EIO.
 */
int leftover_remove(const char *dm_name, const char *dm_uuid, uint32_t retry_ms,
		    struct cm_errmsg *err) CM_MUST_CHECK;
/* The same by the names of LVM; also -ENOMEM. */
int leftover_remove_lv(const char *vg, const char *lv, const char *dm_uuid, uint32_t retry_ms,
		       struct cm_errmsg *err) CM_MUST_CHECK;
/* Of these the legs alone that are ours by their uuid (MIR_LEG_LAYER): stock lvm may be making some
 * of its own, under no lock that the caller has. With LVM_SUB_LV_SUFFIX, our log as well. */
int leftover_legs_remove(const char *vg, const char *lv, const char *dm_uuid, uint32_t retry_ms,
			 struct cm_errmsg *err) CM_MUST_CHECK;

#endif
