// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_degraded.c - reads and writes that met a failed leg.
 *
 * They wait in the queue `stalled`, which runs at each change of the leg states. A stalled write
 * still counts as in flight, so its dirty bits stay and no node copies its regions.
 */
#include "mirror/target.h"

/* A short outage may end between an error and the test read, which then suggests a bad range. */
#define BAD_RANGE_TRIES 3
#define FAIL_FAST_AFTER (10 * HZ)	/* the cluster keeps the leg, so this node is yielding */

static bool is_read(const struct target_io *io)
{
	return bio_op(io->bio) == REQ_OP_READ;
}

/* Only a working device gives these answers, so they need no test read. */
static bool blames_range(blk_status_t status)
{
	return status == BLK_STS_MEDIUM || status == BLK_STS_NOSPC;
}

/* It concerns the whole device, although reads and flushes may succeed. Its name varies. */
bool cmk_is_reservation_conflict(blk_status_t status)
{
	return blk_status_to_errno(status) == -EBADE;
}

enum verdict cmk_stall(struct target_io *io, struct target_queue *queue)
{
	struct target *target = io->target;
	const struct cmk_log *log = target->log;
	/* The cluster drops failed legs only if a current leg and a log copy remain. */
	bool can_continue = cmk_readable(log) && cmk_legs_suffice(log, cmk_writable(log)) &&
			    !log->log_failed;

	if (io->fails_fast) {
		if (!can_continue)
			return csnap_bio_has(io->bio, REQ_CSNAP_STORE) ? IO_FAIL : IO_DECLINE;
		if (time_after(jiffies, io->start_jiffies + FAIL_FAST_AFTER))
			return IO_DECLINE;
		queue_delayed_work(target->wq, &queue->work, HZ);
	}
	if (target_may_requeue(target))
		return IO_REQUEUE;
	if (target->suspend == SUSPEND_FLUSH && !can_continue)
		return IO_FAIL;
	io->tries = 0;
	bio_list_add(&queue->bios, io->bio);
	return IO_QUEUED;
}

/* ---- writes ---- */

/* Under log->lock. @legs are among io->failed_legs. */
static void write_report(struct target_io *io, unsigned long legs)
{
	unsigned long nr;

	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX)
		cmk_states_fail_with(io->target->log, nr, io->status[nr]);
}

void cmk_write_missed(struct target_io *io)
{
	struct target *target = io->target;
	struct cmk_log *log = target->log;
	bool may_be_bad_range;
	unsigned long flags, nr;

	io->reached_legs &= ~io->failed_legs;
	spin_lock_irqsave(&log->lock, flags);
	for_each_set_bit(nr, &io->failed_legs, TARGET_LEGS_MAX)
		target->leg[nr].write_errors++;
	/* If a current leg has the data, the legs without it must go, whatever the cause. */
	may_be_bad_range = bio_sectors(io->bio) && io->failed_legs &&
			   !(io->reached_legs & log->states.readable);
	if (!may_be_bad_range)
		write_report(io, io->failed_legs);
	spin_unlock_irqrestore(&log->lock, flags);
	cmk_queue_add(io, may_be_bad_range ? &target->probing : &target->stalled);
}

static void write_continue(struct target_io *io)
{
	struct cmk_log *log = io->target->log;
	enum verdict verdict = IO_SUBMIT;
	u32 missing;

	spin_lock_irq(&log->lock);
	missing = target_io_missing(io);
	if (missing & log->states.failed)
		verdict = cmk_stall(io, &io->target->stalled);
	/* Whoever asks to fail fast writes the range again before relying on it. */
	if (verdict == IO_REQUEUE || (verdict == IO_FAIL && !io->fails_fast))
		log->states.abandoned |= missing & log->states.failed;
	spin_unlock_irq(&log->lock);
	if (!missing)
		cmk_write_complete(io, BLK_STS_OK);
	else if (verdict == IO_SUBMIT)
		cmk_write_submit(io);
	else if (verdict != IO_QUEUED)
		cmk_write_complete(io, verdict_status(verdict));
}

