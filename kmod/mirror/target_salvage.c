// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_salvage.c - assembling a range that no leg can read as a whole.
 *
 * A failing read can take seconds. So this goes page by page instead of halving the range, and
 * stays on a leg until that one fails. It allocates nothing, and waits only for the legs.
 */
#include "mirror/target.h"

/* A leg that has failed meanwhile may be stale. */
static bool is_usable(const struct salvage *salvage)
{
	return salvage->legs & cmk_readable(salvage->target->log) & BIT(salvage->leg_nr);
}

/* Into the probe page. */
static bool piece_read(struct salvage *salvage, u32 bytes, u32 tries)
{
	struct target *target = salvage->target;
	u32 i;

	for (i = 0; i < tries; i++) {
		if (is_usable(salvage) &&
		    !cmk_leg_page_io(&target->leg[salvage->leg_nr], REQ_OP_READ, salvage->sector,
				     target->probe_page, bytes) && is_usable(salvage))
			return true;
		salvage->leg_nr = (salvage->leg_nr + 1) % target->leg_count;
	}
	return false;
}

static void piece_deliver(const u8 *data, u32 bytes, const struct bio_vec *vecs,
			  struct bvec_iter *iter)
{
	while (bytes) {
		struct bio_vec vec = bvec_iter_bvec(vecs, *iter);

		vec.bv_len = min(vec.bv_len, bytes);
		memcpy_to_bvec(&vec, data);
		bvec_iter_advance_single(vecs, iter, vec.bv_len);
		data += vec.bv_len;
		bytes -= vec.bv_len;
	}
}

static u32 block_bytes(const struct target *target)
{
	u32 i, bytes = SECTOR_SIZE;

	for (i = 0; i < target->leg_count; i++)
		bytes = max(bytes, bdev_logical_block_size(target->leg[i].dev->bdev));
	return bytes;
}

bool cmk_salvage(struct salvage *salvage, const struct bio_vec *vecs, struct bvec_iter iter)
{
	struct target *target = salvage->target;
	u32 block = block_bytes(target), first = salvage->leg_nr;
	sector_t blockwise_end = 0;

	while (iter.bi_size) {
		u32 bytes = min_t(u32, iter.bi_size,
				  salvage->sector < blockwise_end ? block : PAGE_SIZE);
		u32 tries = salvage->prefers_leg && bytes > block ? 1 : target->leg_count;
		bool is_read;

		if (salvage->prefers_leg)
			salvage->leg_nr = first;
		mutex_lock(&target->probe_mutex);
		is_read = piece_read(salvage, bytes, tries);
		if (is_read)
			piece_deliver(page_address(target->probe_page), bytes, vecs, &iter);
		mutex_unlock(&target->probe_mutex);
		if (is_read)
			salvage->sector += to_sector(bytes);
		else if (bytes > block)
			blockwise_end = salvage->sector + to_sector(bytes);
		else
			return false;
		cond_resched();
	}
	return true;
}
