// SPDX-License-Identifier: GPL-2.0-only
/*
 * guard_target.c - the table line "SECONDS linear|striped ARGUMENTS", and the mapping of sectors.
 *
 * LVM and users' programs compare the tables of sub-LVs with the metadata. The target therefore
 * reports the name and the lines of the one that it replaces, by the method of mirror/target.c.
 */
#include <linux/module.h>
#include <linux/slab.h>

#include "guard/guard.h"

#define STRIPES_MAX	128

DEFINE_HASHTABLE(guard_table, GUARD_HASH_BITS);
static struct target_type linear_type __ro_after_init, striped_type __ro_after_init;

static void guard_dtr(struct dm_target *ti)
{
	struct guard *guard = ti->private;
	struct guard_stripe *stripe;

	mutex_lock(&cmk_mutex);
	hash_del(&guard->by_dev);
	mutex_unlock(&cmk_mutex);
	for (stripe = guard->stripe; stripe < guard->stripe + guard->count; stripe++) {
		if (!IS_ERR_OR_NULL(stripe->device))
			guard_device_put(stripe->device);
		if (stripe->dev)
			dm_put_device(ti, stripe->dev);
	}
	kfree(guard);
}

static int stripe_open(struct dm_target *ti, struct guard_stripe *stripe, char **argv)
{
	const struct guard *guard = ti->private;
	int r = kstrtou64(argv[1], 10, &stripe->start);

	if (r)
		return r;
	ti->error = "Cannot open a device";
	r = dm_get_device(ti, argv[0], dm_table_get_mode(ti->table), &stripe->dev);
	if (r)
		return r;
	stripe->device = guard_device_get(stripe->dev->bdev->bd_dev, guard->deadline_s);
	return PTR_ERR_OR_ZERO(stripe->device);
}

static bool geometry_parse(const struct dm_target *ti, char **argv, u32 *count, u32 *chunk_sect)
{
	sector_t len = ti->len;

	return !kstrtou32(argv[0], 10, count) && *count > 1 && *count <= STRIPES_MAX &&
	       !kstrtou32(argv[1], 10, chunk_sect) && *chunk_sect &&
	       !sector_div(len, *count) && !sector_div(len, *chunk_sect);
}

static int guard_ctr(struct dm_target *ti, unsigned int argc, char **argv)
{
	bool is_striped = argc > 4 && !strcmp(argv[1], "striped");
	u32 deadline_s, count = 1, chunk_sect = 0, first = is_striped ? 4 : 2, i;
	struct guard *guard;
	int r = 0;

	ti->error = "Expected 5 to 3600 seconds, and a linear or striped target";
	if (argc < 4 || kstrtou32(argv[0], 10, &deadline_s) ||
	    deadline_s < GUARD_DEADLINE_MIN_S || deadline_s > GUARD_DEADLINE_MAX_S)
		return -EINVAL;
	if (is_striped ? !geometry_parse(ti, argv + 2, &count, &chunk_sect) :
			 strcmp(argv[1], "linear") != 0)
		return -EINVAL;
	if (argc != first + 2 * count)
		return -EINVAL;
	guard = kzalloc(struct_size(guard, stripe, count), GFP_KERNEL);
	if (!guard) {
		ti->error = "Cannot allocate the target";
		return -ENOMEM;
	}
	guard->bdev = dm_disk(dm_table_get_md(ti->table))->part0;
	guard->dev = disk_devt(guard->bdev->bd_disk);	/* bd_dev is set after the first load */
	guard->deadline_s = deadline_s;
	guard->count = count;
	guard->chunk_sect = chunk_sect;
	ti->private = guard;
	for (i = 0; !r && i < count; i++)
		r = stripe_open(ti, &guard->stripe[i], &argv[first + 2 * i]);
	if (r) {
		guard_dtr(ti);
		return r;
	}
	ti->num_flush_bios = count;
	ti->num_discard_bios = count;
	ti->num_write_zeroes_bios = count;
	ti->per_io_data_size = sizeof(struct guard_io);
	ti->type = is_striped ? &striped_type : &linear_type;
	return 0;
}

/* How many of the sectors before @sector lie on stripe @nr. */
static sector_t stripe_offset(const struct guard *guard, u32 nr, sector_t sector)
{
	u32 into, at;

	if (guard->count <= 1)
		return sector;
	into = sector_div(sector, guard->chunk_sect);
	at = sector_div(sector, guard->count);
	return (sector + (nr < at)) * guard->chunk_sect + (nr == at ? into : 0);
}

/* Cuts a bio with data to one chunk and one buffer, and returns its stripe. */
static u32 data_accept(const struct guard *guard, struct bio *bio, sector_t sector)
{
	u32 limit = GUARD_IO_BYTES >> SECTOR_SHIFT, nr = 0;

	if (guard->count > 1) {
		u32 into = sector_div(sector, guard->chunk_sect);

		limit = min(limit, guard->chunk_sect - into);
		nr = sector_div(sector, guard->count);
	}
	if (bio_sectors(bio) > limit)
		dm_accept_partial_bio(bio, limit);
	return nr;
}

