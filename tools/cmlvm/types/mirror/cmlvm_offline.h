/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_offline.h - gives the commands that plain LVM runs their PVs (cmlvm_candidates.h). */
#ifndef CM_CMLVM_OFFLINE_H
#define CM_CMLVM_OFFLINE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/*
 * @words are the command of @opts for @lv or its VG. If it allocates and names no PVs, this appends
 * those that keep it off the offline arrays, and a snapshot's store on its own array.
 */
void offline_avoid(struct args *words, const struct vg_lv *lv, const struct opts *opts);

/* stock_exec() of such a command. */
int offline_avoiding_exec(char **argv, const struct vg_lv *lv, const struct opts *opts);

#endif
