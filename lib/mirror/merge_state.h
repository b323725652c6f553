/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * merge_state.h - whether the origin of a pending merge already depends on its snapshot.
 *
 * LVM's flag does not tell. So a merge into an inactive origin tags the snapshot with its number of
 * exceptions, which any merge lowers, also by plain LVM. These functions read the store, and block.
 */
#ifndef CM_MERGE_STATE_H
#define CM_MERGE_STATE_H

#include "lib/metadata/vg_model.h"

#define MERGE_TAG "cmirror_unmerged_"
#define MERGE_TAG_BYTES (sizeof(MERGE_TAG) + 20)

/* The tag for the present state. False if the store is unreadable or invalid. */
bool merge_tag_make(const struct mir_snapshot *snapshot, char tag[MERGE_TAG_BYTES]);

/* False if @mir has no merge, or one that is known to be unstarted or complete. */
bool merge_may_be_half_done(const struct vg_model *model, const struct mir *mir);

#endif
