// SPDX-License-Identifier: GPL-2.0-only
/* csnap_target.c - what the origin and snapshot targets share: waiting bios, suspend, messages. */
#include <linux/slab.h>

#include "snapshot/csnap.h"

/* ---- bios that wait for a server ---- */

blk_status_t csnap_target_refusal(const struct csnap_target *target, const struct bio *bio)
{
	if (READ_ONCE(target->is_aborted) ||
	    (target->cow && bio_op(bio) == REQ_OP_READ &&
	     READ_ONCE(target->store[0]->mode) & CSNAP_MODE_STORE_AWAY))
		return BLK_STS_IOERR;
	return dm_noflush_suspending(target->ti) ? BLK_STS_DM_REQUEUE : BLK_STS_OK;
}

void csnap_bio_limit(struct bio *bio, const struct csnap_store *store, u32 count)
{
	sector_t start = bio->bi_iter.bi_sector;
	sector_t end = ((start >> store->chunk_shift) + count) << store->chunk_shift;

	if (end < bio_end_sector(bio))
		dm_accept_partial_bio(bio, end - start);
}

void csnap_bio_init(struct csnap_bio *io, struct csnap_target *target, struct bio *bio)
{
	bio->bi_opf &= ~REQ_POLLED;
	io->target = target;
	io->bio = bio;
	io->bucket = cmk_throttle_enter(&target->throttle, bio);
}

void csnap_bio_ask(struct csnap_bio *io)
{
	io->was_cancelled = false;
	atomic_set(&io->pending, 1);
	io->target->ask(io);
	csnap_bio_put(io);
}

void csnap_bio_put(struct csnap_bio *io)
{
	struct csnap_target *target = io->target;
	unsigned long flags;

	if (!atomic_dec_and_test(&io->pending))
		return;
	spin_lock_irqsave(&target->lock, flags);
	list_add_tail(&io->link, &target->ready);
	queue_work(target->wq, &target->work);
	spin_unlock_irqrestore(&target->lock, flags);
}

/* After an interrupted suspend, device-mapper would turn a requeue into an error. */
static void bio_cancelled(struct csnap_bio *io)
{
	io->bio->bi_status = csnap_target_refusal(io->target, io->bio);
	if (io->bio->bi_status)
		bio_endio(io->bio);
	else
		csnap_bio_ask(io);
}

static void ready_work(struct work_struct *work)
{
	struct csnap_target *target = container_of(work, struct csnap_target, work);
	struct csnap_bio *io, *next;
	struct blk_plug plug;
	LIST_HEAD(ready);

	spin_lock_irq(&target->lock);
	list_splice_init(&target->ready, &ready);
	spin_unlock_irq(&target->lock);
	blk_start_plug(&plug);
	list_for_each_entry_safe(io, next, &ready, link) {
		cmk_throttle_leave(&target->throttle, io->bucket);
		io->bucket = NULL;
		if (io->was_cancelled)
			bio_cancelled(io);
		else
			target->proceed(io);
		cond_resched();
	}
	blk_finish_plug(&plug);
}

static void requests_cancel(struct csnap_target *target)
{
	u32 i;

	for (i = 0; i < target->store_count; i++) {
		mutex_lock(&target->store[i]->mutex);
		csnap_requests_cancel(target->store[i], target);
		mutex_unlock(&target->store[i]->mutex);
	}
}

void csnap_target_presuspend(struct dm_target *ti)
{
	if (dm_noflush_suspending(ti))
		requests_cancel(ti->private);
}

void csnap_target_resume(struct dm_target *ti)
{
	struct csnap_target *target = ti->private;

	WRITE_ONCE(target->is_aborted, false);
}

/* ---- construction ---- */

/* @geometry is the chunk size. An origin can append ":" and the size of the snapshot. */
int csnap_target_add_store(struct csnap_target *target, const char *id, char *geometry)
{
	const char *chunk_sect = strsep(&geometry, ":");
	enum csnap_fit fit = geometry || target->cow ? CSNAP_FIT_SMALLER : CSNAP_FIT_EXACT;
	struct dm_target *ti = target->ti;
	u64 size_sect = ti->len;
	struct csnap_store *store;
	u32 sectors, i;

	if (kstrtou32(chunk_sect, 10, &sectors)) {
		ti->error = "The chunk size is not a number";
		return -EINVAL;
	}
	if (geometry &&
	    (target->cow || kstrtou64(geometry, 10, &size_sect) || size_sect > ti->len)) {
		ti->error = "Invalid snapshot size";
		return -EINVAL;
	}
	for (i = 0; i < target->store_count; i++) {
		if (!strcmp(target->store[i]->id, id)) {
			ti->error = "A store is listed twice";
			return -EINVAL;
		}
	}
	store = csnap_store_get(id, sectors, size_sect, fit, &ti->error);
	if (IS_ERR(store))
		return PTR_ERR(store);
	target->size_sect[target->store_count] = size_sect;
	target->store[target->store_count++] = store;
	return 0;
}

