/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * late_writes.h - asks all nodes whether their abandoned writes can land in a PV's free extents.
 *
 * The request is "late-writes VG PV_UUID". A node with such a write fails it. One with others
 * replies the sequence number of the metadata that it has checked, and one with none replies "".
 */
#ifndef CM_CLVMD_LATE_WRITES_H
#define CM_CLVMD_LATE_WRITES_H

#include "daemons/clvmd/worker/work.h"
#include "lib/metadata/vg_model.h"

extern const struct work_ops work_late_writes_ops;

/* Under the VG lock. False unless every member of the lockspace says so. */
bool late_writes_spare_free_extents(const struct vg_model *model, const char *pv_uuid);

#endif
