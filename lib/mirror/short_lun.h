/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * short_lun.h - extents beyond the end of their device, which has shrunk or needs a rescan. LVM
 * only warns about such a PV. These functions read sysfs, so no disk can block them.
 */
#ifndef CM_SHORT_LUN_H
#define CM_SHORT_LUN_H

#include "lib/metadata/mir.h"

/* 0 if @path is no block device. */
uint64_t short_lun_size_sect(const char *path);
/* @area is of @seg. Returns 0, also for an absent device, or -ERANGE with both sizes in @err. */
int short_lun_check(const struct mir_seg *seg, const struct mir_area *area, struct cm_errmsg *err);
/* The last such area of @sub, with @err; or NULL. */
const struct mir_area *short_lun_area(const struct mir_sub *sub, struct cm_errmsg *err);
/* The data legs that have one, as a mask. */
uint32_t short_lun_legs(const struct mir *mir);

#endif
