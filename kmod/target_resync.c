// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_resync.c - copying claimed regions from the primary leg, several at a time.
 *
 * The claim keeps other nodes away. This node's new writes wait for log->copying, and the copy
 * waits for those that were already in flight.
 */
#include <linux/moduleparam.h>
#include <linux/sizes.h>

#include "target.h"

#define INFLIGHT_SECT (SZ_8M >> SECTOR_SHIFT)

static unsigned int max_copies = CMK_COPIES_MAX;
module_param(max_copies, uint, 0644);
MODULE_PARM_DESC(max_copies, "Regions that a new table resynchronizes at a time (1 to 16)");

u32 cmk_resync_copies_max(u32 region_sect)
{
	u32 wanted = max_t(u32, INFLIGHT_SECT / region_sect, 2);

	wanted = min_t(u32, wanted, READ_ONCE(max_copies));
	return clamp_t(u32, wanted, 1, CMK_COPIES_MAX);
}

/* Under log->lock, after cmk_work_done() or cmk_work_stop(). */
static void copy_free(struct target_copy *copy)
{
	struct target *target = copy->target;

	copy->state = COPY_FREE;
	if (!bio_list_empty(&target->held.bios))
		target_queue_run(target, &target->held);
	queue_work(target->wq, &target->copy_work);
	wake_up(&target->log->wait);
}

static void copy_end(int read_error, unsigned long write_errors, void *context)
{
	/* The destinations are the legs after the primary. */
	unsigned long failed = write_errors << 1 | (read_error ? BIT(TARGET_PRIMARY) : 0);
	struct target_copy *copy = context;
	struct cmk_log *log = copy->target->log;

	spin_lock_irq(&log->lock);
	cmk_work_done(log, copy->region, !failed);
	if (failed) {
		cmk_legs_fail(copy->target, failed, LEG_SYNC_FAILED);
		cmk_failed(log, copy->region);
	}
	copy_free(copy);
	spin_unlock_irq(&log->lock);
}

static void copy_submit(struct target_copy *copy)
{
	struct target *target = copy->target;
	sector_t start = copy->region << target->region_shift;
	struct dm_io_region where[TARGET_LEGS_MAX];
	u32 i;

	for (i = 0; i < target->leg_count; i++) {
		where[i].bdev = target->leg[i].dev->bdev;
		where[i].sector = target->leg[i].offset + start;
		where[i].count = min_t(sector_t, target->log->region_sect, target->ti->len - start);
	}
	dm_kcopyd_copy(target->kcopyd, &where[TARGET_PRIMARY], target->leg_count - 1, &where[1], 0,
		       copy_end, copy);
}

static bool any_leg_has_failed(const struct target *target)
{
	u32 i;

	for (i = 0; i < target->leg_count; i++)
		if (leg_has_failed(&target->leg[i]))
			return true;
	return false;
}

/* Under log->lock. Returns whether the caller is to submit the copy. */
static bool copy_advance(struct target_copy *copy)
{
	struct target *target = copy->target;
	struct cmk_log *log = target->log;

	if (copy->state == COPY_FREE && target->may_copy && cmk_work_next(log, &copy->region))
		copy->state = COPY_DRAINING;
	if (copy->state != COPY_DRAINING)
		return false;
	if (!target->may_copy || any_leg_has_failed(target)) {
		cmk_work_stop(log, copy->region);
		if (target->may_copy)
			cmk_failed(log, copy->region);	/* cmirrord stops claiming */
		copy_free(copy);
		return false;
	}
	cmk_dirty_refresh(log, copy->region, copy->region + 1);
	if (test_bit(copy->region, log->dirty))
		return false;
	copy->state = COPY_RUNNING;
	return true;
}

static void copy_work(struct work_struct *work)
{
	struct target *target = container_of(work, struct target, copy_work);
	struct target_copy *copy;
	bool is_ready;

	for (copy = target->copy; copy < target->copy + target->log->copies_max; copy++) {
		spin_lock_irq(&target->log->lock);
		is_ready = copy_advance(copy);
		spin_unlock_irq(&target->log->lock);
		if (is_ready)
			copy_submit(copy);
	}
}

void cmk_resync_init(struct target *target)
{
	u32 i;

	INIT_WORK(&target->copy_work, copy_work);
	for (i = 0; i < CMK_COPIES_MAX; i++)
		target->copy[i].target = target;
}

void cmk_resync_start(struct target *target)
{
	spin_lock_irq(&target->log->lock);
	target->may_copy = true;
	spin_unlock_irq(&target->log->lock);
	queue_work(target->wq, &target->copy_work);
}

static bool is_idle(const struct target *target)
{
	u32 i;

	for (i = 0; i < CMK_COPIES_MAX; i++)
		if (target->copy[i].state != COPY_FREE)
			return false;
	return true;
}

void cmk_resync_stop(struct target *target)
{
	struct cmk_log *log = target->log;

	spin_lock_irq(&log->lock);
	target->may_copy = false;
	queue_work(target->wq, &target->copy_work);
	wait_event_lock_irq(log->wait, is_idle(target), log->lock);
	spin_unlock_irq(&log->lock);
}
