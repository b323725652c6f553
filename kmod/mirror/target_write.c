// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_write.c - writes, write-zeroes, flushes and discards. All go to every written leg.
 *
 * A hot write is submitted by its caller. Any other waits in a queue and is judged again from the
 * start whenever its obstacle may have gone, so it holds no region while it waits.
 *
 * A write that fails on only some legs is not acknowledged, because other nodes may still read
 * those legs. target_degraded.c takes it over.
 */
#include "mirror/target.h"

#define RECHECK_MS 100	/* for what depends on time: a freeze's patience, a log write's retry */

static bool has_regions(const struct target_io *io)
{
	return io->write.lo < io->write.hi;
}

/* ---- completion ---- */

void cmk_write_complete(struct target_io *io, blk_status_t status)
{
	struct target *target = io->target;

	if (cmk_write_end(target->log, &io->write))
		queue_work(target->wq, &target->copy_work);
	target_io_end(io, status);
}

void cmk_write_finish(struct target_io *io)
{
	if (likely(!io->failed_legs && !target_io_missing(io)))
		cmk_write_complete(io, BLK_STS_OK);
	else
		cmk_write_missed(io);
}

/* A healthy device rejects a buffer that is misaligned, or has changed since its checksum. */
static bool blames_buffer(blk_status_t status)
{
	return cmk_status_is_invalid(status) || status == BLK_STS_PROTECTION;
}

static unsigned long legs_rejecting_buffer(const struct target_io *io)
{
	return bio_has_data(io->bio) && !io->buffer ? cmk_legs_failed_with(io, blames_buffer) : 0;
}

static void write_end(struct bio *clone)
{
	struct target_io *io = clone->bi_private;

	io->took_jiffies[cmk_leg_complete(clone)] = jiffies - io->sent_jiffies;
	if (!atomic_dec_and_test(&io->pending))
		return;
	if (likely(!io->failed_legs && bio_op(io->bio) == REQ_OP_WRITE))
		cmk_latency_write_end(io);
	if (unlikely(bio_op(io->bio) == REQ_OP_DISCARD))
		cmk_discard_end(io);
	else if (unlikely(io->failed_legs) &&
		 (bio_op(io->bio) == REQ_OP_WRITE_ZEROES ||
		  legs_rejecting_buffer(io) || cmk_legs_would_block(io)))
		cmk_queue_add(io, &io->target->rewriting);
	else
		cmk_write_finish(io);
}

/* Sends the write to @legs, even if they have had it. The errors of other legs stand. */
static void legs_write(struct target_io *io, u32 legs)
{
	io->failed_legs &= ~(unsigned long)legs;
	io->reached_legs &= ~legs;
	legs &= cmk_writable(io->target->log);
	io->reached_legs |= legs;
	io->sent_jiffies = jiffies;
	if (unlikely(io->plan == PLAN_MATCH)) {
		cmk_queue_add(io, &io->target->discarded);
		return;
	}
	atomic_set(&io->pending, (int)hweight32(legs));
	if (unlikely(!legs))
		cmk_write_finish(io);
	for (; legs; legs &= legs - 1)
		cmk_leg_submit(io, __ffs(legs), write_end);
}

/* SCSI disks may advertise write-zeroes and then reject it. Such a leg gets ordinary writes. */
static void zeroes_write(struct target_io *io)
{
	unsigned long legs = io->failed_legs & cmk_writable(io->target->log), nr;

	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX) {
		const struct target_leg *leg = &io->target->leg[nr];
		int r = blkdev_issue_zeroout(leg->dev->bdev, leg->offset + target_io_sector(io),
					     bio_sectors(io->bio), GFP_NOIO, BLKDEV_ZERO_NOUNMAP);

		io->status[nr] = errno_to_blk_status(r);
		if (!r)
			clear_bit(nr, &io->failed_legs);
	}
}

/*
 * Neither error may fail a leg. Nor can the write fail, because other legs may have taken it.
 * Returns false for lack of memory.
 */
static bool write_repeat(struct target_io *io)
{
	u32 rejecting = legs_rejecting_buffer(io), legs = rejecting | cmk_legs_would_block(io);

	if (rejecting) {
		if (!cmk_buffer_copy_rejected(io))
			return false;
		DMWARN_LIMIT("%s: a leg rejected the buffer of a write; writing a copy of it",
			     dm_table_device_name(io->target->ti->table));
		legs |= io->reached_legs & ~io->failed_legs;
	}
	io->bio->bi_opf &= ~REQ_NOWAIT;
	legs_write(io, legs);
	return true;
}

