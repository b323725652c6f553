/* SPDX-License-Identifier: GPL-2.0-only */
/* block.h - status codes and queue features that not every kernel has. */
#ifndef CMK_COMPAT_BLOCK_H
#define CMK_COMPAT_BLOCK_H

#include <linux/blkdev.h>
#include <linux/device-mapper.h>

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

#endif
