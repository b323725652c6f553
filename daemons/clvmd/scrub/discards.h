/* SPDX-License-Identifier: GPL-2.0-only */
/* discards.h - the mirrors on which a discard can zero one leg and not another. */
#ifndef CM_CLVMD_SCRUB_DISCARDS_H
#define CM_CLVMD_SCRUB_DISCARDS_H

#include <sys/types.h>

#include "lib/daemon/scrub_store.h"
#include "lib/metadata/mir.h"

#define DISCARDS_TAG "cmirror_uneven_discards"	/* on the LV or the VG: assume it of all legs */

/* The mask of the legs that can be zeroed alone. @lacks_module: on some node. Reads sysfs. */
uint8_t discards_uneven(const struct mir *mir, const struct scrub_record *record,
			bool lacks_module);

/*
 * dm-mirror logs no discards, so a leg that is away or synchronizing can miss them. When such a
 * time begins and ends, this updates the record if @dev has new discards. 0 or a negative errno.
 */
int discards_watch(const char *dm_uuid, dev_t dev, bool is_at_risk);
/* When the device is gone, and its count with it. */
void discards_forget(const char *dm_uuid);

#endif
