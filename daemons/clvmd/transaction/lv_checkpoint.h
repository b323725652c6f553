/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_checkpoint.h - dates an LV's last writes when it stops, and looks for restored PVs before it
 * starts (doc/internals/admission.md). Blocks; for workers.
 */
#ifndef CM_CLVMD_LV_CHECKPOINT_H
#define CM_CLVMD_LV_CHECKPOINT_H

#include "daemons/clvmd/metadata/metadata_view.h"
#include "daemons/clvmd/worker/work.h"

/* Has this node written to the active LV, with no leg record or checkpoint to date that? */
bool lv_checkpoint_is_due(const struct record *record);
/* Covers all LVs of the VG. Failures are logged. */
void lv_checkpoint_write(const struct record *record);

/*
 * Returns 0 if the metadata has all marks that @mir needs. Otherwise it has them written, and
 * returns 1 because @mir is outdated, or -ESTALE with @err.
 */
int lv_checkpoint_check(struct metadata_view *view, const struct mir *mir,
			struct cm_errmsg *err) CM_MUST_CHECK;

#endif
