// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_stable.c - the reads of a snapshot, whose data must not depend on which leg survives.
 *
 * Current legs can differ in a region that is out of sync, where nothing was written yet. Such a
 * read waits until the region is copied, and cmirrord has that done first.
 */
#include "mirror/target.h"

#define RECHECK		(HZ / 100)
#define WAIT_MAX	(120 * HZ)	/* a region with a bad sector may never be copied */

/* Under log->lock. Nothing is copied while a leg is away, or after a presuspend. */
static bool must_wait(const struct target_io *io)
{
	const struct cmk_log *log = io->target->log;

	if (time_after(jiffies, io->start_jiffies + WAIT_MAX))
		io->target->no_wait_until = get_jiffies_64() + 30 * WAIT_MAX;
	return cmk_any_set(log->oos, io->write.lo, io->write.hi) &&
	       !(log->data_legs & ~cmk_writable(log)) &&
	       hweight32(log->states.readable & log->data_legs) > 1 && !log->states.keep_marks &&
	       (log->state == CMIRROR_RUNNING || dm_noflush_suspending(io->target->ti)) &&
	       time_after_eq64(get_jiffies_64(), io->target->no_wait_until);
}

/* Under log->lock. */
static void region_ask(struct target *target)
{
	struct bio *first = bio_list_peek(&target->unsettled.bios);
	struct cmk_log *log = target->log;
	const struct cmk_write *range;
	u64 region;

	if (!first) {
		cmk_ask_over(log, CMIRROR_ASK_REGION);
		return;
	}
	range = &target_io_of(target, first)->write;
	region = find_next_bit(log->oos, range->hi - 1, range->lo);
	if (region != log->wanted_region || !(log->ask & CMIRROR_ASK_REGION))
		cmk_ask(log, CMIRROR_ASK_REGION);
	log->wanted_region = region;
	queue_delayed_work(target->wq, &target->unsettled.work, RECHECK);
}

static void unsettled_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, unsettled.work);
	struct bio_list bios = cmk_queue_take(target, &target->unsettled);
	struct bio *bio;

	while ((bio = bio_list_pop(&bios))) {
		struct target_io *io = target_io_of(target, bio);
		enum verdict verdict = IO_SUBMIT;

		spin_lock_irq(&target->log->lock);
		if (must_wait(io))
			verdict = target_may_requeue(target) ? IO_REQUEUE : IO_QUEUED;
		if (verdict == IO_QUEUED)
			bio_list_add(&target->unsettled.bios, bio);
		spin_unlock_irq(&target->log->lock);
		if (verdict == IO_SUBMIT)
			cmk_map_read(io);
		else if (verdict == IO_REQUEUE)
			target_io_end(io, verdict_status(verdict));
	}
	spin_lock_irq(&target->log->lock);
	region_ask(target);
	spin_unlock_irq(&target->log->lock);
}

void cmk_map_stable_read(struct target_io *io)
{
	io->start_jiffies = jiffies;
	if (cmk_any_set(io->target->log->oos, io->write.lo, io->write.hi))
		cmk_queue_add(io, &io->target->unsettled);
	else
		cmk_map_read(io);
}

void cmk_stable_init(struct target *target)
{
	INIT_DELAYED_WORK(&target->unsettled.work, unsettled_work);
}
