/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * restored_legs.h - which legs of a mirror in a metadata backup still hold its data. The log that
 * the backup names knows nothing of what happened after a leg, or the log itself, left the LV.
 *
 * Pure.
 */
#ifndef CM_MIRROR_RESTORED_LEGS_H
#define CM_MIRROR_RESTORED_LEGS_H

#include "lib/metadata/mir.h"

/* Does the log of @present, with all that it knows, go on serving @restored? */
bool restored_keeps_log(const struct mir *restored, const struct mir *present);

/*
 * Returns whether the two have any sector in the same place. Then *@good are the legs of @restored
 * that lie on the legs @current of @present up to the last such sector. An LV that is no mirror
 * counts as its own first leg.
 */
bool restored_legs_find(const struct mir *restored, const struct mir *present, uint32_t current,
			uint32_t *good);

#endif
