// SPDX-License-Identifier: GPL-2.0-only
/* csnap_snapshot.c - the snapshot target: maps each chunk to the store or to the origin. */
#include <linux/module.h>

#include "compat/block.h"
#include "snapshot/csnap.h"

#define BIO_CHUNKS_MAX 64u	/* of a bio that needs the server */

struct snapshot_bio {
	struct csnap_bio io;
	struct csnap_request request;
	u32 store_chunks[BIO_CHUNKS_MAX];
	blk_status_t origin_status;
	struct bio origin_read;
};

struct target_type csnap_snapshot_reported __ro_after_init;

static void remap_to_store(const struct csnap_target *target, struct bio *bio, u32 store_chunk)
{
	unsigned int shift = target->store[0]->chunk_shift;
	sector_t offset = bio->bi_iter.bi_sector & (BIT(shift) - 1);

	bio_set_dev(bio, target->cow->bdev);
	bio->bi_iter.bi_sector = ((sector_t)store_chunk << shift) + offset;
}

/* A run of chunks is either contiguous in the store, or has no exception at all. */
static bool continues_run(u32 first, u32 length, u32 store_chunk)
{
	return store_chunk == (first ? first + length : 0);
}

/* Submits the part of the bio that lies in @count chunks from @chunk. */
static void run_submit(struct csnap_bio *io, u64 chunk, u32 count, u32 store_chunk)
{
	struct csnap_target *target = io->target;
	unsigned int shift = target->store[0]->chunk_shift;
	sector_t start = max(chunk << shift, io->bio->bi_iter.bi_sector);
	sector_t end = min((chunk + count) << shift, bio_end_sector(io->bio));
	struct bio *part = bio_alloc_clone(target->cow->bdev, io->bio, GFP_NOIO, &target->bios);

	if (!part) {
		io->bio->bi_status = BLK_STS_RESOURCE;
		return;
	}
	bio_trim(part, start - io->bio->bi_iter.bi_sector, end - start);
	remap_to_store(target, part, store_chunk);
	bio_chain(part, io->bio);
	submit_bio_noacct(part);
}

/* A read already holds the origin's data. The chunks with an exception are read over it. */
static void snapshot_proceed(struct csnap_bio *io)
{
	struct snapshot_bio *state = container_of(io, struct snapshot_bio, io);
	u32 i, length, count = state->request.count;

	if (READ_ONCE(io->target->store[0]->is_invalid)) {
		bio_io_error(io->bio);
		return;
	}
	for (i = 0; i < count; i += length) {
		const u32 *run = &state->store_chunks[i];

		length = 1;
		while (i + length < count && continues_run(*run, length, run[length]))
			length++;
		if (*run)
			run_submit(io, state->request.chunk + i, length, *run);
		else if (state->origin_status)
			io->bio->bi_status = state->origin_status;
	}
	bio_endio(io->bio);
}

static void snapshot_ask(struct csnap_bio *io)
{
	struct snapshot_bio *state = container_of(io, struct snapshot_bio, io);

	state->request.store_chunks = state->store_chunks;
	csnap_request_submit(io->target->store[0], &state->request, io,
			     bio_op(io->bio) == REQ_OP_READ ? CSNAP_LOOKUP : CSNAP_ALLOCATE);
}

/* Only a LOOKUP from now on proves that no node overwrote the origin during the read. */
static void origin_read_end(struct bio *bio)
{
	struct snapshot_bio *state = container_of(bio, struct snapshot_bio, origin_read);

	state->origin_status = bio->bi_status;
	bio_uninit(bio);
	csnap_bio_ask(&state->io);
}

static int map_uncached(struct csnap_target *target, struct bio *bio)
{
	struct snapshot_bio *state = dm_per_bio_data(bio, sizeof(*state));

	csnap_bio_init(&state->io, target, bio);
	if (bio_op(bio) != REQ_OP_READ) {
		csnap_bio_ask(&state->io);
		return DM_MAPIO_SUBMITTED;
	}
	if (bio_init_clone(target->origin->bdev, &state->origin_read, bio, GFP_NOIO))
		return DM_MAPIO_KILL;
	csnap_bio_mark(&state->origin_read, REQ_CSNAP_STABLE);
	state->origin_read.bi_end_io = origin_read_end;
	submit_bio_noacct(&state->origin_read);
	return DM_MAPIO_SUBMITTED;
}

