/* SPDX-License-Identifier: GPL-2.0-only */
/* held_pvs.h - keeps commands from reusing a PV on which abandoned writes may still land. */
#ifndef CM_CLVMD_HELD_PVS_H
#define CM_CLVMD_HELD_PVS_H

#include "base/assert.h"
#include "base/err.h"
#include "daemons/clvmd/metadata/metadata_view.h"
#include "lib/lvm/commit_plan.h"

/* For the PVs in the stored metadata @text. Returns as pv_hold_check(). */
int held_pvs_check(const char *vg, const char *text, enum extent_use use,
		   struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for a text from LVM, which also flags each PV that only its own scan has missed. */
int held_pvs_check_scanned(const char *vg, const char *text, enum extent_use use,
			   struct cm_errmsg *err) CM_MUST_CHECK;
/* With a PV missing: 0 if a commit would reach one that no late write can undo, or -EBUSY. */
int held_pvs_check_commit(const struct metadata_view *view, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
