/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_probe.h - does a failed leg work again on this node? Blocks for as long as its PVs do. */
#ifndef CM_CLVMD_LEG_PROBE_H
#define CM_CLVMD_LEG_PROBE_H

#include "daemons/clvmd/record.h"

/*
 * Checks that the metadata still gives leg @nr the same extents, that its sub-LVs map the PVs with
 * the right labels, that they can be read, and that its log copy can be written. Reloads the
 * sub-LVs if a PV has another device now. Returns 0 or a negative errno.
 */
int leg_probe(const char *dm_uuid, uint32_t nr) CM_MUST_CHECK;

#endif
