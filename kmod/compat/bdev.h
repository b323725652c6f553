/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * bdev.h - opening a block device by its number, over the kernels' ways of doing so. Which one this
 * kernel has is found by compiling (probe.sh, probe_*.c here).
 *
 * cmk_bdev_open(): with an owner the device is the owner's alone, -EBUSY when it is another's; any
 * number of times with the same. NULL: whosever it is.
 */
#ifndef CMK_COMPAT_BDEV_H
#define CMK_COMPAT_BDEV_H

#include <linux/blkdev.h>
#include <linux/err.h>

#ifdef CMK_HAVE_BDEV_FILE	/* 6.9 and later */

#include <linux/file.h>

struct cmk_bdev {
	struct file *file;
};

static inline int cmk_bdev_open(dev_t dev, void *owner, struct cmk_bdev *out)
{
	struct file *file = bdev_file_open_by_dev(dev, BLK_OPEN_READ | BLK_OPEN_WRITE, owner, NULL);

	if (IS_ERR(file))
		return PTR_ERR(file);
	out->file = file;
	return 0;
}

static inline void cmk_bdev_close(struct cmk_bdev *bdev)
{
	bdev_fput(bdev->file);
}

static inline struct block_device *cmk_bdev_of(const struct cmk_bdev *bdev)
{
	return file_bdev(bdev->file);
}

#elif defined(CMK_HAVE_BDEV_HANDLE)	/* 6.7 and 6.8 */

struct cmk_bdev {
	struct bdev_handle *handle;
};

static inline int cmk_bdev_open(dev_t dev, void *owner, struct cmk_bdev *out)
{
	struct bdev_handle *handle;

	handle = bdev_open_by_dev(dev, BLK_OPEN_READ | BLK_OPEN_WRITE, owner, NULL);
	if (IS_ERR(handle))
		return PTR_ERR(handle);
	out->handle = handle;
	return 0;
}

static inline void cmk_bdev_close(struct cmk_bdev *bdev)
{
	bdev_release(bdev->handle);
}

static inline struct block_device *cmk_bdev_of(const struct cmk_bdev *bdev)
{
	return bdev->handle->bdev;
}

#elif defined(CMK_HAVE_BLKDEV_HOLDER)	/* 6.5 and 6.6 */

struct cmk_bdev {
	struct block_device *bdev;
	void *owner;
};

static inline int cmk_bdev_open(dev_t dev, void *owner, struct cmk_bdev *out)
{
	struct block_device *bdev;

	bdev = blkdev_get_by_dev(dev, BLK_OPEN_READ | BLK_OPEN_WRITE, owner, NULL);
	if (IS_ERR(bdev))
		return PTR_ERR(bdev);
	out->bdev = bdev;
	out->owner = owner;
	return 0;
}

static inline void cmk_bdev_close(struct cmk_bdev *bdev)
{
	blkdev_put(bdev->bdev, bdev->owner);
}

static inline struct block_device *cmk_bdev_of(const struct cmk_bdev *bdev)
{
	return bdev->bdev;
}

#elif defined(CMK_HAVE_BLKDEV_GET)	/* up to 6.4 */

struct cmk_bdev {
	struct block_device *bdev;
	fmode_t mode;
};

static inline int cmk_bdev_open(dev_t dev, void *owner, struct cmk_bdev *out)
{
	fmode_t mode = FMODE_READ | FMODE_WRITE | (owner ? FMODE_EXCL : 0);
	struct block_device *bdev = blkdev_get_by_dev(dev, mode, owner);

	if (IS_ERR(bdev))
		return PTR_ERR(bdev);
	out->bdev = bdev;
	out->mode = mode;
	return 0;
}

static inline void cmk_bdev_close(struct cmk_bdev *bdev)
{
	blkdev_put(bdev->bdev, bdev->mode);
}

static inline struct block_device *cmk_bdev_of(const struct cmk_bdev *bdev)
{
	return bdev->bdev;
}

#else
#error "this kernel has none of the known interfaces for opening a block device"
#endif
#endif
