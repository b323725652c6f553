/* SPDX-License-Identifier: GPL-2.0-only */
/* rescue_map.h - read-only devices for rescued LVs, from targets that every kernel has. */
#ifndef CM_RESCUE_MAP_H
#define CM_RESCUE_MAP_H

#include "lib/mirror/rescue.h"

#define RESCUE_PREFIX	"rescue-"	/* of their names and UUIDs */

/* The name of its device, without the prefix. Here and below, @lv->copy is not NULL. */
const char *rescue_dm_name(const struct rescue_lv *lv);
/* Creates it with the devices below, as far as they are absent. 0, or a negative errno. */
int rescue_map(const struct rescue_lv *lv, struct cm_errmsg *err) CM_MUST_CHECK;
/* Likewise, but the device accepts writes, and keeps them in memory. */
int rescue_map_overlay(const struct rescue_lv *lv, struct cm_errmsg *err) CM_MUST_CHECK;
/* Removes all of the VG with this dashed UUID, or of any with NULL. -EBUSY if one is open. */
int rescue_unmap(const char *vg_uuid, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
