/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_fs_resize.h - lvresize -r of an exclusive LV, with fsadm as in LVM. */
#ifndef CMLVM_FS_RESIZE_H
#define CMLVM_FS_RESIZE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Returns an exit code. At no time is the file system larger than the LV. */
int fs_resize_run(const char *command, struct opts *opts, const struct vg_lv *lv);

/* Runs @command for the LV alone. @reduced_extents replaces the size of @opts, unless it is 0. */
int fs_lv_resize(const char *command, const struct opts *opts, uint64_t reduced_extents);

#endif
