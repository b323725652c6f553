// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_discard_effect.c - finds out and remembers what a leg returns after a discard.
 *
 * No queue limit tells that, so a block within a discard is filled, discarded again and read. The
 * result holds for a zone, which is a range of the leg that lies on the same LUNs. Every resume
 * forgets it, because the leg may have moved. Only DISCARD_ZEROES could make the legs differ when
 * it is out of date, so it also expires.
 */
#include <linux/sizes.h>

#include "mirror/leg_luns.h"
#include "mirror/target.h"

/* LVM aligns the segments of a leg no further, and a discard falls apart at their boundaries. */
#define UNIT_SECT_MAX	(SZ_1M >> SECTOR_SHIFT)
#define BLOCK_UNITS_MAX	64
#define EXPIRY		(60 * HZ)

/* It can be less than a page. The kernel aligns the pieces of a large discard no further. */
static u32 granule_sect(const struct target_leg *leg)
{
	struct block_device *bdev = leg->dev->bdev;

	return max(bdev_discard_granularity(bdev), bdev_logical_block_size(bdev)) >> SECTOR_SHIFT;
}

/* The largest block of a discard that is suitable for a test. Its count is 0 if there is none. */
static struct sector_range block_of(const struct target_leg *leg, sector_t start, sector_t end)
{
	u32 granule = granule_sect(leg), size;

	if (granule > UNIT_SECT_MAX)
		return (struct sector_range){ start, end - start >= granule ? granule : 0 };
	for (size = UNIT_SECT_MAX; size >= granule; size /= 2)
		if (round_up(start, size) + size <= end)
			return (struct sector_range){ round_up(start, size), size };
	return (struct sector_range){ start, 0 };
}

/* ---- results ---- */

static bool is_outdated(const struct discard_zone *zone, u32 block_sect)
{
	bool has_expired = time_after64(get_jiffies_64(), zone->tested_at + EXPIRY);

	if (zone->effect == DISCARD_GARBLES)
		return false;
	if (zone->effect == DISCARD_ZEROES)
		return has_expired;
	return block_sect > zone->block_sect || (zone->effect == DISCARD_UNEVEN && has_expired);
}

enum discard_effect cmk_effect_of(const struct target_leg *leg, sector_t start, sector_t end,
				  u32 *unit)
{
	u32 block_sect = block_of(leg, start, end).count;
	const struct discard_zone *zone;

	for (zone = leg->zone; zone < leg->zone + DISCARD_ZONES; zone++) {
		if (zone->start <= start && end <= zone->end && !is_outdated(zone, block_sect)) {
			*unit = zone->unit;
			return zone->effect;
		}
	}
	return block_sect ? DISCARD_UNTESTED : DISCARD_UNEVEN;
}

void cmk_effects_forget(struct target_leg *leg)
{
	memset(leg->zone, 0, sizeof(leg->zone));
	leg->zones_epoch++;
}

void cmk_effects_doubt(struct target_leg *leg)
{
	struct discard_zone *zone;

	for (zone = leg->zone; zone < leg->zone + DISCARD_ZONES; zone++)
		if (zone->effect == DISCARD_ZEROES)
			*zone = (struct discard_zone){};
}

/* It replaces the zone's last result, or else the oldest. Returns whether the effect is new. */
static bool zone_store(struct target_leg *leg, const struct discard_zone *new)
{
	struct discard_zone *zone, *slot = leg->zone;
	bool is_new = true;

	for (zone = leg->zone; zone < leg->zone + DISCARD_ZONES; zone++) {
		if (zone->start < new->end && new->start < zone->end) {
			is_new = zone->effect != new->effect;
			*zone = (struct discard_zone){};
		}
		if (zone->tested_at < slot->tested_at)
			slot = zone;
	}
	*slot = *new;
	return is_new;
}

/* ---- the test ---- */

static void zone_cut(struct discard_zone *zone, sector_t inside, s64 boundary)
{
	if (boundary <= (s64)inside)
		zone->start = max_t(s64, zone->start, boundary);
	else
		zone->end = min_t(s64, zone->end, boundary);
}

