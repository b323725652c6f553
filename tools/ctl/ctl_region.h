/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_region.h - cmirrorctl region: the heartbeat regions of cmirror-dlmd. */
#ifndef CM_TOOLS_CTL_REGION_H
#define CM_TOOLS_CTL_REGION_H

#include "tools/ctl/ctl.h"

verb_fn verb_region_create, verb_region_join, verb_region_leave, verb_region_status;

/* For cmirrorctl status. Prints nothing, and returns false, on a node without heartbeat fencing. */
bool print_heartbeat(const struct screen *screen, bool with_gap);

#endif
