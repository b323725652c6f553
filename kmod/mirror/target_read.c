// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_read.c - choosing a leg for a read, and another one when it fails.
 *
 * Regions that are in sync are balanced while cmirrord allows it. It does not while the legs may
 * differ in unknown places, as after a node failure: then all nodes try the legs in table order,
 * and so read the same data. They do the same in a region that is out of sync. Only current legs
 * are read.
 */
#include <linux/hash.h>
#include <linux/moduleparam.h>

#include "mirror/target.h"

#define NO_LEG			TARGET_LEGS_MAX
#define AVOID_AFTER_ERROR	(5 * HZ)
#define SEQUENTIAL_BONUS	8	/* a run stays on its leg unless that is this much busier */
#define AFFINITY_SHIFT		11	/* 1 MiB */

static bool balance_reads = true;
module_param(balance_reads, bool, 0644);
MODULE_PARM_DESC(balance_reads, "Spread reads over the legs");

bool cmk_may_balance(const struct cmk_log *log)
{
	if (!READ_ONCE(balance_reads) || !cmk_membership_is_handled())
		return false;
	return smp_load_acquire(&log->may_balance);	/* pairs with do_mode() */
}

static bool had_recent_error(const struct target_leg *leg)
{
	unsigned long at = READ_ONCE(leg->read_error_at);

	if (READ_ONCE(leg->suspect_count))
		return true;
	return READ_ONCE(leg->has_read_error) &&
	       time_in_range(jiffies, at, at + AVOID_AFTER_ERROR);
}

/* A slow leg ranks between the normal and the write-mostly ones. */
static u32 leg_rank(const struct target_leg *leg)
{
	u32 policy = READ_ONCE(leg->policy);

	if (had_recent_error(leg))
		return 2 * (READ_WRITEMOSTLY + 1);
	return leg_is_slow(leg) ? 2 * max_t(u32, policy, READ_NORMAL) + 1 : 2 * policy;
}

/* Lower is better: the rank counts first, then the load. */
static u64 leg_cost(const struct target_leg *leg, sector_t sector)
{
	u64 rank = leg_rank(leg);
	u32 load = atomic_read(&leg->reads_pending);

	if (READ_ONCE(leg->next_sector) != sector)
		load += SEQUENTIAL_BONUS;
	return rank << 32 | load;
}

/* Among equals the address decides, so that the arrays' caches hold different data. */
static u32 cheapest_leg(const struct target *target, unsigned long legs, sector_t sector)
{
	u32 first = hash_64(sector >> AFFINITY_SHIFT, 16), best = NO_LEG, i;
	u64 best_cost = U64_MAX;

	for (i = 0; i < target->leg_count; i++) {
		u32 nr = (first + i) % target->leg_count;
		u64 cost = legs & BIT(nr) ? leg_cost(&target->leg[nr], sector) : U64_MAX;

		if (cost < best_cost) {
			best = nr;
			best_cost = cost;
		}
	}
	return best;
}

static u32 sample_or_chosen(struct target *target, unsigned long others, u32 chosen)
{
	unsigned long nr;

	for_each_set_bit(nr, &others, TARGET_LEGS_MAX) {
		struct target_leg *leg = &target->leg[nr];

		if (READ_ONCE(leg->policy) <= READ_ONCE(target->leg[chosen].policy) &&
		    !had_recent_error(leg) && cmk_latency_claim_sample(leg, &target->leg[chosen]))
			return nr;
	}
	return chosen;
}

/* Sets @allowed to the legs among which the read is balanced, if it is. */
static u32 leg_choose(const struct target_io *io, u32 *allowed)
{
	const struct cmk_log *log = io->target->log;
	bool may_balance = cmk_may_balance(log);
	bool is_in_sync = !cmk_any_set(log->oos, io->write.lo, io->write.hi);
	unsigned long legs = cmk_readable(log) & ~io->failed_legs;

	if (!legs)
		return NO_LEG;
	if (!may_balance || !is_in_sync)
		return __ffs(legs);
	*allowed = legs;
	return cheapest_leg(io->target, legs, target_io_sector(io));
}

