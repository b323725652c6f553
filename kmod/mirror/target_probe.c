// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_probe.c - telling a dead leg from a bad range.
 *
 * I/O waits for a dead leg until the cluster drops it, and the cluster never drops the last current
 * leg. A bad range must therefore not count as a dead leg. A leg is dead if one of its LUNs is.
 */
#include "mirror/leg_luns.h"
#include "mirror/target.h"

#define PROBE_PARTS 4	/* test reads lie a quarter of the leg apart */

static bool block_is_readable(struct target *target, const struct target_leg *leg, sector_t sector)
{
	u32 bytes = min_t(u32, bdev_logical_block_size(leg->dev->bdev), PAGE_SIZE);
	blk_status_t status;

	mutex_lock(&target->probe_mutex);
	status = cmk_leg_page_io(leg, REQ_OP_READ, round_down(sector, bytes >> SECTOR_SHIFT),
				 target->probe_page, bytes);
	mutex_unlock(&target->probe_mutex);
	return !status;
}

bool cmk_probe_leg_works(struct target *target, const struct target_leg *leg, sector_t sector,
			 blk_status_t status)
{
	return !cmk_is_reservation_conflict(status) && block_is_readable(target, leg, sector) &&
	       !blkdev_issue_flush(leg->dev->bdev);
}

/* An error that does not recur was an outage, in which the array may have lost its cache. */
bool cmk_probe_refuses_discard(struct target *target, const struct target_leg *leg,
			       struct sector_range range, blk_status_t status)
{
	if (status == BLK_STS_NOTSUPP || status == BLK_STS_TARGET || status == BLK_STS_NOSPC)
		return true;
	return cmk_probe_leg_works(target, leg, range.start, status) &&
	       cmk_leg_discard(leg, range.start, range.count) == status;
}

static bool luns_respond(struct target *target, const struct target_leg *leg)
{
	struct leg_lun lun;
	u32 nr;

	/* The list is replaced just after a leg is reduced. */
	for (nr = 0; cmk_leg_lun_get(leg->dev->bdev, nr, &lun); nr++)
		if (lun.first >= leg->offset && lun.last < bdev_nr_sectors(leg->dev->bdev) &&
		    !block_is_readable(target, leg, lun.first - leg->offset) &&
		    !block_is_readable(target, leg, lun.last - leg->offset))
			return false;
	return true;
}

static bool leg_responds(struct target *target, u32 leg_nr, sector_t sector, bool is_write)
{
	const struct target_leg *leg = &target->leg[leg_nr];
	sector_t len = target->ti->len;
	u32 i;

	for (i = 1; i < PROBE_PARTS && cmk_readable(target->log) & BIT(leg_nr); i++) {
		sector += len / PROBE_PARTS;
		if (sector >= len)
			sector -= len;
		if (block_is_readable(target, leg, sector))
			return luns_respond(target, leg) &&
			       (!is_write || !blkdev_issue_flush(leg->dev->bdev));
	}
	return false;
}

u32 cmk_probe_dead_legs(struct target *target, unsigned long legs, sector_t sector, bool is_write)
{
	unsigned long nr;
	u32 dead = 0;

	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX)
		if (!leg_responds(target, nr, sector, is_write))
			dead |= BIT(nr);
	return dead;
}

bool cmk_probe_read_error(struct target *target, u32 leg_nr, sector_t sector)
{
	struct cmk_log *log = target->log;
	u32 dead = BIT(leg_nr);

	if (leg_responds(target, leg_nr, sector, false))
		return true;
	if (!(cmk_readable(log) & dead))
		return false;
	/* A node that has lost all its paths must not make the cluster drop the first leg. */
	dead |= cmk_probe_dead_legs(target, cmk_readable(log) & ~dead, sector, false);
	spin_lock_irq(&log->lock);
	cmk_states_fail(log, dead);
	spin_unlock_irq(&log->lock);
	return false;
}

void cmk_probe_later(struct target *target, unsigned long legs, struct sector_range range)
{
	unsigned long nr;

	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX) {
		struct target_leg *leg = &target->leg[nr];

		if (leg->suspect_count == TARGET_BAD_RANGES)
			continue;
		leg->suspect[leg->suspect_count] = range;
		WRITE_ONCE(leg->suspect_count, leg->suspect_count + 1);
		queue_work(target->wq, &target->suspect_work);
	}
}

static void suspects_probe(struct target *target, u32 leg_nr)
{
	struct target_leg *leg = &target->leg[leg_nr];
	struct cmk_log *log = target->log;

	spin_lock_irq(&log->lock);
	while (leg->suspect_count) {
		struct sector_range range = leg->suspect[0];
		bool is_bad_range;

		spin_unlock_irq(&log->lock);
		is_bad_range = cmk_probe_read_error(target, leg_nr, range.start);
		spin_lock_irq(&log->lock);
		if (is_bad_range && cmk_readable(log) & BIT(leg_nr))
			cmk_legs_add_bad_range(target, BIT(leg_nr), range);
		WRITE_ONCE(leg->suspect_count, leg->suspect_count - 1);
		memmove(leg->suspect, leg->suspect + 1, leg->suspect_count * sizeof(range));
	}
	spin_unlock_irq(&log->lock);
}

void cmk_probe_work(struct work_struct *work)
{
	struct target *target = container_of(work, struct target, suspect_work);
	u32 nr;

	for (nr = 0; nr < target->leg_count; nr++)
		suspects_probe(target, nr);
}
