// SPDX-License-Identifier: GPL-2.0-only
/* Does blkdev_put() take the holder instead of a mode? 6.5 to 6.7. */
#include <linux/blkdev.h>

struct block_device *cmk_probe(dev_t dev, struct block_device *old, void *holder);
struct block_device *cmk_probe(dev_t dev, struct block_device *old, void *holder)
{
	blkdev_put(old, holder);
	return blkdev_get_by_dev(dev, BLK_OPEN_READ | BLK_OPEN_WRITE, holder, NULL);
}
