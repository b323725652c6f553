// SPDX-License-Identifier: GPL-2.0-only
/*
 * copier_chunk.c - copies one chunk: reads the source, and writes what each destination lacks.
 *
 * Zeroes are compared rather than sent as write-zeroes, which many arrays turn into allocating
 * writes. Where a destination has other data, that space is allocated already.
 */
#include <linux/blkdev.h>
#include <linux/moduleparam.h>

#include "mirror/copier.h"

/* A leg that keeps differing is compared only now and then, which saves a third of the I/O. */
#define MISMATCHES_MAX	4
#define SAMPLE_PERIOD	32

static bool resync_compare = true;
module_param(resync_compare, bool, 0644);
MODULE_PARM_DESC(resync_compare, "Leave out resync writes that would not change a leg");

static u32 all_grains(const struct copier_chunk *chunk)
{
	return BIT(DIV_ROUND_UP(chunk->count, GRAIN_SECT)) - 1;
}

/* 0 beyond the end of the chunk. */
static u32 page_bytes(const struct copier_chunk *chunk, u32 page_nr)
{
	u32 bytes = chunk->count << SECTOR_SHIFT, before = page_nr << PAGE_SHIFT;

	return before < bytes ? min_t(u32, bytes - before, PAGE_SIZE) : 0;
}

static struct page **second_buffer(struct copier_chunk *chunk)
{
	return chunk->page + chunk->grains * GRAIN_PAGES;
}

/* ---- I/O ---- */

/* A salvage fills the pages after a failed read, and the reserve cannot be replaced. */
static bool may_lend(const struct copier_chunk *chunk)
{
	return !chunk->is_reserve && !chunk->job->salvage;
}

static void io_end(struct bio *bio)
{
	struct chunk_io *io = bio->bi_private;
	struct copier *copier = io->chunk->copier;
	unsigned long flags;

	if (bio->bi_status) {
		WRITE_ONCE(io->status, bio->bi_status);
		WRITE_ONCE(io->chunk->is_spent, may_lend(io->chunk));
	}
	bio_put(bio);
	spin_lock_irqsave(&copier->lock, flags);
	if (atomic_dec_and_test(&io->chunk->pending))
		cmk_copier_wake(copier);
	spin_unlock_irqrestore(&copier->lock, flags);
}

/*
 * Only the leg's own guards get the pages. A mirror below the leg, as during a move, would hide an
 * abandoned request from the chunk.
 */
static void page_lend(const struct copier_chunk *chunk, struct page *page,
		      const struct copier_leg *leg)
{
	set_page_private(page, may_lend(chunk) ? (unsigned long)leg->bdev : 0);
}

bool cmk_chunk_is_lent(struct bio *bio, const struct block_device *leg)
{
	struct page *page = compound_head(bio_page(bio));

	return !PageSlab(page) && data_race(page_private(page)) == (unsigned long)leg;
}

/* One bio for each run of @grains. */
static void io_submit(struct chunk_io *io, enum req_op op, u32 leg_nr, unsigned long grains,
		      struct page **buffer)
{
	struct copier_chunk *chunk = io->chunk;
	const struct copier_leg *leg = &chunk->copier->leg[leg_nr];
	unsigned int lo, hi, i;
	struct blk_plug plug;

	/* Without a plug, kblockd would run the driver, at a priority that starves applications. */
	blk_start_plug(&plug);
	for_each_set_bitrange(lo, hi, &grains, CHUNK_GRAINS_MAX) {
		struct bio *bio = bio_alloc_bioset(leg->bdev, (hi - lo) * GRAIN_PAGES, op, GFP_NOIO,
						   &chunk->copier->bios);

		bio->bi_iter.bi_sector = leg->offset + chunk->start + lo * GRAIN_SECT;
		bio->bi_end_io = io_end;
		bio->bi_private = io;
		for (i = lo * GRAIN_PAGES; i < hi * GRAIN_PAGES && page_bytes(chunk, i); i++) {
			page_lend(chunk, buffer[i], leg);
			/* Adjacent pages must not merge: a guard references one for each vector. */
			__bio_add_page(bio, buffer[i], page_bytes(chunk, i), 0);
		}
		atomic_inc(&chunk->pending);
		submit_bio(bio);
	}
	blk_finish_plug(&plug);
}

static void leg_read(struct copier_chunk *chunk, u32 leg_nr, u32 grains, struct page **buffer)
{
	chunk->read = (struct chunk_io){ .chunk = chunk };
	chunk->read_leg = leg_nr;
	io_submit(&chunk->read, REQ_OP_READ, leg_nr, grains, buffer);
}

static void leg_write(struct copier_chunk *chunk, u32 leg_nr, u32 grains)
{
	io_submit(&chunk->write[leg_nr], REQ_OP_WRITE, leg_nr, grains, chunk->page);
}

