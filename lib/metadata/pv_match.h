/* SPDX-License-Identifier: GPL-2.0-only */
/* pv_match.h - finds PVs by what an administrator calls them: a device, a UUID or @tag. */
#ifndef CM_MIRROR_PV_MATCH_H
#define CM_MIRROR_PV_MATCH_H

#include "lib/metadata/mir_sub.h"

/* Does @word name the PV of @area? Reads no device. */
bool pv_matches(const char *word, const struct mir_area *area);
/* Any PV of @sub. */
bool pv_matches_sub(const char *word, const struct mir_sub *sub);

#endif