static int guard_map(struct dm_target *ti, struct bio *bio)
{
	sector_t sector = dm_target_offset(ti, bio->bi_iter.bi_sector), start, end;
	struct guard *guard = ti->private;
	u32 nr = bio_has_data(bio) ? data_accept(guard, bio, sector) :
				     dm_bio_get_target_bio_nr(bio);
	struct guard_stripe *stripe = &guard->stripe[nr];

	if (bio_sectors(bio)) {
		start = stripe_offset(guard, nr, sector);
		end = stripe_offset(guard, nr, sector + bio_sectors(bio));
		if (start == end) {
			bio_endio(bio);
			return DM_MAPIO_SUBMITTED;
		}
		bio->bi_iter.bi_sector = stripe->start + start;
		bio->bi_iter.bi_size = to_bytes(end - start);
	}
	/* After a refused discard, device-mapper looks at this device's limits. */
	bio_set_dev(bio, stripe->dev->bdev);
	*guard_io_of(bio) = (struct guard_io){
		guard, guard_is_lengthy(bio) ? &stripe->lengthy : &stripe->ordinary };
	if (!guard_submit_nowait(stripe->device, bio))
		guard_enqueue(stripe->device, bio);
	return DM_MAPIO_SUBMITTED;
}

static void guard_resume(struct dm_target *ti)
{
	struct guard *guard = ti->private;
	u32 i;

	mutex_lock(&cmk_mutex);
	if (!hash_hashed(&guard->by_dev))
		hash_add(guard_table, &guard->by_dev, guard->dev);
	guard->written_at = guard_ticks;
	for (i = 0; i < guard->count; i++)
		guard->stripe[i].device->deadline = guard->deadline_s * GUARD_HZ;
	mutex_unlock(&cmk_mutex);
}

static void guard_status(struct dm_target *ti, status_type_t type, unsigned int flags, char *result,
			 unsigned int maxlen)
{
	const struct guard *guard = ti->private;
	const struct guard_stripe *stripe = guard->stripe;
	unsigned int sz = 0, i;

	*result = '\0';
	if (type == STATUSTYPE_TABLE) {
		if (guard->count > 1)
			DMEMIT("%u %u ", guard->count, guard->chunk_sect);
		for (i = 0; i < guard->count; i++)
			DMEMIT("%s%s %llu", i ? " " : "", stripe[i].dev->name, stripe[i].start);
	} else if (type == STATUSTYPE_INFO && guard->count > 1) {
		DMEMIT("%u ", guard->count);
		for (i = 0; i < guard->count; i++)
			DMEMIT("%s ", stripe[i].dev->name);
		DMEMIT("1 ");
		for (i = 0; i < guard->count; i++)
			DMEMIT("A");
	}
}

static int guard_iterate_devices(struct dm_target *ti, iterate_devices_callout_fn fn, void *data)
{
	const struct guard *guard = ti->private;
	int r = 0;
	u32 i;

	for (i = 0; !r && i < guard->count; i++)
		r = fn(ti, guard->stripe[i].dev, guard->stripe[i].start,
		       stripe_offset(guard, i, ti->len), data);
	return r;
}

static void guard_io_hints(struct dm_target *ti, struct queue_limits *limits)
{
	const struct guard *guard = ti->private;

	if (guard->count == 1)
		return;
	limits->io_min = max_t(u32, to_bytes(guard->chunk_sect), limits->physical_block_size);
	limits->io_opt = to_bytes(guard->chunk_sect) * guard->count;
}

static struct target_type registered_type = {
	.name = "cmirror-guard",
	.version = { 1, 0, 0 },
	.features = DM_TARGET_NOWAIT,
	.module = THIS_MODULE,
	.ctr = guard_ctr,
	.dtr = guard_dtr,
	.map = guard_map,
	.resume = guard_resume,
	.status = guard_status,
	.iterate_devices = guard_iterate_devices,
	.io_hints = guard_io_hints,
};

int guard_register(void)
{
	int r = guard_io_init();

	if (r)
		return r;
	r = guard_proc_register();
	if (r)
		goto exit_io;
	linear_type = registered_type;
	linear_type.name = "linear";
	striped_type = registered_type;
	striped_type.name = "striped";
	r = dm_register_target(&registered_type);
	if (!r)
		return 0;
	guard_proc_unregister();
exit_io:
	guard_io_exit();
	return r;
}

void guard_unregister(void)
{
	dm_unregister_target(&registered_type);
	guard_proc_unregister();
	guard_timer_exit();
	guard_io_exit();
}