/* Returns false if @block may miss a LUN of its zone: with wide stripes, or alternating PVs. */
static bool zone_find(const struct target_leg *leg, struct sector_range block,
		      struct discard_zone *zone)
{
	s64 earliest = S64_MAX, latest = S64_MIN;
	struct leg_lun lun;
	u32 nr;

	for (nr = 0; cmk_leg_lun_get(leg->dev->bdev, nr, &lun); nr++) {
		s64 start = lun.first - leg->offset;
		s64 end = lun.last + 1 - leg->offset;

		zone_cut(zone, block.start, start);
		zone_cut(zone, block.start, end);
		if (start <= (s64)block.start && (s64)block.start < end) {
			earliest = min(earliest, start);
			latest = max(latest, start);
		}
	}
	return !nr || (earliest <= latest && 2 * (latest - earliest) <= block.count);
}

static blk_status_t block_discard(struct target *target, const struct target_leg *leg,
				  struct sector_range block, u32 unit)
{
	struct sector_range piece = { block.start, unit };

	for (; piece.start < block.start + block.count; piece.start += unit) {
		blk_status_t status = cmk_leg_discard(leg, piece.start, unit);

		if (status && !cmk_probe_refuses_discard(target, leg, piece, status))
			return status;
	}
	return BLK_STS_OK;
}

static blk_status_t unit_try(struct target *target, const struct target_leg *leg,
			     struct sector_range block, struct discard_zone *zone, bool *is_final)
{
	sector_t end = block.start + block.count;
	blk_status_t status = cmk_marker_write(target, leg, block.start, end);

	/* A full array cannot take the test, and discards are what gives it room. */
	if (status == BLK_STS_NOSPC ||
	    (status && cmk_probe_leg_works(target, leg, block.start, status) &&
	     cmk_marker_write(target, leg, block.start, end) == status)) {
		zone->effect = DISCARD_UNEVEN;
		*is_final = true;
		return BLK_STS_OK;
	}
	status = status ?: block_discard(target, leg, block, zone->unit);
	if (status)
		return status;
	zone->effect = cmk_marker_check(target, leg, block.start, end);
	*is_final = zone->effect == DISCARD_ZEROES || zone->effect == DISCARD_GARBLES;
	return BLK_STS_OK;
}

/* Sets the zone's effect and unit. A device may keep or refuse small discards, and take others. */
static blk_status_t unit_find(struct target *target, const struct target_leg *leg,
			      struct sector_range block, struct discard_zone *zone)
{
	u32 granule = roundup_pow_of_two(granule_sect(leg));
	bool is_final;

	zone->unit = min(max(granule, block.count / BLOCK_UNITS_MAX), block.count);
	for (;; zone->unit *= 2) {
		blk_status_t status = unit_try(target, leg, block, zone, &is_final);

		if (status || is_final || zone->unit == block.count)
			return status;
	}
}

blk_status_t cmk_effect_test(struct target *target, struct target_leg *leg, sector_t start,
			     sector_t end)
{
	static const char *const finding[] = {
		[DISCARD_KEEPS] = "keeps discarded data",
		[DISCARD_UNEVEN] = "may keep discarded data, and is read back",
		[DISCARD_GARBLES] = "does not read freed blocks as zeros; ignoring discards",
	};
	struct sector_range block = block_of(leg, start, end);
	struct discard_zone zone = { .end = target->ti->len, .block_sect = block.count };
	u32 epoch = READ_ONCE(leg->zones_epoch);
	bool is_typical, is_new;
	blk_status_t status;

	if (!block.count)
		return BLK_STS_OK;
	is_typical = zone_find(leg, block, &zone) && block.count <= UNIT_SECT_MAX;
	status = unit_find(target, leg, block, &zone);
	if (status)
		return status;
	if (!is_typical && zone.effect != DISCARD_GARBLES)
		zone.effect = DISCARD_UNEVEN;
	zone.tested_at = get_jiffies_64();
	spin_lock_irq(&target->log->lock);
	is_new = epoch == leg->zones_epoch && zone_store(leg, &zone);
	spin_unlock_irq(&target->log->lock);
	if (is_new && zone.effect != DISCARD_ZEROES)
		DMINFO_LIMIT("%s: leg %s %s", dm_table_device_name(target->ti->table),
			     leg->dev->name, finding[zone.effect]);
	return BLK_STS_OK;
}
