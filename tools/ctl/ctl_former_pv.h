/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_former_pv.h - a LUN that has lost its PV label, while sub-LVs of that PV still map it. */
#ifndef CM_CTL_FORMER_PV_H
#define CM_CTL_FORMER_PV_H

#include "tools/ctl/ctl.h"
#include "tools/ctl/ctl_inventory.h"

/*
 * If @device is such a LUN, takes those legs offline on all nodes and unmaps them on this one, so
 * that LVM can open it exclusively. Returns 0, or a negative errno with @err.
 */
int former_pv_release(const struct call *call, const struct inventory *inventory,
		      const char *device, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
