// SPDX-License-Identifier: GPL-2.0-only
/* Does opening a block device return a handle? 6.7 and 6.8. */
#include <linux/blkdev.h>

struct bdev_handle *cmk_probe(dev_t dev, struct bdev_handle *old);
struct bdev_handle *cmk_probe(dev_t dev, struct bdev_handle *old)
{
	bdev_release(old);
	return bdev_open_by_dev(dev, BLK_OPEN_READ | BLK_OPEN_WRITE, NULL, NULL);
}
