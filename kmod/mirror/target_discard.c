// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_discard.c - keeps a discard from making the legs differ.
 *
 * A discard that goes to the legs is handled as a write, and ends when its range reads as zeros on
 * all of them. It is not sent if that would fill a leg, or would free nothing. Legs that were equal
 * then stay so. Where they may differ, the others get the zeros that readers find on the first.
 *
 * Any piece can turn out to take as long as writing its range, and a suspend or a resync waits for
 * those that have started. So only a limited amount starts at a time.
 */
#include <linux/moduleparam.h>
#include <linux/sizes.h>

#include "mirror/target.h"

#define PIECE_SECT_MAX		(SZ_128M >> SECTOR_SHIFT)
#define SLOW_PIECE_SECT_MAX	(SZ_2M >> SECTOR_SHIFT)	/* it includes an aligned MiB */
#define STARTED_SECT_MAX	(SZ_512M >> SECTOR_SHIFT)
#define COST_SECT_MIN		(SZ_1M >> SECTOR_SHIFT)

static bool zero_discards = true;
module_param(zero_discards, bool, 0644);
MODULE_PARM_DESC(zero_discards, "Keep the legs equal where they treat a discard differently");

/* ---- planning ---- */

/* As in a new mirror. A reader may find zeros on the first leg, and rely on them. */
static bool legs_may_differ(const struct target *target, sector_t start, sector_t end)
{
	return hweight32(cmk_written(target->log) & target_all_legs(target)) > 1 &&
	       cmk_any_set(target->log->oos, start >> target->region_shift,
			   ((end - 1) >> target->region_shift) + 1);
}

/* Under log->lock. */
static enum discard_plan plan_of(const struct target_io *io, u32 count)
{
	const struct target *target = io->target;
	unsigned long legs = cmk_writable(target->log) & target_all_legs(target), effects = 0, nr;
	sector_t start = target_io_sector(io), end = start + count;
	bool may_differ = legs_may_differ(target, start, end);
	u32 unit;

	/* Or fstrim would add all free space to what an absent leg has missed. */
	if (legs != target_all_legs(target) && !may_differ)
		return PLAN_IGNORE;
	if (!READ_ONCE(zero_discards))
		return PLAN_SEND;
	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX)
		effects |= BIT(cmk_effect_of(&target->leg[nr], start, end, &unit));
	if (effects & BIT(DISCARD_GARBLES) || effects == BIT(DISCARD_KEEPS))
		return may_differ ? PLAN_MATCH : PLAN_IGNORE;
	if (effects & BIT(DISCARD_UNTESTED))
		return PLAN_TEST;
	return effects == BIT(DISCARD_ZEROES) ? PLAN_SEND : PLAN_READ_BACK;
}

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

/* Slow pieces are small, because a flushing suspend waits for all that the throttle has let in. */
static u32 piece_limit(const struct target_io *io)
{
	struct target *target = io->target;
	u32 limit = min_t(sector_t, (sector_t)WRITE_REGIONS_MAX << target->region_shift,
			  PIECE_SECT_MAX);
	enum discard_plan plan;

	if (bio_sectors(io->bio) <= SLOW_PIECE_SECT_MAX)
		return limit;
	spin_lock_irq(&target->log->lock);
	plan = plan_of(io, min(limit, bio_sectors(io->bio)));
	spin_unlock_irq(&target->log->lock);
	if (plan == PLAN_SEND || plan == PLAN_IGNORE)
		return limit;
	return min_t(u32, limit, SLOW_PIECE_SECT_MAX);
}

