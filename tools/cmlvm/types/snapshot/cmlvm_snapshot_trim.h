/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_snapshot_trim.h - saves the discards that a snapshot has held back, before its removal. */
#ifndef CM_CMLVM_SNAPSHOT_TRIM_H
#define CM_CMLVM_SNAPSHOT_TRIM_H

#include "base/err.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

/*
 * Has all nodes issue them, or pass them to another snapshot. The snapshot may be invalid
 * afterwards. Returns false, with the reason in @err, if a node has lost any.
 */
bool snapshot_trims_save(const struct vg_lv *snapshot, const struct opts *opts,
			 struct cm_errmsg *err);

#endif
