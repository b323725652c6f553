/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_merge.h - the steps of lvconvert --merge, in their order, for one snapshot or each
 * of a set. Except for merge_flag_set(), they print their errors.
 */
#ifndef CMLVM_SNAPSHOT_MERGE_H
#define CMLVM_SNAPSHOT_MERGE_H

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/types/snapshot/cmlvm_origin.h"

/* Those that return int return an exit code. */
int merge_test_run(const struct vg_lv *lv, const struct opts *opts);
/* On this node, for a few seconds. */
bool merge_finds_open(const struct vg_lv *lv);
/* Its context is the snapshot's struct vg_lv. It reads the store, and refuses an invalid one. */
metadata_edit_fn merge_flag_set;
/* Where the shared origin @lv is to be active again afterwards. */
enum clvmd_scope merge_scope(const struct vg_lv *lv);
/* Reads @origin again. */
int merge_wait(struct origin *origin, const struct opts *opts);
int merge_share_again(struct origin *origin, enum clvmd_scope scope, const struct opts *opts);

#endif