bool cmk_discard_accept(struct target_io *io)
{
	const struct target *target = io->target;
	sector_t start = target_io_sector(io);
	u32 len = bio_sectors(io->bio), into;
	struct granule granule;
	bool are_equal;

	granule = coarsest_granule(target, &are_equal);
	into = modulo(start + granule.size - granule.phase, granule.size);
	if (into)
		len = min(len, granule.size - into);
	else if (len > granule.size)
		len = clamp(piece_limit(io), granule.size, len);
	if (len > granule.size)
		len -= len % granule.size;
	if (len < bio_sectors(io->bio))
		dm_accept_partial_bio(io->bio, len);
	/* The coarsest leg would keep a partial granule, and need a write. */
	return are_equal || len >= granule.size || legs_may_differ(target, start, start + len);
}

/* ---- starting ---- */

/* Under log->lock. A test runs alone, because its result decides about the pieces behind it. */
static bool start_try(struct target_io *io)
{
	struct target *target = io->target;
	u32 cost = max_t(u32, bio_sectors(io->bio), COST_SECT_MIN);

	io->plan = plan_of(io, bio_sectors(io->bio));
	if (io->plan == PLAN_IGNORE)
		return true;
	if (io->plan == PLAN_TEST)
		cost = STARTED_SECT_MAX;
	if (target->started_sect && target->started_sect + cost > STARTED_SECT_MAX)
		return false;
	io->started_sect = cost;
	target->started_sect += cost;
	return true;
}

/* Takes the next discard, unless it has to wait. If it has not started, it ends with @status. */
static struct target_io *waiting_take(struct target *target, blk_status_t *status)
{
	struct bio_list *bios = &target->discarding.bios;
	struct bio *bio = NULL;

	spin_lock_irq(&target->log->lock);
	*status = target_may_requeue(target) ? BLK_STS_DM_REQUEUE : BLK_STS_OK;
	if (bios->head && (*status || start_try(target_io_of(target, bios->head))))
		bio = bio_list_pop(bios);
	spin_unlock_irq(&target->log->lock);
	return bio ? target_io_of(target, bio) : NULL;
}

static void taken_run(struct target_io *io, blk_status_t status)
{
	io->bio->bi_opf &= ~REQ_NOWAIT;
	if (io->started_sect)
		cmk_map_write(io);
	else
		target_io_end(io, status);
}

/* A waiting piece wakes no worker: cmk_discard_leave() does that for a whole batch. */
void cmk_map_discard(struct target_io *io)
{
	struct target *target = io->target;
	bool is_taken;

	if (io->bio->bi_opf & REQ_NOWAIT) {
		cmk_queue_add(io, &target->discarding);
		return;
	}
	spin_lock_irq(&target->log->lock);
	is_taken = bio_list_empty(&target->discarding.bios) && start_try(io);
	if (!is_taken)
		bio_list_add(&target->discarding.bios, io->bio);
	spin_unlock_irq(&target->log->lock);
	if (is_taken)
		taken_run(io, BLK_STS_OK);
}

static void discarding_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, discarding.work);
	struct target_io *io;
	struct blk_plug plug;
	blk_status_t status;

	blk_start_plug(&plug);
	while ((io = waiting_take(target, &status))) {
		taken_run(io, status);
		cond_resched();
	}
	blk_finish_plug(&plug);
}

void cmk_discard_leave(struct target_io *io)
{
	struct target *target = io->target;
	unsigned long flags;

	spin_lock_irqsave(&target->log->lock, flags);
	target->started_sect -= io->started_sect;
	/* In batches, so that one write of the log serves many pieces. */
	if (target->started_sect <= STARTED_SECT_MAX / 2 && target->discarding.bios.head)
		target_queue_run(target, &target->discarding);
	spin_unlock_irqrestore(&target->log->lock, flags);
}

/* ---- ending ---- */

/* Sets @zeroed to the part of the discard that the leg is known to have zeroed. */
static enum discard_effect zeroed_part(const struct target_io *io, u32 leg_nr,
				       struct sector_range *zeroed)
{
	sector_t start = target_io_sector(io), end = start + bio_sectors(io->bio);
	struct cmk_log *log = io->target->log;
	enum discard_effect effect;
	unsigned long flags;
	u32 unit;

