// SPDX-License-Identifier: GPL-2.0-only
/*
 * sparse_devices.c - the devices on which a block that reads as zeroes stays so until it is
 * written. Only user space can tell: it knows the LUNs below a leg.
 *
 * A target message would come too late for the first copies, and a table argument would not follow
 * a leg whose own table changes. So this is a parameter, which takes "MAJOR:MINOR DISKSEQ", or 0
 * for the latter to withdraw. The sequence number keeps a later device from inheriting the entry.
 */
#include <linux/blkdev.h>
#include <linux/module.h>
#include <linux/xarray.h>

#include "mirror/sparse_devices.h"

static DEFINE_XARRAY(devices);

static int sparse_device_set(const char *text, const struct kernel_param *param)
{
	unsigned int major, minor;
	long diskseq;
	char extra;
	dev_t dev;

	/* A load that fails later would leak the entry. */
	if (THIS_MODULE->state != MODULE_STATE_LIVE)
		return -EBUSY;
	if (sscanf(text, "%u:%u %ld %c", &major, &minor, &diskseq, &extra) != 3 || diskseq < 0)
		return -EINVAL;
	dev = MKDEV(major, minor);
	if (MAJOR(dev) != major || MINOR(dev) != minor)
		return -EINVAL;
	return xa_err(xa_store(&devices, dev, diskseq ? xa_mk_value(diskseq) : NULL, GFP_NOIO));
}

static const struct kernel_param_ops sparse_device_ops = { .set = sparse_device_set };
module_param_cb(sparse_device, &sparse_device_ops, NULL, 0200);
MODULE_PARM_DESC(sparse_device, "Set by clvmd: may a copy to this new leg leave out zeros?");

bool cmk_is_sparse_device(const struct block_device *bdev)
{
	return xa_to_value(xa_load(&devices, bdev->bd_dev)) == bdev->bd_disk->diskseq;
}

void cmk_sparse_devices_exit(void)
{
	kernel_param_lock(THIS_MODULE);
	xa_destroy(&devices);
	kernel_param_unlock(THIS_MODULE);
}