static void rewriting_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, rewriting.work);
	struct bio_list bios = cmk_queue_take(target, &target->rewriting);
	struct bio_list starved = BIO_EMPTY_LIST;
	struct bio *bio;

	while ((bio = bio_list_pop(&bios))) {
		struct target_io *io = target_io_of(target, bio);

		if (bio_has_data(bio) || cmk_legs_would_block(io)) {
			if (!write_repeat(io))
				bio_list_add(&starved, bio);
			continue;
		}
		zeroes_write(io);
		cmk_write_finish(io);
	}
	cmk_queue_put_back(target, &target->rewriting, &starved);
}

/* ---- submission ---- */

void cmk_write_submit(struct target_io *io)
{
	io->failed_legs = 0;
	legs_write(io, target_all_legs(io->target) & ~io->reached_legs);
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

	if (io->fails_fast && needs_new_table)
		return IO_DECLINE;
	if (target_may_requeue(target))
		return IO_REQUEUE;
	if (target->suspend == SUSPEND_FLUSH && needs_new_table)
		return IO_FAIL;
	bio_list_add(&target->held.bios, io->bio);
	if (!needs_new_table) {
		target->log->stats.held++;
		queue_delayed_work(target->wq, &target->held.work, msecs_to_jiffies(RECHECK_MS));
	}
	return IO_QUEUED;
}

/* Under log->lock. */
static enum verdict judge(struct target_io *io)
{
	struct target *target = io->target;
	struct cmk_write *write = &io->write;
	struct cmk_log *log = target->log;
	u64 gen = log->set_gen;

	if (!log_is_usable(log))
		return hold(io, true);
	if (!has_regions(io)) {
		cmk_flush_start(log, write);
		return IO_SUBMIT;
	}
	if (is_held(log, write))
		return hold(io, false);
	cmk_mark_range(log, write->lo, write->hi);
	if (cmk_all_set(log->durable, write->lo, write->hi)) {
		cmk_write_start(log, write);
		return IO_SUBMIT;
	}
	if (cmk_log_is_stalled(log))
		return cmk_stall(io, &target->held);
	bio_list_add(&target->marking.bios, io->bio);
	if (gen != log->set_gen)
		target_queue_run(target, &target->marking);
	else
		queue_delayed_work(target->wq, &target->marking.work, msecs_to_jiffies(RECHECK_MS));
	return IO_QUEUED;
}

static void write_slow(struct target_io *io)
{
	struct cmk_log *log = io->target->log;
	enum verdict verdict;

	spin_lock_irq(&log->lock);
	verdict = judge(io);
	spin_unlock_irq(&log->lock);
	if (verdict == IO_SUBMIT)
		cmk_write_submit(io);
	else if (verdict != IO_QUEUED)
		target_io_end(io, verdict_status(verdict));
}

void cmk_map_write(struct target_io *io)
{
	if (has_regions(io) && cmk_write_try_start(io->target->log, &io->write))
		cmk_write_submit(io);
	else
		write_slow(io);
}

static void run_work(struct work_struct *work)
{
	struct target_io *last = container_of(work, struct target_io, run_work);
	struct target *target = last->target;
	struct bio_list bios = last->run;
	struct blk_plug plug;
	struct bio *bio;

	blk_start_plug(&plug);
	while ((bio = bio_list_pop(&bios))) {
		write_slow(target_io_of(target, bio));
		cond_resched();
	}
	blk_finish_plug(&plug);
}

/*
 * A leg's full queue blocks its submitter. Each writer's run of writes therefore gets a work of its
 * own, and they share the device as their writers would. The last write outlives the others' turns.
 */
static void queue_judge(struct target *target, struct target_queue *queue)
{
	struct bio_list bios = cmk_queue_take(target, queue), run = BIO_EMPTY_LIST;
	struct bio *bio;

	while ((bio = bio_list_pop(&bios))) {
		struct target_io *io = target_io_of(target, bio);

		bio_list_add(&run, bio);
		if (bios.head && target_io_of(target, bios.head)->writer == io->writer)
			continue;
		io->run = run;
		bio_list_init(&run);
		INIT_WORK(&io->run_work, run_work);
		queue_work(target->wq, &io->run_work);
	}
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
	INIT_DELAYED_WORK(&target->rewriting.work, rewriting_work);
}
