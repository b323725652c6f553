/* SPDX-License-Identifier: GPL-2.0-only */
#ifndef CMK_LEG_LUNS_H
#define CMK_LEG_LUNS_H

#include <linux/blk_types.h>

/* Two sectors of a leg's device that lie on the same LUN. One of them may be bad. */
struct leg_lun {
	u64 first, last;
};

/* Process context; does not sleep. False if user space has named no LUN @nr, counted from 0. */
bool cmk_leg_lun_get(const struct block_device *bdev, u32 nr, struct leg_lun *lun);
void cmk_leg_luns_exit(void);

#endif
