/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vg_commit.h - the steps around every commit to a shared VG, for clvmd, cmlvm and plain LVM.
 *
 * Under the VG lock and before the first commit, free extents are reserved and the commit check
 * passes. Before the lock is released, the commits are flushed, and announced if they have missed
 * a PV. The legs that another process's command has lost are recorded. Blocks; for workers.
 */
#ifndef CM_CLVMD_VG_COMMIT_H
#define CM_CLVMD_VG_COMMIT_H

#include "daemons/clvmd/metadata/commit_check.h"
#include "lib/lvm/commit_plan.h"

/*
 * @pvs has this node's paths. Returns as commit_check_begin(), or -EBUSY while a node can write to
 * free extents: try again after releasing the lock. commit_check_end() is the last step.
 */
int vg_commit_begin(struct metadata_view *view, const struct vgtext_pvs *pvs, enum extent_use use,
		    unsigned int flags, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Takes these steps for another process, which holds the lock from before "ready" until the
 * worker's end. Its words are a COMMIT_PLAN_WORD() and the options that select devices.
 */
extern const struct work_ops work_vg_commit_ops;

#endif
