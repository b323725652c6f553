// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_zeroing.c - reads a discarded range back from a leg, and zeroes the data that it has kept.
 *
 * Write-zeroes is no substitute, because many thin arrays allocate its range. Data that a leg has
 * kept takes space already.
 *
 * Reading all of it would make mkfs as slow as a scrub, and no queue limit says whether a device
 * zeroes what it discards. So each leg is tested once for its unit: the smallest aligned discard
 * that erases data. Whole units are then only sampled. A unit is at most 1 MiB, because LVM aligns
 * the segments of a leg no further, and a discard falls apart at their boundaries.
 *
 * All this happens inside a discard in flight, whose dirty bits are set and which no copy overlaps.
 */
#include <linux/moduleparam.h>
#include <linux/sizes.h>

#include "compat/gfp.h"
#include "mirror/target.h"

#define UNIT_SECT_MAX	(SZ_1M >> SECTOR_SHIFT)
#define SAMPLED_SECT_MIN (SZ_128K >> SECTOR_SHIFT)	/* less is read as fast as two samples */

static bool zero_discards = true;
module_param(zero_discards, bool, 0644);
MODULE_PARM_DESC(zero_discards, "Zero the data that a leg keeps after a discard");

/* ---- the test of a leg ---- */

/* Do the first and the last page of the range read as zeros? */
static bool ends_are_zero(const struct target_leg *leg, sector_t start, sector_t end,
			  struct page *page)
{
	const sector_t ends[] = { start, end - PAGE_SECTORS };
	u32 i;

	for (i = 0; i < ARRAY_SIZE(ends); i++)
		if (cmk_leg_page_io(leg, REQ_OP_READ, ends[i], page, PAGE_SIZE) ||
		    memchr_inv(page_address(page), 0, PAGE_SIZE))
			return false;
	return true;
}

/* Leaves data in the UNIT_SECT_MAX sectors at @start if there is no unit. 0 after an error. */
static u32 unit_find(const struct target_leg *leg, sector_t start, struct page *page)
{
	const blk_opf_t write = REQ_OP_WRITE | REQ_SYNC;
	u32 unit;

	for (unit = PAGE_SECTORS; unit <= UNIT_SECT_MAX; unit *= 2) {
		memset(page_address(page), 0xa5, PAGE_SIZE);
		if (cmk_leg_page_io(leg, write, start, page, PAGE_SIZE) ||
		    cmk_leg_page_io(leg, write, start + unit - PAGE_SECTORS, page, PAGE_SIZE))
			return 0;
		/* A device may refuse a small discard, and take a larger one. */
		blkdev_issue_discard(leg->dev->bdev, leg->offset + start, unit, GFP_NOIO);
		if (ends_are_zero(leg, start, start + unit, page))
			return unit;
	}
	return DISCARD_UNIT_NONE;
}

static bool is_unit(u32 unit)
{
	return unit && unit != DISCARD_UNIT_NONE;
}

/* Tests the leg if that is due, and if the discarded range has room for it. */
static u32 unit_of(struct target *target, struct target_leg *leg, sector_t start, sector_t end)
{
	sector_t aligned = round_up(start, UNIT_SECT_MAX);
	u32 unit = READ_ONCE(leg->discard_unit);

	if (unit || aligned + UNIT_SECT_MAX > end)
		return unit;
	unit = unit_find(leg, aligned, target->discard_page);
	WRITE_ONCE(leg->discard_unit, unit);
	if (unit == DISCARD_UNIT_NONE)
		DMINFO("%s: leg %s keeps discarded data, so discards will be slow",
		       dm_table_device_name(target->ti->table), leg->dev->name);
	return unit;
}

bool cmk_zeroing_is_quick(const struct target *target, unsigned long legs)
{
	unsigned long nr;

	for_each_set_bit(nr, &legs, target->leg_count)
		if (!is_unit(READ_ONCE(target->leg[nr].discard_unit)))
			return !READ_ONCE(zero_discards);
	return true;
}

/* ---- zeroing ---- */

/* A read from @start towards @end, into @first and as many free pages as there are. */
static struct bio *read_alloc(const struct target_leg *leg, sector_t start, sector_t end,
			      struct page *first)
{
	u32 bytes = to_bytes(min_t(sector_t, end - start, BIO_MAX_VECS * PAGE_SECTORS));
	struct bio *bio = bio_alloc(leg->dev->bdev, PFN_UP(bytes), REQ_OP_READ, GFP_NOIO);
	struct page *page = first;

	bio->bi_iter.bi_sector = leg->offset + start;
	while (page) {
		__bio_add_page(bio, page, min_t(u32, bytes - bio->bi_iter.bi_size, PAGE_SIZE), 0);
		page = bio->bi_iter.bi_size < bytes ?
			alloc_page(CMK_GFP_NOWAIT | __GFP_NOMEMALLOC) : NULL;
	}
	return bio;
}

/* Advances @start. What is unreadable gets written, which repairs it or shows a failed leg. */
static blk_status_t part_zero(const struct target_leg *leg, sector_t *start, sector_t end,
			      struct page *first)
{
	struct bio *read = read_alloc(leg, *start, end, first), *write = NULL;
	bool is_unreadable = submit_bio_wait(read);
	struct blk_plug plug;
	int r = 0;
	u32 i;

	blk_start_plug(&plug);
	for (i = 0; i < read->bi_vcnt; i++) {
		const struct bio_vec *vec = &read->bi_io_vec[i];

		if (is_unreadable || memchr_inv(page_address(vec->bv_page), 0, vec->bv_len)) {
			write = blk_next_bio(write, leg->dev->bdev, 1, REQ_OP_WRITE | REQ_SYNC,
					     GFP_NOIO);
			write->bi_iter.bi_sector = leg->offset + *start;
			__bio_add_page(write, ZERO_PAGE(0), vec->bv_len, 0);
		}
		*start += to_sector(vec->bv_len);
		if (vec->bv_page != first)
			__free_page(vec->bv_page);
	}
	bio_put(read);
	if (write) {
		r = submit_bio_wait(write);
		bio_put(write);
	}
	blk_finish_plug(&plug);
	return errno_to_blk_status(r);
}

static blk_status_t range_zero(const struct target_leg *leg, sector_t start, sector_t end,
			       struct page *page)
{
	blk_status_t status = BLK_STS_OK;

	while (!status && start < end) {
		status = part_zero(leg, &start, end, page);
		cond_resched();
	}
	return status;
}

blk_status_t cmk_zeroing_run(struct target_io *io, struct target_leg *leg, bool was_refused)
{
	sector_t start = target_io_sector(io), end = start + bio_sectors(io->bio), lo, hi;
	struct page *page = io->target->discard_page;
	u32 unit;

	if (!READ_ONCE(zero_discards))
		return BLK_STS_OK;
	unit = was_refused ? 0 : unit_of(io->target, leg, start, end);
	if (!is_unit(unit))
		return range_zero(leg, start, end, page);
	lo = round_up(start, unit);
	hi = round_down(end, unit);
	/* The samples notice a PV that is unlike the tested one. */
	if (hi < lo + SAMPLED_SECT_MIN || !ends_are_zero(leg, lo, hi, page))
		return range_zero(leg, start, end, page);
	return range_zero(leg, start, lo, page) ?: range_zero(leg, hi, end, page);
}
