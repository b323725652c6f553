/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_placement.h - the failure domains of a mirror's legs, as cmirrord takes them. Pure. */
#ifndef CM_MIRROR_LEG_PLACEMENT_H
#define CM_MIRROR_LEG_PLACEMENT_H

#include "lib/format/legs_status.h"
#include "lib/metadata/mir.h"

/* id[0] is 0 for an LV that cannot have leg states. */
struct legs_placement leg_placement_of(const struct mir *mir);

#endif
