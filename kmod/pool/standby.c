// SPDX-License-Identifier: GPL-2.0-only
/*
 * standby.c - holds the I/O of a thin volume until clvmd has moved its pool to this node.
 *
 * The table is "thin-standby CHUNK_SECTORS DATA_DEVICE [DEVICE...]", and the status is the number
 * of held requests. The first of them raises an event. A suspend without a flush passes them on to
 * the next table. A flush ends at once, because this node's earlier writes are committed.
 *
 * The devices are only kept open, so that nobody removes the mirrors that the pool will need. The
 * queue has the features of a thin table, or a held request would have lost its FUA flag.
 */
#include <linux/module.h>
#include <linux/slab.h>

#include "compat/block.h"
#include "pool/standby.h"

#define DEVICES_MAX		3
#define DISCARD_MAX_SECT	(1U << 25)

struct standby {
	struct dm_target *ti;
	struct dm_dev *dev[DEVICES_MAX];
	unsigned int dev_count, chunk_sect;
	struct work_struct event;
	spinlock_t lock;	/* for @held */
	struct bio_list held;
};

static void event_raise(struct work_struct *work)
{
	dm_table_event(container_of(work, struct standby, event)->ti->table);
}

static int standby_map(struct dm_target *ti, struct bio *bio)
{
	struct standby *standby = ti->private;
	int r = DM_MAPIO_SUBMITTED;
	unsigned long flags;

	if (!bio_sectors(bio)) {	/* a flush */
		bio_endio(bio);
		return r;
	}
	spin_lock_irqsave(&standby->lock, flags);
	if (dm_noflush_suspending(ti)) {
		r = DM_MAPIO_REQUEUE;
	} else {
		if (bio_list_empty(&standby->held))
			schedule_work(&standby->event);
		bio_list_add(&standby->held, bio);
	}
	spin_unlock_irqrestore(&standby->lock, flags);
	return r;
}

static void standby_presuspend(struct dm_target *ti)
{
	struct standby *standby = ti->private;
	struct bio_list bios = BIO_EMPTY_LIST;
	struct bio *bio;

	if (!dm_noflush_suspending(ti))
		return;
	spin_lock_irq(&standby->lock);
	swap(bios, standby->held);
	spin_unlock_irq(&standby->lock);
	while ((bio = bio_list_pop(&bios))) {
		bio->bi_status = BLK_STS_DM_REQUEUE;
		bio_endio(bio);
	}
}

static void standby_status(struct dm_target *ti, status_type_t type, unsigned int flags,
			   char *result, unsigned int maxlen)
{
	struct standby *standby = ti->private;
	unsigned int sz = 0;

	*result = '\0';
	if (type == STATUSTYPE_INFO) {
		spin_lock_irq(&standby->lock);
		DMEMIT("%u", bio_list_size(&standby->held));
		spin_unlock_irq(&standby->lock);
	} else if (type == STATUSTYPE_TABLE) {
		DMEMIT("%u", standby->chunk_sect);
		for (unsigned int i = 0; i < standby->dev_count; i++)
			DMEMIT(" %s", standby->dev[i]->name);
	}
}

static void standby_dtr(struct dm_target *ti)
{
	struct standby *standby = ti->private;

	cancel_work_sync(&standby->event);
	while (standby->dev_count)
		dm_put_device(ti, standby->dev[--standby->dev_count]);
	kfree(standby);
}

static int standby_ctr(struct dm_target *ti, unsigned int argc, char **argv)
{
	struct standby *standby;
	unsigned int chunk_sect;

	ti->error = "Expected <chunk sectors> and one to three devices";
	if (argc < 2 || argc > 1 + DEVICES_MAX || kstrtouint(argv[0], 10, &chunk_sect) ||
	    !chunk_sect || chunk_sect > UINT_MAX >> SECTOR_SHIFT)
		return -EINVAL;
	ti->error = "Out of memory";
	standby = kzalloc(sizeof(*standby), GFP_KERNEL);
	if (!standby)
		return -ENOMEM;
	standby->ti = ti;
	standby->chunk_sect = chunk_sect;
	INIT_WORK(&standby->event, event_raise);
	spin_lock_init(&standby->lock);
	ti->private = standby;
	ti->error = "Cannot open a device";
	for (unsigned int i = 1; i < argc; i++) {
		int r = dm_get_device(ti, argv[i], BLK_OPEN_READ, &standby->dev[i - 1]);

		if (r) {
			standby_dtr(ti);
			return r;
		}
		standby->dev_count++;
	}
	ti->num_flush_bios = 1;
	ti->flush_supported = true;
	ti->num_discard_bios = 1;
	ti->discards_supported = true;
	return 0;
}

/* A volume can be larger than its data device. */
static int standby_iterate_devices(struct dm_target *ti, iterate_devices_callout_fn fn, void *data)
{
	struct standby *standby = ti->private;

	return fn(ti, standby->dev[0], 0, bdev_nr_sectors(standby->dev[0]->bdev), data);
}

static void standby_io_hints(struct dm_target *ti, struct queue_limits *limits)
{
	struct standby *standby = ti->private;

	limits->io_min = standby->chunk_sect << SECTOR_SHIFT;
	limits->io_opt = limits->io_min;
	limits->discard_granularity = limits->io_min;
	limits->max_hw_discard_sectors = DISCARD_MAX_SECT;
	limits->max_discard_sectors = DISCARD_MAX_SECT;
}

struct target_type standby_type = {
	.name = "thin-standby",
	.version = { 1, 0, 0 },
	.features = DM_TARGET_SINGLETON,
	.module = THIS_MODULE,
	.ctr = standby_ctr,
	.dtr = standby_dtr,
	.map = standby_map,
	.presuspend = standby_presuspend,
	.status = standby_status,
	.iterate_devices = standby_iterate_devices,
	.io_hints = standby_io_hints,
};
