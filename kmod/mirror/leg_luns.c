// SPDX-License-Identifier: GPL-2.0-only
/*
 * leg_luns.c - where to test each LUN of a leg that has several.
 *
 * This is a parameter for the reasons in sparse_devices.c. It takes "MAJOR:MINOR DISKSEQ", and then
 * "FIRST,LAST" for each LUN.
 */
#include <linux/blkdev.h>
#include <linux/module.h>
#include <linux/slab.h>
#include <linux/xarray.h>

#include "mirror/leg_luns.h"

struct leg_luns {
	u64 diskseq;
	u32 count;
	struct leg_lun lun[];
};

static DEFINE_XARRAY(legs);	/* its lock keeps an entry from being freed */

/* Returns their number, or -EINVAL. With NULL, it only counts. */
static int luns_parse(const char *text, struct leg_lun *to)
{
	struct leg_lun lun;
	int count, len;

	for (count = 0; *skip_spaces(text); count++, text += len) {
		if (sscanf(text, "%llu,%llu%n", &lun.first, &lun.last, &len) != 2 ||
		    lun.first > lun.last)
			return -EINVAL;
		if (to)
			to[count] = lun;
	}
	return count;
}

static int leg_luns_set(const char *text, const struct kernel_param *param)
{
	struct leg_luns *luns = NULL, *old;
	int count, len, r;
	unsigned int major, minor;
	u64 diskseq;
	dev_t dev;

	/* A load that fails later would leak the entry. */
	if (THIS_MODULE->state != MODULE_STATE_LIVE)
		return -EBUSY;
	if (sscanf(text, "%u:%u %llu%n", &major, &minor, &diskseq, &len) != 3)
		return -EINVAL;
	dev = MKDEV(major, minor);
	count = luns_parse(text + len, NULL);
	if (count < 0 || MAJOR(dev) != major || MINOR(dev) != minor)
		return -EINVAL;
	if (count > 1) {
		luns = kmalloc(struct_size(luns, lun, count), GFP_NOIO);
		if (!luns)
			return -ENOMEM;
		luns->diskseq = diskseq;
		luns->count = luns_parse(text + len, luns->lun);
	}
	old = xa_store(&legs, dev, luns, GFP_NOIO);
	r = xa_err(old);
	kfree(r ? luns : old);
	return r;
}

static const struct kernel_param_ops leg_luns_ops = { .set = leg_luns_set };
module_param_cb(leg_luns, &leg_luns_ops, NULL, 0200);
MODULE_PARM_DESC(leg_luns, "Set by clvmd: two sectors on each LUN of a leg");

bool cmk_leg_lun_get(const struct block_device *bdev, u32 nr, struct leg_lun *lun)
{
	const struct leg_luns *luns;
	bool exists;

	xa_lock(&legs);
	luns = xa_load(&legs, bdev->bd_dev);
	exists = luns && luns->diskseq == bdev->bd_disk->diskseq && nr < luns->count;
	if (exists)
		*lun = luns->lun[nr];
	xa_unlock(&legs);
	return exists;
}

void cmk_leg_luns_exit(void)
{
	struct leg_luns *luns;
	unsigned long dev;

	kernel_param_lock(THIS_MODULE);
	xa_for_each(&legs, dev, luns)
		kfree(luns);
	xa_destroy(&legs);
	kernel_param_unlock(THIS_MODULE);
}
