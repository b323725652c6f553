// SPDX-License-Identifier: GPL-2.0-only
/* csnap_origin.c - the origin target: a write waits until every store has the old data. */
#include <linux/module.h>

#include "snapshot/csnap.h"

struct origin_bio {
	struct csnap_bio io;
	struct csnap_request request[];	/* one per store */
};

struct target_type csnap_origin_reported __ro_after_init;

static bool needs_copy(const struct csnap_target *target, u32 i, struct bio *bio)
{
	const struct csnap_store *store = target->store[i];
	u64 chunk = bio->bi_iter.bi_sector >> store->chunk_shift;

	return bio->bi_iter.bi_sector < target->size_sect[i] && !READ_ONCE(store->is_invalid) &&
	       !csnap_cache_is_preserved(&store->cache, chunk, csnap_chunk_count(store, bio));
}

static void origin_ask(struct csnap_bio *io)
{
	struct csnap_request *request = container_of(io, struct origin_bio, io)->request;
	struct csnap_target *target = io->target;
	u32 i;

	for (i = 0; i < target->store_count; i++)
		if (needs_copy(target, i, io->bio))
			csnap_request_submit(target->store[i], &request[i], io, CSNAP_PRESERVE);
}

static void origin_proceed(struct csnap_bio *io)
{
	submit_bio_noacct(io->bio);
}

static void first_write(struct csnap_target *target, struct bio *bio)
{
	struct origin_bio *write = dm_per_bio_data(bio, target->ti->per_io_data_size);
	u32 i;

	if (bio->bi_opf & REQ_NOWAIT) {
		bio_wouldblock_error(bio);
		return;
	}
	for (i = 0; i < target->store_count; i++) {
		sector_t start = bio->bi_iter.bi_sector, end = target->size_sect[i];

		csnap_bio_limit(bio, target->store[i], CSNAP_RANGE_MAX);
		if (start < end && end < bio_end_sector(bio))
			dm_accept_partial_bio(bio, end - start);
	}
	csnap_bio_init(&write->io, target, bio);
	csnap_bio_ask(&write->io);
}

/*
 * Copying for a discard would let fstrim fill the stores. Its first chunks are passed on if every
 * store has them, and otherwise held back for a store that lacks them.
 */
static int discard_map(struct csnap_target *target, struct bio *bio)
{
	sector_t start = bio->bi_iter.bi_sector;
	u32 i = target->store_count;

	if (bio->bi_opf & REQ_NOWAIT) {
		bio_wouldblock_error(bio);
		return DM_MAPIO_SUBMITTED;
	}
	while (i--) {
		struct csnap_store *store = target->store[i];
		u64 chunk = start >> store->chunk_shift;
		u32 count = csnap_chunk_count(store, bio), copied;

		if (start >= target->size_sect[i] || READ_ONCE(store->is_invalid))
			continue;
		copied = csnap_cache_run(&store->cache, chunk, count, true);
		count = copied ?: csnap_cache_run(&store->cache, chunk, count, false);
		csnap_bio_limit(bio, store, count ?: 1);	/* the cache may have changed */
		if (copied)
			continue;
		if (target->size_sect[i] < bio_end_sector(bio))
			dm_accept_partial_bio(bio, target->size_sect[i] - start);
		csnap_trims_add(&store->trims, start, bio_end_sector(bio));
		bio_endio(bio);
		return DM_MAPIO_SUBMITTED;
	}
	return DM_MAPIO_REMAPPED;
}

static int origin_map(struct dm_target *ti, struct bio *bio)
{
	struct csnap_target *target = ti->private;
	u32 i;

	bio_set_dev(bio, target->origin->bdev);
	if (bio_op(bio) == REQ_OP_READ || !bio_sectors(bio))
		return DM_MAPIO_REMAPPED;
	if (bio_op(bio) == REQ_OP_DISCARD)
		return discard_map(target, bio);
	for (i = 0; i < target->store_count; i++) {
		if (needs_copy(target, i, bio)) {
			first_write(target, bio);
			return DM_MAPIO_SUBMITTED;
		}
	}
	return DM_MAPIO_REMAPPED;
}

static int origin_parse(struct csnap_target *target, unsigned int argc, char **argv)
{
	struct dm_target *ti = target->ti;
	u32 count, i;
	int r;

	ti->error = "Expected <origin> <count> [<store id> <chunk size>]...";
	if (argc < 2 || kstrtou32(argv[1], 10, &count) || argc != 2 + 2ull * count)
		return -EINVAL;
	ti->error = "An origin can have at most 16 stores";
	if (count > CSNAP_STORES_PER_ORIGIN)
		return -EINVAL;
	ti->error = "Cannot open the origin device";
	r = dm_get_device(ti, argv[0], dm_table_get_mode(ti->table), &target->origin);
	for (i = 2; !r && i < argc; i += 2)
		r = csnap_target_add_store(target, argv[i], argv[i + 1]);
	if (r)
		return r;
	target->ask = origin_ask;
	target->proceed = origin_proceed;
	ti->num_discard_bios = 1;
	ti->num_write_zeroes_bios = 1;
	ti->per_io_data_size = sizeof(struct origin_bio) + count * sizeof(struct csnap_request);
	ti->type = &csnap_origin_reported;
	return 0;
}

static int origin_ctr(struct dm_target *ti, unsigned int argc, char **argv)
{
	return csnap_target_ctr(ti, argc, argv, origin_parse);
}

static int origin_message(struct dm_target *ti, unsigned int argc, char **argv, char *result,
			  unsigned int maxlen)
{
	if (argc && strstarts(argv[0], "trims"))
		return csnap_trims_message(ti->private, argc, argv, result, maxlen);
	return csnap_target_message(ti, argc, argv, result, maxlen);
}

static void origin_status(struct dm_target *ti, status_type_t type, unsigned int flags,
			  char *result, unsigned int maxlen)
{
	struct csnap_target *target = ti->private;

	strscpy(result, type == STATUSTYPE_TABLE ? target->origin->name : "", maxlen);
}

struct target_type csnap_origin_type = {
	.name = "csnap-origin",
	.version = { 1, 2, 0 },
	.features = DM_TARGET_SINGLETON | DM_TARGET_NOWAIT,
	.module = THIS_MODULE,
	.ctr = origin_ctr,
	.dtr = csnap_target_dtr,
	.map = origin_map,
	.presuspend = csnap_target_presuspend,
	.resume = csnap_target_resume,
	.status = origin_status,
	.message = origin_message,
	.iterate_devices = csnap_target_iterate_devices,
};