static int snapshot_map(struct dm_target *ti, struct bio *bio)
{
	struct csnap_target *target = ti->private;
	const struct csnap_store *store = target->store[0];
	u64 chunk = bio->bi_iter.bi_sector >> store->chunk_shift;
	u32 first, count, length = 1;

	if (READ_ONCE(store->is_invalid))
		return DM_MAPIO_KILL;
	if (!bio_sectors(bio)) {
		bio_set_dev(bio, target->cow->bdev);
		return DM_MAPIO_REMAPPED;
	}
	first = csnap_cache_exception(&store->cache, chunk);
	count = min(csnap_chunk_count(store, bio), first ? U32_MAX : BIO_CHUNKS_MAX);
	while (length < count &&
	       continues_run(first, length, csnap_cache_exception(&store->cache, chunk + length)))
		length++;
	csnap_bio_limit(bio, store, length);
	if (!first)
		return map_uncached(target, bio);
	remap_to_store(target, bio, first);
	return DM_MAPIO_REMAPPED;
}

static int devices_open(struct csnap_target *target, const char *origin, const char *cow)
{
	struct dm_target *ti = target->ti;
	int r;

	ti->error = "Cannot open the origin device";
	r = dm_get_device(ti, origin, BLK_OPEN_READ, &target->origin);
	if (r)
		return r;
	ti->error = "Cannot open the store device";
	r = dm_get_device(ti, cow, dm_table_get_mode(ti->table), &target->cow);
	if (r)
		return r;
	ti->error = "The origin and the store are the same device";
	return target->origin->bdev == target->cow->bdev ? -EINVAL : 0;
}

static int snapshot_parse(struct csnap_target *target, unsigned int argc, char **argv)
{
	struct dm_target *ti = target->ti;
	int r = bioset_init(&target->bios, BIO_POOL_SIZE, 0, 0);

	if (r)
		return r;
	ti->error = "Expected <origin> <store> P <chunk size> <store id>";
	if (argc != 5 || strcmp(argv[2], "P"))
		return -EINVAL;
	r = devices_open(target, argv[0], argv[1]) ?:
	    csnap_target_add_store(target, argv[4], argv[3]);
	if (r)
		return r;
	target->ask = snapshot_ask;
	target->proceed = snapshot_proceed;
	ti->per_io_data_size = sizeof(struct snapshot_bio);
	ti->type = &csnap_snapshot_reported;
	mutex_lock(&target->store[0]->mutex);
	list_add(&target->link, &target->store[0]->snapshots);
	mutex_unlock(&target->store[0]->mutex);
	return 0;
}

static int snapshot_ctr(struct dm_target *ti, unsigned int argc, char **argv)
{
	return csnap_target_ctr(ti, argc, argv, snapshot_parse);
}

static void snapshot_dtr(struct dm_target *ti)
{
	struct csnap_target *target = ti->private;

	mutex_lock(&target->store[0]->mutex);
	list_del(&target->link);
	mutex_unlock(&target->store[0]->mutex);
	csnap_target_dtr(ti);
}

/* As in dm-snapshot, the header and the areas up to the current one always count as used. */
static void usage_emit(const struct csnap_target *target, char *result, unsigned int maxlen)
{
	struct csnap_store *store = target->store[0];
	u64 metadata, used, size = bdev_nr_sectors(target->cow->bdev);

	mutex_lock(&store->mutex);
	metadata = 2 + store->exceptions / csnap_area_entries(store);
	used = max_t(u64, store->used_chunks, metadata);
	mutex_unlock(&store->mutex);
	scnprintf(result, maxlen, "%llu/%llu %llu", min(used << store->chunk_shift, size), size,
		  metadata << store->chunk_shift);
}

static void snapshot_status(struct dm_target *ti, status_type_t type, unsigned int flags,
			    char *result, unsigned int maxlen)
{
	struct csnap_target *target = ti->private;

	if (type == STATUSTYPE_TABLE)
		scnprintf(result, maxlen, "%s %s P %u", target->origin->name, target->cow->name,
			  1u << target->store[0]->chunk_shift);
	else if (type != STATUSTYPE_INFO)
		strscpy(result, "", maxlen);
	else if (READ_ONCE(target->store[0]->is_invalid))
		strscpy(result, "Invalid", maxlen);
	else
		usage_emit(target, result, maxlen);
}

struct target_type csnap_snapshot_type = {
	.name = "csnap",
	.version = { 1, 0, 0 },
	.features = DM_TARGET_SINGLETON,
	.module = THIS_MODULE,
	.ctr = snapshot_ctr,
	.dtr = snapshot_dtr,
	.map = snapshot_map,
	.presuspend = csnap_target_presuspend,
	.resume = csnap_target_resume,
	.status = snapshot_status,
	.message = csnap_target_message,
	.iterate_devices = csnap_target_iterate_devices,
};
