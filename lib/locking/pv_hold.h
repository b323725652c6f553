/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_hold.h - the lock that says: writes of this node may still land on this PV at any time.
 *
 * It is a shared LV lock of lvmlockd, under the PV's UUID. It therefore outlasts our daemons, ends
 * when the node is fenced, and keeps the VG's lockspace from being stopped. Blocks; for workers.
 */
#ifndef CM_LOCKING_PV_HOLD_H
#define CM_LOCKING_PV_HOLD_H

#include "lib/locking/lvmlockd.h"

#define PV_HOLDS_DIR CM_RUN_DIR "/holds"	/* a file is named DEV_T, and has "VG PV_UUID" */
#define PV_HOLD_REMEDY "restore that array, make its paths fail, or reset the node"

/* Takes or releases it. Returns as lvmlockd_lock_lv(). */
int pv_hold_set(const char *vg, const char *pv_uuid, bool is_held,
		struct cm_errmsg *err) CM_MUST_CHECK;
/* 0 if no node has it, -EBUSY if one does, or an error of lvmlockd_lock_lv(). */
int pv_hold_check(const char *vg, const char *pv_uuid, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
