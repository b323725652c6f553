// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_zeroing.c - reads a discarded range back from a leg, and zeroes the data that it has kept.
 *
 * Write-zeroes is no substitute, because many thin arrays allocate its range.
 *
 * All this happens inside a discard in flight, whose dirty bits are set and which no copy overlaps.
 * It never waits for memory: the bios are on the stack, and one page is enough to go on.
 */
#include "compat/gfp.h"
#include "mirror/target.h"

#define PART_SECT_MAX	(BIO_MAX_VECS * PAGE_SECTORS)

/* Only the work of the queue `discarded` uses it. */
struct zeroing {
	struct page *page[BIO_MAX_VECS];	/* the first is permanent */
	struct bio_vec vec[BIO_MAX_VECS];
};

int cmk_zeroing_init(struct target *target)
{
	target->zeroing = kzalloc(sizeof(*target->zeroing), GFP_KERNEL);
	if (target->zeroing)
		target->zeroing->page[0] = alloc_page(GFP_KERNEL);
	return target->zeroing && target->zeroing->page[0] ? 0 : -ENOMEM;
}

void cmk_zeroing_exit(struct target *target)
{
	if (target->zeroing && target->zeroing->page[0])
		__free_page(target->zeroing->page[0]);
	kfree(target->zeroing);
}

/* ---- parts of a range ---- */

/* Gets as many free pages for @count sectors as there are. Returns the sectors that they hold. */
static u32 pages_get(struct zeroing *zeroing, sector_t count)
{
	u32 i;

	count = min_t(sector_t, count, PART_SECT_MAX);
	for (i = 1; i * PAGE_SECTORS < count; i++) {
		zeroing->page[i] = alloc_page(CMK_GFP_NOWAIT | __GFP_NOMEMALLOC);
		if (!zeroing->page[i])
			return i * PAGE_SECTORS;
	}
	return count;
}

static void pages_put(struct zeroing *zeroing, u32 count)
{
	u32 i;

	for (i = 1; i * PAGE_SECTORS < count; i++)
		__free_page(zeroing->page[i]);
	cond_resched();
}

static u32 page_bytes(struct sector_range part, u32 page_nr)
{
	return to_bytes(min_t(u32, part.count - page_nr * PAGE_SECTORS, PAGE_SECTORS));
}

static u32 part_pages(struct sector_range part)
{
	return DIV_ROUND_UP(part.count, PAGE_SECTORS);
}

/* Writes copies of @source. Without one, it reads into the pages. */
static blk_status_t part_io(struct zeroing *zeroing, const struct target_leg *leg,
			    struct sector_range part, struct page *source)
{
	struct bio bio;
	u32 i;

	bio_init(&bio, leg->dev->bdev, zeroing->vec, BIO_MAX_VECS,
		 source ? REQ_OP_WRITE | REQ_SYNC : REQ_OP_READ);
	for (i = 0; i < part_pages(part); i++)
		__bio_add_page(&bio, source ?: zeroing->page[i], page_bytes(part, i), 0);
	return cmk_leg_bio_wait(leg, &bio, part.start);
}

/* Sets a bit for each page that has data, or for all if the part is unreadable. */
static bool data_find(struct zeroing *zeroing, const struct target_leg *leg,
		      struct sector_range part, unsigned long *data)
{
	bool is_read = !part_io(zeroing, leg, part, NULL);
	u32 i;

	bitmap_zero(data, BIO_MAX_VECS);
	for (i = 0; i < part_pages(part); i++)
		if (!is_read || memchr_inv(page_address(zeroing->page[i]), 0, page_bytes(part, i)))
			__set_bit(i, data);
	return is_read;
}

/* What is unreadable gets written, which repairs it or shows a failed leg. */
static blk_status_t part_zero(struct zeroing *zeroing, const struct target_leg *leg,
			      struct sector_range part, const unsigned long *spared)
{
	DECLARE_BITMAP(data, BIO_MAX_VECS);
	blk_status_t status = BLK_STS_OK;
	unsigned int lo, hi;

	data_find(zeroing, leg, part, data);
	bitmap_andnot(data, data, spared, BIO_MAX_VECS);
	for_each_set_bitrange(lo, hi, data, BIO_MAX_VECS) {
		u32 first = lo * PAGE_SECTORS, end = min_t(u32, hi * PAGE_SECTORS, part.count);
		struct sector_range run = { part.start + first, end - first };

		status = status ?: part_io(zeroing, leg, run, ZERO_PAGE(0));
	}
	return status;
}

/* ---- ranges ---- */

void cmk_zeroing_run(struct target_io *io, unsigned long legs, const struct target_leg *model,
		     sector_t start, sector_t end)
{
	struct zeroing *zeroing = io->target->zeroing;

	while (start < end && legs & ~io->failed_legs) {
		struct sector_range part = { start, pages_get(zeroing, end - start) };
		unsigned long left = legs & ~io->failed_legs, nr;
		DECLARE_BITMAP(spared, BIO_MAX_VECS);

		if (!model || !data_find(zeroing, model, part, spared))
			bitmap_zero(spared, BIO_MAX_VECS);
		else if (bitmap_full(spared, part_pages(part)))
			left = 0;
		else
			left &= ~BIT(model - io->target->leg);
		for_each_set_bit(nr, &left, TARGET_LEGS_MAX) {
			io->status[nr] = part_zero(zeroing, &io->target->leg[nr], part, spared);
			__assign_bit(nr, &io->failed_legs, io->status[nr] != BLK_STS_OK);
		}
		pages_put(zeroing, part.count);
		start += part.count;
	}
}

blk_status_t cmk_marker_write(struct target *target, const struct target_leg *leg, sector_t start,
			      sector_t end)
{
	struct page *page = target->zeroing->page[0];
	blk_status_t status = BLK_STS_OK;

	memset(page_address(page), DISCARD_MARKER, PAGE_SIZE);
	for (; !status && start < end; start += PART_SECT_MAX) {
		struct sector_range part = { start, min_t(sector_t, end - start, PART_SECT_MAX) };

		status = part_io(target->zeroing, leg, part, page);
	}
	return status;
}

static enum discard_effect sector_effect(const void *data)
{
	if (!memchr_inv(data, 0, SECTOR_SIZE))
		return DISCARD_ZEROES;
	return memchr_inv(data, DISCARD_MARKER, SECTOR_SIZE) ? DISCARD_GARBLES : DISCARD_KEEPS;
}

enum discard_effect cmk_marker_check(struct target *target, const struct target_leg *leg,
				     sector_t start, sector_t end)
{
	struct zeroing *zeroing = target->zeroing;
	unsigned long seen = 0;

	while (start < end && !(seen & BIT(DISCARD_UNEVEN))) {
		struct sector_range part = { start, pages_get(zeroing, end - start) };
		u32 i;

		if (part_io(zeroing, leg, part, NULL))
			seen = BIT(DISCARD_UNEVEN);
		for (i = 0; i < part.count && !(seen & BIT(DISCARD_UNEVEN)); i++)
			seen |= BIT(sector_effect(page_address(zeroing->page[i / PAGE_SECTORS]) +
						  to_bytes(i % PAGE_SECTORS)));
		pages_put(zeroing, part.count);
		start += part.count;
	}
	if (seen & BIT(DISCARD_GARBLES))
		return DISCARD_GARBLES;
	return hweight_long(seen) == 1 ? __ffs(seen) : DISCARD_UNEVEN;
}
