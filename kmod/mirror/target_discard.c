// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_discard.c - keeps a discard from making the legs differ.
 *
 * A device may ignore a partial granule. If the legs have different granules, only whole ones of
 * the coarsest leg are therefore passed on. From there a discard is handled as a write.
 */
#include "mirror/target.h"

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

bool cmk_discard_accept(struct target_io *io)
{
	const struct target *target = io->target;
	sector_t limit = (sector_t)WRITE_REGIONS_MAX << target->region_shift;
	u32 len = bio_sectors(io->bio), into;
	struct granule granule;
	bool are_equal;

	/* Or fstrim would add all free space to what an absent leg has missed. */
	if (target_all_legs(target) & ~cmk_writable(target->log))
		return false;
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
	return are_equal || len >= granule.size;
}

static bool is_refusal(blk_status_t status)
{
	return status == BLK_STS_NOTSUPP || status == BLK_STS_TARGET;
}

/* A discard is only a hint, so a working leg may refuse it. Others may have had a short outage. */
u32 cmk_discard_retry(struct target_io *io)
{
	unsigned long dead = cmk_legs_failed_with(io, cmk_is_reservation_conflict), nr;
	unsigned long suspects = io->failed_legs & ~dead & ~cmk_legs_failed_with(io, is_refusal);
	sector_t sector = target_io_sector(io);

	for_each_set_bit(nr, &suspects, TARGET_LEGS_MAX) {
		const struct target_leg *leg = &io->target->leg[nr];

		if (cmk_writable(io->target->log) & BIT(nr) && !leg_has_missed_writes(leg) &&
		    cmk_probe_leg_works(io->target, leg, sector))
			blkdev_issue_discard(leg->dev->bdev, leg->offset + sector,
					     bio_sectors(io->bio), GFP_NOIO);
		else
			dead |= BIT(nr);
	}
	return dead;
}
