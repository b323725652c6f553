/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_fs_grow.h - lvextend --resizefs for an LV that several nodes use.
 *
 * The file system must be mounted on this node: an offline tool cannot tell whether another node
 * has it mounted. That is checked before the LV is extended.
 */
#ifndef CMLVM_FS_GROW_H
#define CMLVM_FS_GROW_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

bool fs_resize_is_asked(const struct opts *opts);
/* Has this node mounted a file system on @lv that plain LVM cannot resize? */
bool fs_is_clustered(const struct vg_lv *lv);
/* Extend the LV, then grow its file system. Reductions are refused. Returns an exit code. */
int fs_grow_run(const char *command, struct opts *opts, const struct vg_lv *lv);

#endif
