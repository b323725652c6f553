/* SPDX-License-Identifier: GPL-2.0-only */
#ifndef CMK_SPARSE_DEVICES_H
#define CMK_SPARSE_DEVICES_H

#include <linux/blk_types.h>

bool cmk_is_sparse_device(const struct block_device *bdev);	/* in any context */
void cmk_sparse_devices_exit(void);

#endif