/* ---- comparing ---- */

/* The kernel's memcmp() takes a byte at a time on some architectures. @bytes are whole sectors. */
static bool page_differs(struct page *first, struct page *second, u32 bytes)
{
	const unsigned long *a = page_address(first), *b = page_address(second);
	const unsigned long *end = a + bytes / sizeof(*a);

	for (; a < end; a += 4, b += 4)
		if ((a[0] ^ b[0]) | (a[1] ^ b[1]) | (a[2] ^ b[2]) | (a[3] ^ b[3]))
			return true;
	return false;
}

/* Those of @grains in which the source differs from @buffer, or from zeroes if that is NULL. */
static u32 differing_grains(const struct copier_chunk *chunk, u32 grains, struct page **buffer)
{
	u32 i, differing = 0;

	for (i = 0; page_bytes(chunk, i); i++) {
		u32 grain = BIT(i / GRAIN_PAGES) & grains & ~differing;
		struct page *other = buffer ? buffer[i] : ZERO_PAGE(0);

		if (grain && page_differs(chunk->page[i], other, page_bytes(chunk, i)))
			differing |= grain;
	}
	return differing;
}

static u32 grains_to_compare(const struct copier_chunk *chunk, u32 leg_nr)
{
	u32 *mismatches = &chunk->copier->leg[leg_nr].mismatches;
	bool is_similar = chunk->job->similar & BIT(leg_nr);

	if (is_similar && chunk->nonzero && *mismatches >= MISMATCHES_MAX)
		is_similar = !(++*mismatches % SAMPLE_PERIOD);
	return is_similar ? all_grains(chunk) : all_grains(chunk) & ~chunk->nonzero;
}

/* ---- the steps ---- */

static void source_was_read(struct copier_chunk *chunk)
{
	struct copier_job *job = chunk->job;
	unsigned long compared = READ_ONCE(resync_compare) ? job->destinations & ~job->forced : 0;
	unsigned long nr;

	if (chunk->read.status) {
		job->read_failed = job->read_failed || !job->salvage ||
				   !job->salvage(job, chunk->start, chunk->count, chunk->page);
		if (job->read_failed)
			return;
	}
	if (compared)
		chunk->nonzero = differing_grains(chunk, all_grains(chunk), NULL);
	for_each_set_bit(nr, &job->destinations, COPIER_LEGS_MAX) {
		chunk->unchecked[nr] = compared & BIT(nr) ? grains_to_compare(chunk, nr) : 0;
		leg_write(chunk, nr, all_grains(chunk) & ~chunk->unchecked[nr]);
	}
}

/* What is unreadable gets written, which repairs a bad sector or shows that the leg has failed. */
static void destination_was_read(struct copier_chunk *chunk, u32 leg_nr)
{
	u32 *mismatches = &chunk->copier->leg[leg_nr].mismatches;
	u32 grains = chunk->unchecked[leg_nr], data = grains & chunk->nonzero;

	chunk->unchecked[leg_nr] = 0;
	if (!chunk->read.status)
		grains = differing_grains(chunk, grains, second_buffer(chunk));
	if (data & ~grains)
		*mismatches = 0;
	else if (data && *mismatches < MISMATCHES_MAX)
		++*mismatches;
	leg_write(chunk, leg_nr, grains);
}

void cmk_chunk_start(struct copier_chunk *chunk)
{
	u32 nr;

	for (nr = 0; nr < COPIER_LEGS_MAX; nr++)
		chunk->write[nr] = (struct chunk_io){ .chunk = chunk };
	leg_read(chunk, chunk->job->source, all_grains(chunk), chunk->page);
}

bool cmk_chunk_advance(struct copier_chunk *chunk)
{
	u32 nr;

	if (chunk->read_leg == (int)chunk->job->source)
		source_was_read(chunk);
	else if (chunk->read_leg >= 0)
		destination_was_read(chunk, chunk->read_leg);
	chunk->read_leg = -1;
	for (nr = 0; nr < COPIER_LEGS_MAX; nr++) {
		if (!chunk->unchecked[nr])
			continue;
		if (!READ_ONCE(chunk->is_spent)) {
			leg_read(chunk, nr, chunk->unchecked[nr], second_buffer(chunk));
			return false;
		}
		leg_write(chunk, nr, chunk->unchecked[nr]);
		chunk->unchecked[nr] = 0;
	}
	if (atomic_read_acquire(&chunk->pending))
		return false;
	for (nr = 0; nr < COPIER_LEGS_MAX; nr++) {
		if (!chunk->write[nr].status)
			continue;
		chunk->job->failed |= BIT(nr);
		chunk->job->status[nr] = chunk->write[nr].status;
	}
	return true;
}
