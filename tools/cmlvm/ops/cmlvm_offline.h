/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_offline.h - keeps the commands that plain LVM runs from allocating on offline PVs. */
#ifndef CM_CMLVM_OFFLINE_H
#define CM_CMLVM_OFFLINE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/*
 * As stock_exec(@argv), which is the command of @opts for @lv or its VG. If it names no PVs, it
 * gets those that are in service.
 */
int offline_avoiding_exec(char **argv, const struct vg_lv *lv, const struct opts *opts);

#endif
