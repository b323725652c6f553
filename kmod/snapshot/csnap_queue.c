// SPDX-License-Identifier: GPL-2.0-only
/*
 * csnap_queue.c - holds the I/O of dm-snapshot while its store fails. It acts like a multipath map
 * with one path, but no setting of the host can make it stop queueing.
 *
 * It also holds writes to a reserve at the end of the store, until a larger table replaces this
 * one. dm-snapshot allocates only so far ahead of its copies, so the store cannot overflow
 * meanwhile. A message or the time limit opens the reserve. That may extend beyond the device,
 * where writes then fail, and reads return zeros.
 */
#include <linux/module.h>
#include <linux/slab.h>

#include "snapshot/csnap.h"

#define WAIT_MAX_S 86400

struct queue {
	struct dm_target *ti;
	struct dm_dev *dev;
	sector_t dev_sect, reserve_sect;	/* @dev_sect: what the table has of the device */
	unsigned int wait_s;
	struct delayed_work expiry;
	spinlock_t lock;	/* for the rest */
	struct bio_list held;
	bool has_failed, is_queueing;
	bool is_reserve_open, is_full;	/* @is_full: a write to the reserve is held */
};

struct queue_bio {
	struct queue *queue;
	struct bio clone;
};

static bool needs_reserve(const struct queue *queue, struct bio *bio)
{
	return !queue->is_reserve_open && bio_op(bio) == REQ_OP_WRITE &&
	       bio_end_sector(bio) > queue->ti->len - queue->reserve_sect;
}

/* Holds or ends @bio, and returns true, if the device has failed or is full. Any context. */
static bool bio_is_diverted(struct queue *queue, struct bio *bio, bool fails_now)
{
	blk_status_t status = BLK_STS_OK;
	unsigned long flags;
	bool is_diverted;

	spin_lock_irqsave(&queue->lock, flags);
	queue->has_failed |= fails_now;
	is_diverted = queue->has_failed || needs_reserve(queue, bio);
	if (queue->has_failed && !queue->is_queueing) {
		status = BLK_STS_IOERR;
	} else if (is_diverted && dm_noflush_suspending(queue->ti)) {
		status = BLK_STS_DM_REQUEUE;
	} else if (is_diverted) {
		bio_list_add(&queue->held, bio);
		if (!queue->has_failed && !queue->is_full) {
			queue->is_full = true;
			mod_delayed_work(system_long_wq, &queue->expiry, queue->wait_s * HZ);
		}
	}
	spin_unlock_irqrestore(&queue->lock, flags);
	if (status) {
		bio->bi_status = status;
		bio_endio(bio);
	}
	return is_diverted;
}

static void clone_end(struct bio *clone)
{
	struct queue *queue = container_of(clone, struct queue_bio, clone)->queue;
	blk_status_t status = clone->bi_status;
	struct bio *bio = clone->bi_private;

	bio_uninit(clone);
	if (status && blk_path_error(status) && bio_is_diverted(queue, bio, true))
		return;
	bio->bi_status = status;
	bio_endio(bio);
}

/* dm-snapshot reads ahead for metadata areas, and zeros end its list. */
static void excess_end(struct bio *bio)
{
	if (bio_op(bio) == REQ_OP_READ)
		zero_fill_bio(bio);
	else
		bio->bi_status = BLK_STS_NOSPC;
	bio_endio(bio);
}

static int queue_map(struct dm_target *ti, struct bio *bio)
{
	struct queue_bio *state = dm_per_bio_data(bio, sizeof(*state));
	int r;

	if (!bio_sectors(bio)) {	/* a flush */
		bio_endio(bio);
		return DM_MAPIO_SUBMITTED;
	}
	state->queue = ti->private;
	if (bio_is_diverted(state->queue, bio, false))
		return DM_MAPIO_SUBMITTED;
	if (bio_end_sector(bio) > state->queue->dev_sect) {
		excess_end(bio);
		return DM_MAPIO_SUBMITTED;
	}
	r = bio_init_clone(state->queue->dev->bdev, &state->clone, bio, GFP_NOIO);
	state->clone.bi_opf &= ~(REQ_POLLED | REQ_DRV | REQ_RAHEAD | REQ_FAILFAST_MASK);
	/* An array may lose its cache in an outage, after which dm-snapshot would go on. */
	csnap_bio_mark(&state->clone, REQ_CSNAP_FAIL_FAST | REQ_CSNAP_STORE |
		       (bio_op(bio) == REQ_OP_READ ? REQ_CSNAP_STABLE : REQ_FUA));
	state->clone.bi_end_io = clone_end;
	state->clone.bi_private = bio;
	if (r)
		bio_io_error(&state->clone);
	else
		submit_bio_noacct(&state->clone);
	return DM_MAPIO_SUBMITTED;
}

static void held_remap(struct dm_target *ti)
{
	struct queue *queue = ti->private;
	struct bio_list bios;
	struct bio *bio;

	spin_lock_irq(&queue->lock);
	bios = queue->held;
	bio_list_init(&queue->held);
	spin_unlock_irq(&queue->lock);
	while ((bio = bio_list_pop(&bios)))
		queue_map(ti, bio);
}

static void reserve_open(struct queue *queue)
{
	spin_lock_irq(&queue->lock);
	queue->is_reserve_open = true;
	queue->is_full = false;
	spin_unlock_irq(&queue->lock);
	held_remap(queue->ti);
}

