// SPDX-License-Identifier: GPL-2.0-only
/*
 * guard_device.c - one object for each device below guards. It keeps the device open, and the
 * module loaded, while a table, a request or a hold needs it.
 */
#include <linux/blk-mq.h>
#include <linux/module.h>
#include <linux/slab.h>

#include "guard/guard.h"

#define LONG_AGO (GUARD_HZ * 24 * 3600)

LIST_HEAD(guard_devices);

static void device_close(struct guard_device *device)
{
	if (device->wq)
		destroy_workqueue(device->wq);
	mempool_exit(&device->pages);
	bioset_exit(&device->bios);
	cmk_bdev_close(&device->bdev);
	kfree(device);
	module_put(THIS_MODULE);	/* unloading waits for cmk_wq */
}

static void close_work(struct work_struct *work)
{
	device_close(container_of(work, struct guard_device, close_work));
}

/*
 * The queue's flag does not tell: MD drops REQ_NOWAIT on the way to its members, device-mapper
 * inherits the flag from those, and nbd sends in the caller. NVMe over TCP only tries to. A
 * multipath map lacks the flag, although it never sleeps.
 */
static bool honors_nowait(struct block_device *bdev)
{
	struct request_queue *queue = bdev_get_queue(bdev);

	return (queue_is_mq(queue) && !(queue->tag_set->flags & BLK_MQ_F_BLOCKING)) ||
	       (strstarts(bdev->bd_disk->disk_name, "nvme") && bdev_nowait(bdev));
}

static struct guard_device *device_open(dev_t dev, u32 deadline_s)
{
	struct guard_device *device = kzalloc(sizeof(*device), GFP_KERNEL);
	int r = device ? cmk_bdev_open(dev, NULL, &device->bdev) : -ENOMEM;

	if (r) {
		kfree(device);
		return ERR_PTR(r);
	}
	__module_get(THIS_MODULE);
	device->dev = dev;
	device->honors_nowait = honors_nowait(cmk_bdev_of(&device->bdev));
	device->deadline = deadline_s * GUARD_HZ;
	device->stalled_at = READ_ONCE(guard_ticks) - LONG_AGO;
	device->overdue_at = device->stalled_at;
	spin_lock_init(&device->lock);
	INIT_LIST_HEAD(&device->submitted);
	guard_queue_init(&device->queue);
	INIT_WORK(&device->submit_work, guard_submit_work);
	INIT_WORK(&device->close_work, close_work);
	/* Unbound, or a real-time task on one processor could stop the I/O of all. */
	device->wq = alloc_workqueue("cmirror-guard", WQ_MEM_RECLAIM | WQ_HIGHPRI | WQ_UNBOUND, 1);
	/* Only the worker waits for memory, so the pages of one request are reserve enough. */
	if (device->wq && !mempool_init_page_pool(&device->pages, PFN_UP(GUARD_IO_BYTES), 0) &&
	    !bioset_init(&device->bios, BIO_POOL_SIZE, offsetof(struct guard_request, bio),
			 BIOSET_NEED_BVECS))
		return device;
	device_close(device);
	return ERR_PTR(-ENOMEM);
}

struct guard_device *guard_device_find(dev_t dev)
{
	struct guard_device *device;

	list_for_each_entry(device, &guard_devices, list)
		if (device->dev == dev)
			return device;
	return NULL;
}

/* Takes the listed device, or else lists @fresh, which may be NULL. */
static struct guard_device *device_use(dev_t dev, struct guard_device *fresh)
{
	struct guard_device *device;

	mutex_lock(&cmk_mutex);
	device = guard_device_find(dev);
	if (!device && fresh) {
		device = fresh;
		list_add_tail(&device->list, &guard_devices);
		guard_timer_start();
	}
	if (device)
		device->users++;
	mutex_unlock(&cmk_mutex);
	return device;
}

struct guard_device *guard_device_get(dev_t dev, u32 deadline_s)
{
	struct guard_device *device = device_use(dev, NULL), *fresh;

	if (device)
		return device;
	fresh = device_open(dev, deadline_s);	/* can block, so not under the mutex */
	if (IS_ERR(fresh))
		return fresh;
	device = device_use(dev, fresh);
	if (device != fresh)
		device_close(fresh);
	return device;
}

static bool device_unlist(struct guard_device *device)
{
	bool is_idle;

	if (device->users || device->is_held)
		return false;
	spin_lock_irq(&device->lock);
	device->wants_probe = false;
	is_idle = !device->used_cost && !device->plug_count;
	spin_unlock_irq(&device->lock);
	if (is_idle)
		list_del(&device->list);
	return is_idle;
}

void guard_device_put(struct guard_device *device)
{
	bool is_unused;

	mutex_lock(&cmk_mutex);
	device->users--;
	is_unused = device_unlist(device);
	mutex_unlock(&cmk_mutex);
	if (is_unused)
		device_close(device);
}

void guard_device_reap(struct guard_device *device)
{
	if (device_unlist(device))
		queue_work(cmk_wq, &device->close_work);
}
