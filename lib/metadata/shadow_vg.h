/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * shadow_vg.h - runs the commands that LVM refuses while a PV is missing.
 *
 * LVM gets a complete copy of the VG's metadata on loop devices, under other UUIDs. Its result is
 * then committed to the real PVs in one step, with their MISSING flags. See
 * doc/internals/metadata-commits.md. One thread; blocks.
 */
#ifndef CM_MIRROR_SHADOW_VG_H
#define CM_MIRROR_SHADOW_VG_H

#include "lib/lvm/lvm_here.h"
#include "lib/metadata/vgtext.h"

/*
 * A further option of lvcreate: all legs but one may be on missing PVs. A new mirror must be
 * inactive and have a core log, because the shadow has no extents to write a log to.
 */
#define SHADOW_ABSENT_LEGS "--absent-legs"

/*
 * Tells whether LVM would refuse the command for a missing PV, count a new leg or log toward the
 * VG's limit of LVs, mistake a mirrored store for a linear LV, or need a thin pool to be active.
 */
bool shadow_vg_is_needed(const struct vgtext_pvs *pvs, const char *const *word, size_t count);

/* Names the VG for shadow_vg_exec(). @pvs, from vgcfgbackup on this node, is borrowed. */
void shadow_vg_select(const char *vg_name, const struct vgtext_pvs *pvs);

/*
 * Until a call with NULL, all commands need --test, and see the VG as @edit changes its text. That
 * returns 0, or sets @err.
 */
typedef int shadow_edit_fn(const void *ctx, const char *text, char **edited, struct cm_errmsg *err);
void shadow_vg_suppose(shadow_edit_fn *edit, const void *ctx);

/*
 * As lvm_here_exec(); every failure also comes as a message. The command takes no locks and touches
 * no LV's device. Unless it has --test, the caller holds the VG lock and has passed the commit
 * check. --config, --file and similar options must be long, and joined to their values by "=".
 */
lvm_exec_fn shadow_vg_exec;

/*
 * While writers wait, commits leave out the flagged and offline PVs, which may be slow. The caller
 * lets those catch up before it releases the VG lock. @pvs is the present list of the same VG.
 */
void shadow_vg_hurry(void);
void shadow_vg_catch_up(const struct vgtext_pvs *pvs);

/* Removes the loop devices, which otherwise serve later commands until the process ends. */
void shadow_vg_close(void);

#endif
