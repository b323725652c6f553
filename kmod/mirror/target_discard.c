// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_discard.c - keeps a discard from making the legs differ.
 *
 * A discard is only a hint to a device. Here it is either ignored, where that leaves the legs
 * equal, or it is handled as a write and ends when its range reads as zeros on every written leg.
 *
 * That can take as long as writing the range, and a suspend or a resync waits for a discard that
 * has started. So only a few start at a time.
 */
#include <linux/sizes.h>

#include "mirror/target.h"

#define PIECE_SECT_MAX		(SZ_128M >> SECTOR_SHIFT)
#define STARTED_QUICK_MAX	64
#define STARTED_SLOW_MAX	2

/* ---- mapping ---- */

/* In sectors. Granules begin at phase + n * size in the target. */
struct granule {
	u32 size, phase;
};

static u32 modulo(sector_t sector, u32 size)
{
	return sector_div(sector, size);
}

/* Not cached, because a leg's table can be reloaded below the mirror. */
static struct granule granule_of(const struct target_leg *leg)
{
	struct block_device *bdev = leg->dev->bdev;
	u32 size = max(bdev_discard_granularity(bdev) >> SECTOR_SHIFT, 1U);
	u32 first = bdev_discard_alignment(bdev) >> SECTOR_SHIFT;

	return (struct granule){ size, (first + size - modulo(leg->offset, size)) % size };
}

static struct granule coarsest_granule(const struct target *target, bool *are_equal)
{
	struct granule coarsest = granule_of(&target->leg[0]);
	u32 i;

	*are_equal = true;
	for (i = 1; i < target->leg_count; i++) {
		struct granule granule = granule_of(&target->leg[i]);

		*are_equal &= granule.size == coarsest.size;
		if (granule.size > coarsest.size)
			coarsest = granule;
	}
	return coarsest;
}

/* As in a new mirror. A reader may find zeros on the first leg, and rely on them. */
static bool legs_may_differ(const struct target_io *io)
{
	const struct target *target = io->target;
	sector_t start = target_io_sector(io), last = start + bio_sectors(io->bio) - 1;

	return hweight32(cmk_written(target->log) & target_all_legs(target)) > 1 &&
	       cmk_any_set(target->log->oos, start >> target->region_shift,
			   (last >> target->region_shift) + 1);
}

bool cmk_discard_accept(struct target_io *io)
{
	const struct target *target = io->target;
	sector_t limit = min_t(sector_t, (sector_t)WRITE_REGIONS_MAX << target->region_shift,
			       PIECE_SECT_MAX);
	u32 len = bio_sectors(io->bio), into;
	struct granule granule;
	bool are_equal;

	granule = coarsest_granule(target, &are_equal);
	into = modulo(target_io_sector(io) + granule.size - granule.phase, granule.size);
	if (into)
		len = min(len, granule.size - into);
	else if (len > granule.size)
		len = clamp_t(sector_t, limit, granule.size, len);
	if (len > granule.size)
		len -= len % granule.size;
	if (len < bio_sectors(io->bio))
		dm_accept_partial_bio(io->bio, len);
	if (legs_may_differ(io))
		return true;
	/* Or fstrim would add all free space to what an absent leg has missed. */
	if (target_all_legs(target) & ~cmk_writable(target->log))
		return false;
	/* The coarsest leg would keep a partial granule, and need a write. */
	return are_equal || len >= granule.size;
}

/* ---- starting ---- */

/* Takes the next discard, unless it has to wait. */
static struct target_io *waiting_take(struct target *target, enum verdict *verdict)
{
	bool is_quick = cmk_zeroing_is_quick(target, cmk_written(target->log));
	struct bio *bio = NULL;

	spin_lock_irq(&target->log->lock);
	*verdict = target_may_requeue(target) ? IO_REQUEUE : IO_SUBMIT;
	if (*verdict == IO_REQUEUE ||
	    target->started_discards < (is_quick ? STARTED_QUICK_MAX : STARTED_SLOW_MAX))
		bio = bio_list_pop(&target->discarding.bios);
	target->started_discards += bio && *verdict == IO_SUBMIT;
	spin_unlock_irq(&target->log->lock);
	return bio ? target_io_of(target, bio) : NULL;
}

static void discarding_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, discarding.work);
	enum verdict verdict;
	struct target_io *io;

	while ((io = waiting_take(target, &verdict))) {
		io->is_started_discard = verdict == IO_SUBMIT;
		io->bio->bi_opf &= ~REQ_NOWAIT;
		if (io->is_started_discard)
			cmk_map_write(io);
		else
			target_io_end(io, verdict_status(verdict));
		cond_resched();
	}
}

void cmk_discard_leave(struct target *target)
{
	unsigned long flags;

	spin_lock_irqsave(&target->log->lock, flags);
	target->started_discards--;
	if (!bio_list_empty(&target->discarding.bios))
		target_queue_run(target, &target->discarding);
	spin_unlock_irqrestore(&target->log->lock, flags);
}

/* ---- ending ---- */

/* A working leg may refuse a discard. After another error, it may have had a short outage. */
static bool leg_survives_error(struct target_io *io, u32 leg_nr)
{
	const struct target_leg *leg = &io->target->leg[leg_nr];
	blk_status_t status = io->status[leg_nr];
	sector_t sector = target_io_sector(io);

	if (status == BLK_STS_NOTSUPP || status == BLK_STS_TARGET)
		return true;
	if (cmk_is_reservation_conflict(status) || leg_has_missed_writes(leg) ||
	    !cmk_probe_leg_works(io->target, leg, sector))
		return false;
	blkdev_issue_discard(leg->dev->bdev, leg->offset + sector, bio_sectors(io->bio), GFP_NOIO);
	return true;
}

/* An error that is left counts as that of a write. */
static void leg_check(struct target_io *io, u32 leg_nr)
{
	bool has_failed = test_bit(leg_nr, &io->failed_legs);

	if (!(cmk_writable(io->target->log) & BIT(leg_nr))) {
		io->reached_legs &= ~BIT(leg_nr);
	} else if (!has_failed || leg_survives_error(io, leg_nr)) {
		io->status[leg_nr] = cmk_zeroing_run(io, &io->target->leg[leg_nr], has_failed);
		__assign_bit(leg_nr, &io->failed_legs, io->status[leg_nr] != BLK_STS_OK);
	}
}

static void discarded_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, discarded.work);
	struct bio_list bios = cmk_queue_take(target, &target->discarded);
	struct bio *bio;

	while ((bio = bio_list_pop(&bios))) {
		struct target_io *io = target_io_of(target, bio);
		unsigned long legs = io->reached_legs, nr;

		for_each_set_bit(nr, &legs, TARGET_LEGS_MAX)
			leg_check(io, nr);
		cmk_write_finish(io);
		cond_resched();
	}
}

void cmk_discards_init(struct target *target)
{
	INIT_DELAYED_WORK(&target->discarding.work, discarding_work);
	INIT_DELAYED_WORK(&target->discarded.work, discarded_work);
}
