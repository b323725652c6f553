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
 * The legs of @restored that share the most sectors with the legs @among of @present; 0 if none
 * shares any. An LV that is no mirror counts as its own first leg.
 */
uint32_t restored_legs_on(const struct mir *restored, const struct mir *present, uint32_t among);

#endif