static void reserve_expire(struct work_struct *work)
{
	struct queue *queue = container_of(to_delayed_work(work), struct queue, expiry);

	if (READ_ONCE(queue->is_full))
		reserve_open(queue);
}

/* The snapshot stays valid as long as no write is lost. */
static int reads_fail(struct queue *queue)
{
	struct bio_list reads = BIO_EMPTY_LIST;
	struct bio *bio;
	int r = 0;

	spin_lock_irq(&queue->lock);
	bio_list_for_each(bio, &queue->held)
		if (bio_op(bio) != REQ_OP_READ)
			r = -EBUSY;
	if (!r) {
		swap(reads, queue->held);
		queue->has_failed = false;
	}
	spin_unlock_irq(&queue->lock);
	while ((bio = bio_list_pop(&reads)))
		bio_io_error(bio);
	return r;
}

static int queue_message(struct dm_target *ti, unsigned int argc, char **argv, char *result,
			 unsigned int maxlen)
{
	struct queue *queue = ti->private;
	int r = 0;

	if (argc == 1 && !strcmp(argv[0], "fail_reads"))
		return reads_fail(queue);
	if (argc == 1 && !strcmp(argv[0], "open_reserve")) {
		reserve_open(queue);
		return 0;
	}
	spin_lock_irq(&queue->lock);
	if (argc == 2 && !strcmp(argv[0], "reinstate_path"))
		queue->has_failed = false;
	else if (argc == 1 && !strcmp(argv[0], "queue_if_no_path"))
		queue->is_queueing = true;
	else if (argc == 1 && !strcmp(argv[0], "fail_if_no_path"))
		queue->is_queueing = false;
	else if (argc == 1 && !strcmp(argv[0], "close_reserve"))
		queue->is_reserve_open = false;
	else
		r = -EINVAL;
	spin_unlock_irq(&queue->lock);
	if (!r && strcmp(argv[0], "queue_if_no_path"))	/* that one must not block */
		held_remap(ti);
	return r;
}

static void queue_status(struct dm_target *ti, status_type_t type, unsigned int flags, char *result,
			 unsigned int maxlen)
{
	struct queue *queue = ti->private;

	spin_lock_irq(&queue->lock);
	if (type == STATUSTYPE_INFO)
		scnprintf(result, maxlen, "%s %s%s", queue->has_failed ? "failed" : "active",
			  queue->is_queueing ? "queue" : "error", queue->is_full ? " full" : "");
	else if (type == STATUSTYPE_TABLE && queue->reserve_sect)
		scnprintf(result, maxlen, "%s %llu %u", queue->dev->name,
			  (unsigned long long)queue->reserve_sect, queue->wait_s);
	else
		strscpy(result, type == STATUSTYPE_TABLE ? queue->dev->name : "", maxlen);
	spin_unlock_irq(&queue->lock);
}

static int queue_ctr(struct dm_target *ti, unsigned int argc, char **argv)
{
	unsigned long long reserve_sect = 0;
	unsigned int wait_s = 0;
	struct queue *queue;
	int r;

	ti->error = "Expected <device> [<reserve> <seconds>]";
	if (argc != 1 && (argc != 3 || kstrtoull(argv[1], 10, &reserve_sect) ||
			  kstrtouint(argv[2], 10, &wait_s)))
		return -EINVAL;
	ti->error = "The reserve or its time limit is too large";
	if (reserve_sect > ti->len || wait_s > WAIT_MAX_S)
		return -EINVAL;
	ti->error = "Cannot open the device";
	queue = kzalloc(sizeof(*queue), GFP_KERNEL);
	r = queue ? dm_get_device(ti, argv[0], dm_table_get_mode(ti->table), &queue->dev) : -ENOMEM;
	if (r) {
		kfree(queue);
		return r;
	}
	queue->ti = ti;
	queue->dev_sect = ti->len;
	if (reserve_sect)
		queue->dev_sect = clamp_t(sector_t, bdev_nr_sectors(queue->dev->bdev),
					  ti->len - reserve_sect, ti->len);
	queue->reserve_sect = reserve_sect;
	queue->wait_s = wait_s;
	INIT_DELAYED_WORK(&queue->expiry, reserve_expire);
	queue->is_queueing = true;
	spin_lock_init(&queue->lock);
	ti->private = queue;
	ti->num_flush_bios = 1;
	ti->flush_supported = true;
	ti->per_io_data_size = sizeof(struct queue_bio);
	return 0;
}

static void queue_dtr(struct dm_target *ti)
{
	struct queue *queue = ti->private;

	cancel_delayed_work_sync(&queue->expiry);
	dm_put_device(ti, queue->dev);
	kfree(queue);
}

static int queue_iterate_devices(struct dm_target *ti, iterate_devices_callout_fn fn, void *data)
{
	struct queue *queue = ti->private;

	return fn(ti, queue->dev, 0, queue->dev_sect, data);
}

struct target_type csnap_queue_type = {
	.name = "csnap-queue",
	.version = { 1, 1, 0 },
	.features = DM_TARGET_SINGLETON,
	.module = THIS_MODULE,
	.ctr = queue_ctr,
	.dtr = queue_dtr,
	.map = queue_map,
	.presuspend = held_remap,
	.status = queue_status,
	.message = queue_message,
	.iterate_devices = queue_iterate_devices,
};
