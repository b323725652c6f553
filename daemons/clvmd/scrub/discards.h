/* SPDX-License-Identifier: GPL-2.0-only */
/* discards.h - the mirrors on which a discard can zero one leg and not another. */
#ifndef CM_CLVMD_SCRUB_DISCARDS_H
#define CM_CLVMD_SCRUB_DISCARDS_H

#include "lib/metadata/mir.h"

#define DISCARDS_TAG "cmirror_uneven_discards"	/* on the LV or the VG: assume it of all legs */

/* The mask of the legs that can be zeroed alone. @lacks_module: on some node. Reads sysfs. */
uint8_t discards_uneven(const struct mir *mir, bool lacks_module);

#endif
