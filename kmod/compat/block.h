/* SPDX-License-Identifier: GPL-2.0-only */
/* block.h - status codes and queue features that not every kernel has. */
#ifndef CMK_COMPAT_BLOCK_H
#define CMK_COMPAT_BLOCK_H

#include <linux/blkdev.h>
#include <linux/device-mapper.h>
#include <linux/version.h>

/*
 * A table with another target takes the feature away. From Linux 6.12 to 6.17, io_uring then fails
 * the I/O of files that were open before. No header shows the fix; 6.12.122 is known to have it.
 */
#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 12, 0) || \
	LINUX_VERSION_CODE >= KERNEL_VERSION(6, 18, 0) || \
	(LINUX_VERSION_PATCHLEVEL == 12 && LINUX_VERSION_SUBLEVEL >= 122)
#define CMK_TARGET_NOWAIT DM_TARGET_NOWAIT
#else
#define CMK_TARGET_NOWAIT 0
#endif

#ifndef BLK_OPEN_READ		/* before Linux 6.5 */
#define BLK_OPEN_READ FMODE_READ
#endif

/* Has the device rejected the bio as malformed, for example for a misaligned buffer? */
static inline bool cmk_status_is_invalid(blk_status_t status)
{
#ifdef BLK_STS_INVAL
	return status == BLK_STS_INVAL;
#else
	return false;
#endif
}

/*
 * A target asks for stable writes by calling both, from io_hints and from resume. They are either a
 * queue limit, or a queue flag that device-mapper resets with each table.
 */
static inline void cmk_stable_writes_hint(struct dm_target *ti, struct queue_limits *limits)
{
#ifdef BLK_FEAT_STABLE_WRITES
	limits->features |= BLK_FEAT_STABLE_WRITES;
#endif
}

static inline void cmk_stable_writes_resume(struct dm_target *ti)
{
#ifndef BLK_FEAT_STABLE_WRITES
	blk_queue_flag_set(QUEUE_FLAG_STABLE_WRITES, dm_disk(dm_table_get_md(ti->table))->queue);
#endif
}

/* From resume. Device-mapper clears the feature for a table with a device that lacks it. */
static inline void cmk_nowait_restore(struct gendisk *disk)
{
#ifdef BLK_FEAT_NOWAIT
	struct queue_limits limits = queue_limits_start_update(disk->queue);

	limits.features |= BLK_FEAT_NOWAIT;
	queue_limits_commit_update(disk->queue, &limits);
#else
	blk_queue_flag_set(QUEUE_FLAG_NOWAIT, disk->queue);
#endif
}

#endif
