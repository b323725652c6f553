/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_luns.h - where the module tests the LUNs of a leg, to tell an absent one from a bad range. */
#ifndef CM_LEG_LUNS_H
#define CM_LEG_LUNS_H

#include "lib/metadata/mir.h"
#include "lib/mirror/mir_line.h"

/* " FIRST,LAST" for each PV that fits into @size: two sectors of @sub that lie on that PV. */
void leg_luns_print(const struct mir_sub *sub, char *text, size_t size);
/* After @leg has got the table of @sub. Does nothing without the module. */
void leg_luns_set(struct mir_dev leg, const struct mir_sub *sub);

#endif
