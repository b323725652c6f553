/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_pv_state.h - records in the VG which PVs are offline, so that allocations avoid them. */
#ifndef CM_CTL_PV_STATE_H
#define CM_CTL_PV_STATE_H

#include "tools/ctl/ctl_inventory.h"

bool pv_state_is_offline(const struct inventory_pv *pv);
/* For the selected PVs. Returns false after a warning. */
bool pv_state_set(const struct inventory *inventory, bool is_offline);

#endif
