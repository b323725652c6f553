/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_fs_resize.h - lvresize -r of an exclusive LV, with fsadm as in LVM. */
#ifndef CMLVM_FS_RESIZE_H
#define CMLVM_FS_RESIZE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Returns an exit code. At no time is the file system larger than the LV. */
int fs_resize_run(const char *command, struct opts *opts, const struct vg_lv *lv);

#endif
