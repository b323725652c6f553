/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_edit.h - a change that clvmd commits as edited metadata, with vgcfgrestore. That command
 * neither archives, discards nor backs up, as stock lvconvert would.
 */
#ifndef CMLVM_EDIT_H
#define CMLVM_EDIT_H

#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

/* clvmd_change() with all three, as @opts and the settings ask. Fills in @change.config. */
int edit_commit(const struct vg_lv *lv, const struct opts *opts,
		struct clvmd_change change) CM_MUST_CHECK;

#endif
