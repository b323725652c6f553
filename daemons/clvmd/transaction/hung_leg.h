/* SPDX-License-Identifier: GPL-2.0-only */
/* hung_leg.h - a mirror runs beside requests that hang in an offline leg, until it is suspended. */
#ifndef CM_CLVMD_HUNG_LEG_H
#define CM_CLVMD_HUNG_LEG_H

#include "daemons/clvmd/worker/work.h"

/* Before a suspend, which would then stop all I/O until the array answers. 0 or -EIO. */
int hung_leg_check(const struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
