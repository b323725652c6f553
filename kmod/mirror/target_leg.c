// SPDX-License-Identifier: GPL-2.0-only
/* target_leg.c - I/O to one leg, and the errors that a leg has had. */
#include "mirror/target.h"

static struct bio *clones_of(struct target_io *io)
{
	return (struct bio *)(io + 1);
}

void cmk_leg_submit(struct target_io *io, u32 leg_nr, bio_end_io_t *end)
{
	const struct target_leg *leg = &io->target->leg[leg_nr];
	struct bio *clone = &clones_of(io)[leg_nr];
	int r = bio_init_clone(leg->dev->bdev, clone, io->bio, GFP_NOIO);

	/* Device-mapper polls only its own bio, and uses REQ_DRV to track that. */
	clone->bi_opf &= ~(REQ_POLLED | REQ_DRV);
	clone->bi_iter.bi_sector = bio_sectors(io->bio) ? leg->offset + target_io_sector(io) : 0;
	if (io->buffer) {
		clone->bi_io_vec = io->buffer->vec;
		clone->bi_iter = (struct bvec_iter){ .bi_sector = clone->bi_iter.bi_sector,
						     .bi_size = clone->bi_iter.bi_size };
	}
	clone->bi_end_io = end;
	clone->bi_private = io;
	if (r)
		bio_io_error(clone);
	else if (io->was_read_ahead)
		submit_bio_noacct(cmk_bounce(io->target, leg_nr, clone));
	else
		submit_bio_noacct(clone);
}

u32 cmk_leg_complete(struct bio *clone)
{
	struct target_io *io = clone->bi_private;
	u32 leg_nr = clone - clones_of(io);

	if (unlikely(clone->bi_status)) {
		io->status[leg_nr] = clone->bi_status;
		set_bit(leg_nr, &io->failed_legs);
	}
	bio_uninit(clone);
	return leg_nr;
}

blk_status_t cmk_leg_bio_wait(const struct target_leg *leg, struct bio *bio, sector_t sector)
{
	int r;

	bio->bi_iter.bi_sector = leg->offset + sector;
	r = submit_bio_wait(bio);
	bio_uninit(bio);
	return errno_to_blk_status(r);
}

/* blkdev_issue_discard() allocates from a pool that the waiting discards may have emptied. */
blk_status_t cmk_leg_discard(const struct target_leg *leg, sector_t sector, u32 count)
{
	struct bio bio;

	bio_init(&bio, leg->dev->bdev, NULL, 0, REQ_OP_DISCARD);
	bio.bi_iter.bi_size = to_bytes(count);
	return cmk_leg_bio_wait(leg, &bio, sector);
}

blk_status_t cmk_leg_page_io(const struct target_leg *leg, blk_opf_t opf, sector_t sector,
			     struct page *page, u32 bytes)
{
	struct bio_vec vec;
	struct bio bio;

	bio_init(&bio, leg->dev->bdev, &vec, 1, opf);
	__bio_add_page(&bio, page, bytes, 0);
	return cmk_leg_bio_wait(leg, &bio, sector);
}

unsigned long cmk_legs_failed_with(const struct target_io *io, bool (*matches)(blk_status_t))
{
	unsigned long legs = 0, nr;

	for_each_set_bit(nr, &io->failed_legs, TARGET_LEGS_MAX)
		if (matches(io->status[nr]))
			legs |= BIT(nr);
	return legs;
}

/* A leg's table can lose the feature while the mirror's still has it. */
bool cmk_status_declines_nowait(blk_status_t status)
{
	return status == BLK_STS_AGAIN || status == BLK_STS_NOTSUPP;
}

unsigned long cmk_legs_would_block(const struct target_io *io)
{
	if (!(io->bio->bi_opf & REQ_NOWAIT))
		return 0;
	return cmk_legs_failed_with(io, cmk_status_declines_nowait);
}

blk_status_t cmk_legs_error(const struct target_io *io)
{
	blk_status_t status = BLK_STS_OK;
	unsigned long nr;

	for_each_set_bit(nr, &io->failed_legs, TARGET_LEGS_MAX)
		status = !status || status == io->status[nr] ? io->status[nr] : BLK_STS_IOERR;
	return status ?: BLK_STS_IOERR;
}

void cmk_legs_note_states(struct target *target)
{
	u32 dropped = target_all_legs(target) & ~cmk_written(target->log);
	unsigned long changed = dropped ^ target->dropped_legs, nr;

	target->dropped_legs = dropped;
	for (nr = 0; changed && nr < CMK_COPIES_MAX; nr++)
		target->copy[nr].is_outdated = true;
	for_each_set_bit(nr, &changed, TARGET_LEGS_MAX) {
		struct target_leg *leg = &target->leg[nr];

		/* The outage may have caused them. A later read finds the real ones again. */
		leg->bad_count = 0;
		leg->has_lost_range = false;
		cmk_effects_forget(leg);
		cmk_latency_reset(&leg->latency);
		cmk_latency_reset(&leg->write_latency);
		WRITE_ONCE(leg->has_read_error, false);
		DMWARN("%s: %s leg %lu (%s)", dm_table_device_name(target->ti->table),
		       dropped & BIT(nr) ? "continuing without" : "writing again to", nr,
		       leg->dev->name);
		queue_work(target->wq, &target->event_work);
	}
}

static bool is_known(const struct target_leg *leg, struct sector_range range)
{
	const struct sector_range *bad;

	for (bad = leg->bad; bad < leg->bad + leg->bad_count; bad++)
		if (bad->start <= range.start &&
		    range.start + range.count <= bad->start + bad->count)
			return true;
	return false;
}

void cmk_legs_add_bad_range(struct target *target, unsigned long legs, struct sector_range range)
{
	unsigned long nr;

	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX) {
		struct target_leg *leg = &target->leg[nr];

		if (!leg->has_read_error) {
			WRITE_ONCE(leg->has_read_error, true);
			DMERR("%s: read failed on leg %lu (%s)",
			      dm_table_device_name(target->ti->table), nr, leg->dev->name);
			queue_work(target->wq, &target->event_work);
		}
		if (leg->bad_count < TARGET_BAD_RANGES && !is_known(leg, range))
			leg->bad[leg->bad_count++] = range;
	}
}

int cmk_leg_resolve_bad_range(struct target_leg *leg, sector_t start, enum range_result result)
{
	u32 i = 0;

	while (i < leg->bad_count && leg->bad[i].start != start)
		i++;
	if (i == leg->bad_count)
		return -ENOENT;
	leg->bad_count--;
	memmove(&leg->bad[i], &leg->bad[i + 1], (leg->bad_count - i) * sizeof(*leg->bad));
	leg->rewrites += result == RANGE_REWRITTEN;
	leg->has_lost_range |= result == RANGE_FAILED;
	if (!leg->bad_count && !leg->has_lost_range)
		WRITE_ONCE(leg->has_read_error, false);
	return 0;
}