static void write_probe(struct target_io *io)
{
	struct cmk_log *log = io->target->log;
	u32 working = cmk_legs_failed_with(io, blames_range) & cmk_readable(log);
	u32 reserved = cmk_legs_failed_with(io, cmk_is_reservation_conflict);
	u32 suspects = io->failed_legs & ~working & ~reserved;
	u32 dead = reserved | cmk_probe_dead_legs(io->target, suspects, target_io_sector(io), true);
	bool is_bad_range = !dead && io->failed_legs == target_io_missing(io) &&
			    ++io->tries >= BAD_RANGE_TRIES;
	bool has_several_legs = hweight32(cmk_written(log) & log->data_legs) > 1;

	spin_lock_irq(&log->lock);
	write_report(io, dead);
	/*
	 * The legs may have taken different parts of it. The cluster cannot drop all current legs,
	 * so it has them tried again and resynchronizes this node's dirty regions.
	 */
	if (is_bad_range && has_several_legs)
		write_report(io, io->failed_legs);
	/* This may have been the one error with which an array reports a lost cache. */
	if (io->bio->bi_opf & REQ_FUA && suspects && has_several_legs && !io->has_reported) {
		write_report(io, suspects);
		io->has_reported = true;
	}
	spin_unlock_irq(&log->lock);
	if (is_bad_range)
		cmk_write_complete(io, cmk_legs_error(io));
	else
		write_continue(io);
}

/* ---- reads: io->failed_legs has the legs on which the range is bad, or may be ---- */

/* A test of the leg can take as long as its error did, so the other legs come first. */
void cmk_read_missed(struct target_io *io)
{
	struct target *target = io->target;
	struct target_leg *leg = &target->leg[io->read_leg];
	unsigned long flags;

	spin_lock_irqsave(&target->log->lock, flags);
	leg->read_errors++;
	WRITE_ONCE(leg->read_error_at, jiffies);
	spin_unlock_irqrestore(&target->log->lock, flags);
	if (!blames_range(io->status[io->read_leg]))
		io->unprobed_legs |= BIT(io->read_leg);
	cmk_queue_add(io, cmk_readable(target->log) & ~io->failed_legs ? &target->stalled :
									 &target->probing);
}

static void read_continue(struct target_io *io)
{
	struct cmk_log *log = io->target->log;
	enum verdict verdict = IO_SUBMIT;
	u32 untried;

	spin_lock_irq(&log->lock);
	if (io->unprobed_legs && !(cmk_readable(log) & ~io->failed_legs)) {
		spin_unlock_irq(&log->lock);
		cmk_queue_add(io, &io->target->probing);
		return;
	}
	untried = log->states.readable & log->data_legs & ~io->failed_legs;
	/* After a refused activation, a waiting read from udev would prevent the deactivation. */
	if (!cmk_is_live(log) && !io->target->was_open)
		verdict = IO_FAIL;
	else if (!cmk_is_live(log) || (untried && !(untried & cmk_readable(log))))
		verdict = cmk_stall(io, &io->target->stalled);
	else if (!untried && ++io->tries >= BAD_RANGE_TRIES)
		verdict = IO_FAIL;
	else if (!untried)
		io->failed_legs = 0;
	spin_unlock_irq(&log->lock);
	if (verdict == IO_SUBMIT)
		cmk_map_read(io);
	else if (verdict == IO_FAIL && !untried)
		target_io_end(io, cmk_legs_error(io));
	else if (verdict != IO_QUEUED)
		target_io_end(io, verdict_status(verdict));
}

static void read_probe(struct target_io *io)
{
	unsigned long legs = io->unprobed_legs, nr;

	io->unprobed_legs = 0;
	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX)
		if (!cmk_probe_read_error(io->target, nr, target_io_sector(io)))
			clear_bit(nr, &io->failed_legs);
	/* Not at the last try, because no test read would notice a leg that dies meanwhile. */
	if (io->tries + 1 >= BAD_RANGE_TRIES || !cmk_read_salvage(io))
		read_continue(io);
}

/* ---- queues ---- */

static void queue_process(struct target *target, struct target_queue *queue,
			  void (*read)(struct target_io *io), void (*write)(struct target_io *io))
{
	struct bio_list bios = cmk_queue_take(target, queue);
	struct bio *bio;

	while ((bio = bio_list_pop(&bios))) {
		struct target_io *io = target_io_of(target, bio);

		if (is_read(io))
			read(io);
		else
			write(io);
		cond_resched();
	}
}

static void stalled_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, stalled.work);

	queue_process(target, &target->stalled, read_continue, write_continue);
}

static void probing_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, probing.work);

	queue_process(target, &target->probing, read_probe, write_probe);
}

void cmk_degraded_init(struct target *target)
{
	INIT_DELAYED_WORK(&target->stalled.work, stalled_work);
	INIT_DELAYED_WORK(&target->probing.work, probing_work);
}
