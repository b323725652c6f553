// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_bounce.c - repeating a write from the target's own page.
 *
 * A healthy device rejects a buffer that is misaligned, or that changed after its checksum was
 * taken. Any writer can cause that, so it must not fail a leg. Nor can the write simply fail,
 * because each leg may have taken a different part of it. All legs therefore get the same copy,
 * and only an error of that write counts against a leg.
 */
#include "mirror/target.h"

static bool blames_buffer(blk_status_t status)
{
	return cmk_status_is_invalid(status) || status == BLK_STS_PROTECTION;
}

bool cmk_write_needs_bounce(const struct target_io *io)
{
	return bio_has_data(io->bio) && cmk_legs_failed_with(io, blames_buffer);
}

/* Advances @iter by up to a page. Returns the number of bytes. */
static u32 page_fill(struct target_io *io, struct bvec_iter *iter)
{
	char *to = page_address(io->target->bounce_page);
	u32 bytes = 0;

	while (iter->bi_size && bytes < PAGE_SIZE) {
		struct bio_vec from = bio_iter_iovec(io->bio, *iter);

		from.bv_len = min_t(u32, from.bv_len, PAGE_SIZE - bytes);
		memcpy_from_bvec(to + bytes, &from);
		bvec_iter_advance(io->bio->bi_io_vec, iter, from.bv_len);
		bytes += from.bv_len;
	}
	return bytes;
}

void cmk_write_bounce(struct target_io *io)
{
	blk_opf_t opf = REQ_OP_WRITE | (io->bio->bi_opf & REQ_FUA);
	struct target *target = io->target;
	u32 writable = cmk_writable(target->log);
	struct bvec_iter iter = io->bio->bi_iter;
	sector_t sector = target_io_sector(io);

	DMWARN_LIMIT("%s: a leg rejected the buffer of a write; writing a copy of it",
		     dm_table_device_name(target->ti->table));
	io->failed_legs &= ~(cmk_legs_failed_with(io, blames_buffer) & writable);
	for (; iter.bi_size; sector += PAGE_SECTORS) {
		unsigned long legs = io->reached_legs & writable & ~io->failed_legs, nr;
		u32 bytes = page_fill(io, &iter);

		for_each_set_bit(nr, &legs, TARGET_LEGS_MAX) {
			io->status[nr] = cmk_leg_page_io(&target->leg[nr], opf, sector,
							 target->bounce_page, bytes);
			if (io->status[nr])
				set_bit(nr, &io->failed_legs);
		}
	}
}
