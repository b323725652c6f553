/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_discard.h - devices/issue_discards for the legs and logs that a metadata edit frees.
 *
 * vgcfgrestore discards nothing. So after the change, a temporary LV takes those of the freed
 * extents that are still free, and lvremove discards them. No writer waits for the discard, and it
 * cannot reach extents that another command has allocated in the meantime.
 */
#ifndef CMLVM_DISCARD_H
#define CMLVM_DISCARD_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

/* Before the change: append the extent ranges of @lv's sub-LVs to @ranges, if discards are on. */
void discard_prepare(const struct vg_lv *lv, const struct opts *opts, struct args *ranges);

/* After it: discard those of @ranges that are free. As in LVM, a failure is only a warning. */
void discard_freed(const struct vg_lv *lv, const struct opts *opts, const struct args *ranges);

#endif
