// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_write.c - writes, write-zeroes, flushes and discards. All of them go to every leg.
 *
 * A hot write is submitted by its caller. Any other waits in a queue and is judged again from the
 * start whenever its obstacle may have gone, so it holds nothing while it waits.
 *
 * A write that fails on only some legs is not acknowledged, because other nodes may still read
 * those legs. It is held until a suspend hands it to the next table.
 */
#include "target.h"

#define RECHECK_MS 100	/* for what depends on time: a freeze's patience, a log write's retry */

enum verdict {
	WRITE_SUBMIT,
	WRITE_QUEUED,
	WRITE_REQUEUE,
	WRITE_FAIL,
};

static bool has_regions(const struct target_io *io)
{
	return io->write.lo < io->write.hi;
}

/* ---- completion ---- */

static void failure_record(struct target_io *io)
{
	struct cmk_log *log = io->target->log;
	unsigned long flags;
	u32 r;

	spin_lock_irqsave(&log->lock, flags);
	cmk_legs_fail(io->target, io->failed_legs,
		      has_regions(io) ? LEG_WRITE_FAILED : LEG_FLUSH_FAILED);
	if (!has_regions(io))
		cmk_flush_failed(log);
	for (r = io->write.lo; r < io->write.hi; r++)
		cmk_failed(log, r);
	spin_unlock_irqrestore(&log->lock, flags);
}

static void write_finish(struct target_io *io)
{
	struct target *target = io->target;
	bool is_discard = bio_op(io->bio) == REQ_OP_DISCARD;

	/* While the write still counts as in flight, so that its dirty bits cannot be cleared. */
	if (unlikely(io->failed_legs) && !is_discard)
		failure_record(io);
	if (has_regions(io) && cmk_write_end(target->log, &io->write))
		queue_work(target->wq, &target->copy_work);
	if (likely(!io->failed_legs))
		target_io_end(io, BLK_STS_OK);
	else if (is_discard)
		target_io_end(io, BLK_STS_NOTSUPP);	/* only a hint: as dm-mirror does */
	else if (hweight_long(io->failed_legs) == target->leg_count)
		target_io_end(io, BLK_STS_IOERR);
	else
		cmk_queue_add(io, &target->held);
}

static void write_end(struct bio *clone)
{
	struct target_io *io = clone->bi_private;

	cmk_leg_complete(clone);
	if (!atomic_dec_and_test(&io->pending))
		return;
	if (unlikely(io->failed_legs) && bio_op(io->bio) == REQ_OP_WRITE_ZEROES)
		cmk_queue_add(io, &io->target->zeroing);
	else
		write_finish(io);
}

/* SCSI disks may advertise write-zeroes and then reject it. Such a leg gets ordinary writes. */
static void zeroing_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, zeroing.work);
	struct bio_list bios = cmk_queue_take(target, &target->zeroing);
	unsigned long nr;
	struct bio *bio;

	while ((bio = bio_list_pop(&bios))) {
		struct target_io *io = target_io_of(target, bio);

		for_each_set_bit(nr, &io->failed_legs, TARGET_LEGS_MAX) {
			const struct target_leg *leg = &target->leg[nr];
			sector_t start = leg->offset + target_io_sector(io);

			if (!blkdev_issue_zeroout(leg->dev->bdev, start, bio_sectors(bio), GFP_NOIO,
						  BLKDEV_ZERO_NOUNMAP))
				clear_bit(nr, &io->failed_legs);
		}
		write_finish(io);
	}
}

/* ---- submission ---- */

static void write_submit(struct target_io *io)
{
	u32 i, count = io->target->leg_count;

	atomic_set(&io->pending, (int)count);
	for (i = 0; i < count; i++)
		cmk_leg_submit(io, i, write_end);
}

static bool log_is_usable(const struct cmk_log *log)
{
	return cmk_is_live(log) && !READ_ONCE(log->log_failed);
}

/* Asks about every region, so that each frozen one is requested back from its claim. */
static bool is_held(struct cmk_log *log, const struct cmk_write *write)
{
	bool is_held = cmk_any_set(log->copying, write->lo, write->hi);
	u32 r;

	for (r = write->lo; r < write->hi; r++)
		is_held |= cmk_region_is_held(log, r);
	return is_held;
}

static enum verdict hold(struct target_io *io, bool needs_new_table)
{
	struct target *target = io->target;

	/* Device-mapper turns a requeue into an error once its suspend has been interrupted. */
	if (target->suspend == SUSPEND_NOFLUSH && dm_noflush_suspending(target->ti))
		return WRITE_REQUEUE;
	if (target->suspend == SUSPEND_FLUSH && needs_new_table)
		return WRITE_FAIL;
	bio_list_add(&target->held.bios, io->bio);
	if (!needs_new_table) {
		target->log->stats.held++;
		queue_delayed_work(target->wq, &target->held.work, msecs_to_jiffies(RECHECK_MS));
	}
	return WRITE_QUEUED;
}

/* Under log->lock. */
static enum verdict judge(struct target_io *io)
{
	struct target *target = io->target;
	struct cmk_write *write = &io->write;
	struct cmk_log *log = target->log;
	u64 gen = log->set_gen;

	if (io->failed_legs || !log_is_usable(log))
		return hold(io, true);
	if (!has_regions(io))
		return WRITE_SUBMIT;
	if (is_held(log, write))
		return hold(io, false);
	cmk_mark_range(log, write->lo, write->hi);
	if (cmk_all_set(log->durable, write->lo, write->hi)) {
		cmk_write_start(log, write);
		return WRITE_SUBMIT;
	}
	bio_list_add(&target->marking.bios, io->bio);
	if (gen != log->set_gen)
		target_queue_run(target, &target->marking);
	else
		queue_delayed_work(target->wq, &target->marking.work, msecs_to_jiffies(RECHECK_MS));
	return WRITE_QUEUED;
}

static void write_slow(struct target_io *io)
{
	struct cmk_log *log = io->target->log;
	enum verdict verdict;

	spin_lock_irq(&log->lock);
	verdict = judge(io);
	spin_unlock_irq(&log->lock);
	if (verdict == WRITE_SUBMIT)
		write_submit(io);
	else if (verdict != WRITE_QUEUED)
		target_io_end(io, verdict == WRITE_REQUEUE ? BLK_STS_DM_REQUEUE : BLK_STS_IOERR);
}

void cmk_map_write(struct target_io *io)
{
	struct cmk_log *log = io->target->log;

	if (has_regions(io) ? cmk_write_try_start(log, &io->write) : log_is_usable(log))
		write_submit(io);
	else
		write_slow(io);
}

static void queue_judge(struct target *target, struct target_queue *queue)
{
	struct bio_list bios = cmk_queue_take(target, queue);
	struct blk_plug plug;
	struct bio *bio;

	blk_start_plug(&plug);
	while ((bio = bio_list_pop(&bios))) {
		write_slow(target_io_of(target, bio));
		cond_resched();
	}
	blk_finish_plug(&plug);
}

static void marking_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, marking.work);

	cmk_pages_write(target->log);
	queue_judge(target, &target->marking);
}

static void held_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, held.work);

	queue_judge(target, &target->held);
}

void cmk_writes_init(struct target *target)
{
	INIT_DELAYED_WORK(&target->marking.work, marking_work);
	INIT_DELAYED_WORK(&target->held.work, held_work);
	INIT_DELAYED_WORK(&target->zeroing.work, zeroing_work);
}
