/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_in_use.h - find out whether another node may write to a mirror, and keep it that way. */
#ifndef CMLVM_IN_USE_H
#define CMLVM_IN_USE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/*
 * Is @lv active in shared mode anywhere, or exclusively on another node? lvmlockd is asked, or
 * clvmd if the VG's lockspace is unavailable. If neither answers, the result is false: these
 * commands also recover a VG whose cluster is gone.
 *
 * With @keeps_lock, an inactive LV stays locked until this process ends or releases it.
 */
bool in_use_check(const struct vg_lv *lv, const struct opts *opts, bool keeps_lock);
/* Keeps the lock likewise, unless this node has it. False if another node does. */
bool in_use_lock(const struct vg_lv *lv, const struct opts *opts);
/* Has it kept a lock, and missed none for lack of an answer? */
bool in_use_holds_locks(void);
/* For a command that goes on to another LV. */
void in_use_release_locks(void);
/* Make those locks outlast an exec of lvm. Returns false after printing an error. */
bool in_use_keep_across_exec(void);

#endif
