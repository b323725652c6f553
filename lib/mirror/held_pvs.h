/* SPDX-License-Identifier: GPL-2.0-only */
/* held_pvs.h - keeps commands from reusing a PV on which abandoned writes may still land. */
#ifndef CM_MIRROR_HELD_PVS_H
#define CM_MIRROR_HELD_PVS_H

#include "base/assert.h"
#include "base/err.h"

/* Those PVs in the metadata @text from which this node could allocate. As pv_hold_check(). */
int held_pvs_check_present(const char *vg, const char *text, struct cm_errmsg *err) CM_MUST_CHECK;
/* All PVs; runs LVM. Returns 0 if it cannot read the VG, which the command itself will report. */
int held_pvs_check_all(const char *vg, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