/* Both types are singletons, so a bio's sector is also its offset in the target. */
int csnap_target_ctr(struct dm_target *ti, unsigned int argc, char **argv,
		     int (*parse)(struct csnap_target *target, unsigned int argc, char **argv))
{
	struct csnap_target *target = kzalloc(sizeof(*target), GFP_KERNEL);
	int r;

	ti->error = "Cannot allocate the target";
	if (!target)
		return -ENOMEM;
	ti->private = target;
	ti->num_flush_bios = 1;
	/* A lower device can gain a write cache at any time, as in a pvmove. */
	ti->flush_supported = true;
	target->ti = ti;
	cmk_throttle_init(&target->throttle);
	spin_lock_init(&target->lock);
	INIT_LIST_HEAD(&target->ready);
	INIT_WORK(&target->work, ready_work);
	/* One per target, so that a device that blocks cannot occupy the rescuer of others. */
	target->wq = alloc_workqueue("csnap-io", WQ_MEM_RECLAIM | WQ_PERCPU, 0);
	r = target->wq ? parse(target, argc, argv) : -ENOMEM;
	if (r)
		csnap_target_dtr(ti);
	return r;
}

void csnap_target_dtr(struct dm_target *ti)
{
	struct csnap_target *target = ti->private;

	if (target->wq)
		destroy_workqueue(target->wq);
	bioset_exit(&target->bios);
	while (target->store_count)
		csnap_store_put(target->store[--target->store_count]);
	if (target->cow)
		dm_put_device(ti, target->cow);
	if (target->origin)
		dm_put_device(ti, target->origin);
	kfree(target);
}

int csnap_target_iterate_devices(struct dm_target *ti, iterate_devices_callout_fn fn, void *data)
{
	struct csnap_target *target = ti->private;
	int r = fn(ti, target->origin, 0, ti->len, data);

	if (!r && target->cow)
		r = fn(ti, target->cow, 0, bdev_nr_sectors(target->cow->bdev), data);
	return r;
}

/* ---- messages ---- */

static void table_emit(const struct csnap_target *target, char *result, unsigned int maxlen)
{
	unsigned int sz = 0, i;

	if (target->cow) {
		DMEMIT("csnap %s %s P %u %s", target->origin->name, target->cow->name,
		       1u << target->store[0]->chunk_shift, target->store[0]->id);
		return;
	}
	DMEMIT("csnap-origin %s %u", target->origin->name, target->store_count);
	for (i = 0; i < target->store_count; i++) {
		DMEMIT(" %s %u", target->store[i]->id, 1u << target->store[i]->chunk_shift);
		if (target->size_sect[i] != target->ti->len)
			DMEMIT(":%llu", target->size_sect[i]);
	}
}

static void stats_emit(const struct csnap_target *target, char *result, unsigned int maxlen)
{
	struct csnap_state state;
	unsigned int sz = 0, i;

	if (maxlen)
		*result = '\0';
	for (i = 0; i < target->store_count; i++) {
		csnap_store_state(target->store[i], &state);
		DMEMIT("%s connected=%u invalid=%u waiting=%u ", target->store[i]->id,
		       state.connected, state.invalid, state.waiting);
		DMEMIT("requests=%llu answers=%llu sends=%llu connections=%llu\n", state.requests,
		       state.answers, state.sends, state.connections);
	}
}

/* Returns 1 if there is a result. */
int csnap_target_message(struct dm_target *ti, unsigned int argc, char **argv, char *result,
			 unsigned int maxlen)
{
	struct csnap_target *target = ti->private;

	if (argc != 1)
		return -EINVAL;
	if (!strcmp(argv[0], "abort")) {
		WRITE_ONCE(target->is_aborted, true);
		requests_cancel(target);
		return 0;
	}
	if (!strcmp(argv[0], "table"))
		table_emit(target, result, maxlen);
	else if (!strcmp(argv[0], "stats"))
		stats_emit(target, result, maxlen);
	else
		return -EINVAL;
	return 1;
}
