/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_merge_prepare.h - keeps a merge from costing anything but the origin's present data.
 *
 * During a merge, data of the origin exists only in the store, so that must be as redundant as the
 * origin. The other snapshots of the origin need room for all that the merge overwrites. All of
 * this is planned for all merges of a command step before anything is changed.
 */
#ifndef CMLVM_MERGE_PREPARE_H
#define CMLVM_MERGE_PREPARE_H

#include "tools/cmlvm/types/snapshot/cmlvm_origin.h"

struct merge_request {
	const struct vg_lv *origin;
	const char *snapshot;
};

/*
 * Mirrors and extends the stores, which are in one VG, or prints a refusal. With --force, a merge
 * may depend on one array. One that is pending already only gets its room. Returns an exit code.
 */
int merges_prepare(const struct merge_request *requests, size_t count, const struct opts *opts);

/* On this node, for a few seconds: udev can take that long to close a device that was written. */
bool merge_stays_open(const struct vg_lv *lv);

#endif