	spin_lock_irqsave(&log->lock, flags);
	effect = cmk_effect_of(&io->target->leg[leg_nr], start, end, &unit);
	spin_unlock_irqrestore(&log->lock, flags);
	*zeroed = (struct sector_range){ start, 0 };
	if (effect == DISCARD_ZEROES && round_up(start, unit) < round_down(end, unit)) {
		zeroed->start = round_up(start, unit);
		zeroed->count = round_down(end, unit) - zeroed->start;
	}
	return effect;
}

void cmk_discard_end(struct target_io *io)
{
	unsigned long legs = READ_ONCE(zero_discards) ? io->reached_legs : 0, nr;
	bool is_done = !io->failed_legs;
	struct sector_range zeroed;

	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX) {
		zeroed_part(io, nr, &zeroed);
		is_done &= zeroed.count == bio_sectors(io->bio);
	}
	if (is_done)
		cmk_write_finish(io);
	else
		cmk_queue_add(io, &io->target->discarded);
}

/* An error that is left counts as that of a write. */
static void leg_check(struct target_io *io, u32 leg_nr)
{
	sector_t start = target_io_sector(io), end = start + bio_sectors(io->bio);
	struct target_leg *leg = &io->target->leg[leg_nr];
	bool has_failed = test_bit(leg_nr, &io->failed_legs);
	struct sector_range range = { start, end - start }, zeroed;

	if (has_failed && !cmk_probe_refuses_discard(io->target, leg, range, io->status[leg_nr]))
		return;
	__clear_bit(leg_nr, &io->failed_legs);
	if (!READ_ONCE(zero_discards))
		return;
	/* A leg that stops taking discards is thus read back only until the next test. */
	if (has_failed) {
		spin_lock_irq(&io->target->log->lock);
		cmk_effects_doubt(leg);
		spin_unlock_irq(&io->target->log->lock);
	}
	if (zeroed_part(io, leg_nr, &zeroed) == DISCARD_UNTESTED) {
		io->status[leg_nr] = cmk_effect_test(io->target, leg, start, end);
		if (io->status[leg_nr]) {
			__set_bit(leg_nr, &io->failed_legs);
			return;
		}
		zeroed_part(io, leg_nr, &zeroed);
	}
	if (has_failed)
		zeroed.count = 0;
	cmk_zeroing_run(io, BIT(leg_nr), NULL, start, zeroed.start);
	cmk_zeroing_run(io, BIT(leg_nr), NULL, zeroed.start + zeroed.count, end);
}

static void legs_match(struct target_io *io)
{
	const struct target *target = io->target;
	u32 readable = cmk_readable(target->log);
	sector_t start = target_io_sector(io);

	cmk_zeroing_run(io, io->reached_legs, readable ? &target->leg[__ffs(readable)] : NULL,
			start, start + bio_sectors(io->bio));
}

/* One piece for each run: under memory pressure, all works of the mirror share one thread. */
static void discarded_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, discarded.work);
	unsigned long legs, nr;
	struct target_io *io;
	struct bio *bio;

	spin_lock_irq(&target->log->lock);
	bio = bio_list_pop(&target->discarded.bios);
	if (target->discarded.bios.head)
		target_queue_run(target, &target->discarded);
	spin_unlock_irq(&target->log->lock);
	if (!bio)
		return;
	io = target_io_of(target, bio);
	io->reached_legs &= cmk_writable(target->log);
	legs = io->reached_legs;
	if (io->plan == PLAN_MATCH)
		legs_match(io);
	else
		for_each_set_bit(nr, &legs, TARGET_LEGS_MAX)
			leg_check(io, nr);
	cmk_write_finish(io);
}

int cmk_discards_init(struct target *target)
{
	INIT_DELAYED_WORK(&target->discarding.work, discarding_work);
	INIT_DELAYED_WORK(&target->discarded.work, discarded_work);
	return cmk_zeroing_init(target);
}