/* For a read that has succeeded after errors. One that was rejected as invalid blames no leg. */
static void bad_ranges_record(struct target_io *io)
{
	struct sector_range range = { target_io_sector(io), bio_sectors(io->bio) };
	struct target *target = io->target;
	unsigned long bad = io->failed_legs & ~cmk_legs_failed_with(io, cmk_status_is_invalid);
	unsigned long flags;

	spin_lock_irqsave(&target->log->lock, flags);
	cmk_legs_add_bad_range(target, bad & ~io->unprobed_legs, range);
	cmk_probe_later(target, bad & io->unprobed_legs, range);
	spin_unlock_irqrestore(&target->log->lock, flags);
}

/* Returns whether the read has been queued for another attempt. */
static bool read_is_repeated(struct target_io *io, blk_status_t status)
{
	struct target *target = io->target;

	/* A leg that has failed meanwhile may have lost its cache. */
	if (likely(!status && cmk_readable(target->log) & BIT(io->read_leg)))
		return false;
	if (io->bio->bi_opf & REQ_RAHEAD) {	/* its failure says nothing about the leg */
		io->bio->bi_opf &= ~(REQ_RAHEAD | REQ_FAILFAST_MASK);
		io->failed_legs = 0;
		status = BLK_STS_OK;
	}
	if (status && !cmk_status_is_invalid(status))
		cmk_read_missed(io);
	else
		cmk_queue_add(io, &target->stalled);
	return true;
}

static void read_end(struct bio *clone)
{
	struct target_io *io = clone->bi_private;
	blk_status_t status = clone->bi_status;
	u32 leg_nr = cmk_leg_complete(clone);
	struct target_leg *leg = &io->target->leg[leg_nr];

	atomic_dec(&leg->reads_pending);
	if (!status) {
		cmk_latency_end(io);
	} else if (cmk_legs_would_block(io)) {
		io->bio->bi_opf &= ~REQ_NOWAIT;
		clear_bit(leg_nr, &io->failed_legs);
		cmk_queue_add(io, &io->target->rereading);
		return;
	}
	if (read_is_repeated(io, status))
		return;
	if (unlikely(io->failed_legs))
		bad_ranges_record(io);
	target_io_end(io, BLK_STS_OK);
}

void cmk_map_read(struct target_io *io)
{
	u32 allowed = 0, leg_nr = leg_choose(io, &allowed);
	struct target_leg *leg;

	if (leg_nr == NO_LEG) {
		cmk_queue_add(io, &io->target->stalled);
		return;
	}
	/* A sample does not take a sequential run with it. */
	leg = &io->target->leg[leg_nr];
	WRITE_ONCE(leg->next_sector, target_io_sector(io) + bio_sectors(io->bio));
	io->read_leg = sample_or_chosen(io->target, allowed & ~BIT(leg_nr), leg_nr);
	leg = &io->target->leg[io->read_leg];
	atomic_inc(&leg->reads_pending);
	cmk_latency_start(io, leg, io->read_leg != leg_nr);
	cmk_leg_submit(io, io->read_leg, read_end);
}

bool cmk_read_salvage(struct target_io *io)
{
	struct salvage salvage = {
		.target = io->target, .sector = target_io_sector(io),
		.legs = io->failed_legs & ~cmk_legs_failed_with(io, cmk_status_is_invalid),
	};
	u32 allowed;

	if (hweight32(salvage.legs) < 2 || leg_choose(io, &allowed) != NO_LEG ||
	    !cmk_salvage(&salvage, io->bio->bi_io_vec, io->bio->bi_iter))
		return false;
	bad_ranges_record(io);
	target_io_end(io, BLK_STS_OK);
	return true;
}

static void rereading_work(struct work_struct *work)
{
	struct target *target = container_of(to_delayed_work(work), struct target, rereading.work);
	struct bio_list bios = cmk_queue_take(target, &target->rereading);
	struct bio *bio;

	while ((bio = bio_list_pop(&bios)))
		cmk_map_read(target_io_of(target, bio));
}

void cmk_reads_init(struct target *target)
{
	u32 i;

	for (i = 0; i < TARGET_LEGS_MAX; i++) {
		cmk_latency_reset(&target->leg[i].latency);
		cmk_latency_reset(&target->leg[i].write_latency);
	}
	INIT_DELAYED_WORK(&target->rereading.work, rereading_work);
}
