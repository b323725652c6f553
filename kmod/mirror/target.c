// SPDX-License-Identifier: GPL-2.0-only
/* target.c - the target type: construction, mapping, suspend and resume. */
#include <linux/module.h>
#include <linux/slab.h>

#include "compat/workqueue.h"
#include "mirror/target.h"

/*
 * lvs shows the state of a mirror LV only if the kernel calls its target "mirror". Tables are
 * loaded as "cmirror", and the constructor then points ti->type at this unregistered copy, which
 * differs only in its name. Device-mapper reads the name and every method through ti->type, and
 * releases the type with module_put(type->module). A printed table loads again only as "cmirror".
 */
static struct target_type reported_type __ro_after_init;

void cmk_queue_add(struct target_io *io, struct target_queue *queue)
{
	struct target *target = io->target;
	unsigned long flags;

	spin_lock_irqsave(&target->log->lock, flags);
	bio_list_add(&queue->bios, io->bio);
	target_queue_run(target, queue);
	spin_unlock_irqrestore(&target->log->lock, flags);
}

struct bio_list cmk_queue_take(struct target *target, struct target_queue *queue)
{
	struct bio_list bios;

	spin_lock_irq(&target->log->lock);
	bios = queue->bios;
	bio_list_init(&queue->bios);
	spin_unlock_irq(&target->log->lock);
	return bios;
}

void cmk_queue_put_back(struct target *target, struct target_queue *queue, struct bio_list *bios)
{
	if (bio_list_empty(bios))
		return;
	spin_lock_irq(&target->log->lock);
	bio_list_merge_head(&queue->bios, bios);
	queue_delayed_work(target->wq, &queue->work, HZ / 50);
	spin_unlock_irq(&target->log->lock);
}

/* ---- called by the log ---- */

void cmk_target_wake(struct cmk_log *log)
{
	struct target *target = cmk_target_of(log);

	log->stats.wakes++;
	target_queue_run(target, &target->held);
	queue_work(target->wq, &target->copy_work);
}

void cmk_target_page_written(struct cmk_log *log)
{
	struct target *target = cmk_target_of(log);

	target_queue_run(target, &target->marking);
	if (log->log_failed)	/* a flushing suspend no longer waits for the cluster */
		target_queue_run(target, &target->stalled);
}

void cmk_target_legs_changed(struct cmk_log *log)
{
	struct target *target = cmk_target_of(log);

	cmk_legs_note_states(target);
	cmk_bounces_note_states(target);
	target_queue_run(target, &target->stalled);
	target_queue_run(target, &target->held);
	target_queue_run(target, &target->marking);
	queue_work(target->wq, &target->copy_work);
}

/* ---- construction ---- */

static void event_work(struct work_struct *work)
{
	dm_table_event(container_of(work, struct target, event_work)->ti->table);
}

static int workers_create(struct target *target)
{
	target->ti->error = "Cannot start the workers";
	INIT_WORK(&target->event_work, event_work);
	cmk_throttle_init(&target->throttle);
	cmk_writes_init(target);
	cmk_reads_init(target);
	cmk_stable_init(target);
	cmk_degraded_init(target);
	cmk_bounces_init(target);
	INIT_WORK(&target->suspect_work, cmk_probe_work);
	mutex_init(&target->probe_mutex);
	target->probe_page = alloc_page(GFP_KERNEL);
	if (!target->probe_page || cmk_discards_init(target) || cmk_buffers_init(target))
		return -ENOMEM;
	/* One per mirror, so that a leg that blocks cannot occupy the rescuer of other mirrors. */
	target->wq = alloc_workqueue("cmirror-io", WQ_MEM_RECLAIM | WQ_HIGHPRI | WQ_PERCPU, 0);
	if (!target->wq)
		return -ENOMEM;
	return cmk_resync_init(target);
}

static int log_create(struct target *target, const struct log_args *args)
{
	struct cmk_log *log = cmk_create(target->ti, args->argc, args->argv, args->is_core);

	if (IS_ERR(log))
		return PTR_ERR(log);
	target->log = log;
	target->region_shift = ilog2(log->region_sect);
	log->copies_max = cmk_resync_copies_max(log->region_sect);
	return cmk_table_check_log(target);
}

/* The target's works use the log, so they end first. */
static void log_destroy(struct target *target)
{
	cancel_work_sync(&target->copy_work);
	cancel_delayed_work_sync(&target->held.work);
	cancel_delayed_work_sync(&target->marking.work);
	cancel_delayed_work_sync(&target->starved.work);
	cancel_delayed_work_sync(&target->rewriting.work);
	cancel_delayed_work_sync(&target->unsettled.work);
	cancel_delayed_work_sync(&target->stalled.work);
	cancel_delayed_work_sync(&target->held.work);
	drain_workqueue(target->wq);
	cmk_destroy(target->log);
}

static void target_free(struct target *target)
{
	if (target->log)
		log_destroy(target);
	cmk_copier_exit(&target->copier);
	if (target->wq)
		destroy_workqueue(target->wq);
	if (target->probe_page)
		__free_page(target->probe_page);
	cmk_zeroing_exit(target);
	cmk_buffers_exit(target);
	cmk_table_release(target);
	kfree(target);
}

static struct gendisk *disk_of(const struct dm_target *ti)
{
	return dm_disk(dm_table_get_md(ti->table));
}

static int target_ctr(struct dm_target *ti, unsigned int argc, char **argv)
{
	struct target *target = kzalloc(sizeof(*target), GFP_KERNEL);
	struct log_args log;
	int r;

	if (!target) {
		ti->error = "Cannot allocate the target";
		return -ENOMEM;
	}
	target->ti = ti;
	ti->private = target;
	r = cmk_table_parse(target, argc, argv, &log);
	if (!r)
		r = workers_create(target);
	if (!r)
		r = log_create(target, &log);
	/* Last, so that cmirrord never hears of a table that is invalid. */
	if (!r)
		r = cmk_announce(target->log);
	if (r) {
		target_free(target);
		return r;
	}
	cmk_buffers_inherit(target);
	cmk_registry_add(target, disk_devt(disk_of(ti)));
	target->had_nowait = CMK_TARGET_NOWAIT && bdev_nowait(disk_of(ti)->part0);
	ti->num_flush_bios = 1;
	/* A leg that is missing now may return with a write cache. */
	ti->flush_supported = true;
	ti->num_discard_bios = 1;
	ti->num_write_zeroes_bios = 1;
	ti->per_io_data_size = sizeof(struct target_io) + target->leg_count * sizeof(struct bio);
	ti->type = &reported_type;
	return 0;
}

static void target_dtr(struct dm_target *ti)
{
	struct target *target = ti->private;

	cmk_registry_remove(target);
	cmk_withdraw(target->log);
	target_free(target);
}

/* ---- I/O ---- */

/*
 * A read ends where the sync state changes: only the part that is in sync may use another leg.
 * A flush has no regions, because it needs no dirty bit.
 */
static void regions_set(struct target_io *io)
{
	const struct target *target = io->target;
	const unsigned long *oos = target->log->oos;
	sector_t start = target_io_sector(io);
	u32 lo = 0, hi = 0, end;

	if (bio_sectors(io->bio)) {
		lo = start >> target->region_shift;
		hi = ((start + bio_sectors(io->bio) - 1) >> target->region_shift) + 1;
	}
	if (hi - lo <= 1 || bio_op(io->bio) == REQ_OP_DISCARD)
		end = hi;
	else if (bio_op(io->bio) != REQ_OP_READ)
		end = min(hi, lo + WRITE_REGIONS_MAX);
	else if (test_bit(lo, oos))
		end = find_next_zero_bit(oos, hi, lo + 1);
	else
		end = find_next_bit(oos, hi, lo + 1);
	if (end < hi)
		dm_accept_partial_bio(io->bio, ((sector_t)end << target->region_shift) - start);
	io->write.lo = lo;
	io->write.hi = end;
}

static void data_write_map(struct target_io *io)
{
	if (unlikely(bio_sectors(io->bio) > WRITE_SECT_MAX)) {
		dm_accept_partial_bio(io->bio, WRITE_SECT_MAX);
		regions_set(io);
	}
	if (cmk_buffer_copy(io)) {
		cmk_map_write(io);
		return;
	}
	regions_set(io);
	cmk_queue_add(io, &io->target->starved);
}

static int target_map(struct dm_target *ti, struct bio *bio)
{
	struct target_io *io = target_io_of(ti->private, bio);

	io->target = ti->private;
	io->bio = bio;
	io->buffer = NULL;
	io->failed_legs = 0;
	io->reached_legs = 0;
	io->unprobed_legs = 0;
	io->tries = 0;
	io->plan = PLAN_SEND;
	io->started_sect = 0;
	io->has_reported = false;
	io->was_read_ahead = bio->bi_opf & REQ_RAHEAD;
	io->writer = current->pid;
	io->is_from_server = csnap_current_is_server();
	io->fails_fast = io->is_from_server || csnap_bio_has(bio, REQ_CSNAP_FAIL_FAST);
	if (unlikely(io->fails_fast)) {
		io->start_jiffies = jiffies;
		bio->bi_opf &= ~REQ_RAHEAD;
	}
	io->bucket = io->fails_fast ? NULL : cmk_throttle_enter(&io->target->throttle, bio);
	if (unlikely(bio_op(bio) == REQ_OP_DISCARD) && !cmk_discard_accept(io)) {
		target_io_end(io, BLK_STS_OK);
		return DM_MAPIO_SUBMITTED;
	}
	regions_set(io);
	if (bio_op(bio) == REQ_OP_READ && csnap_bio_has(bio, REQ_CSNAP_STABLE))
		cmk_map_stable_read(io);
	else if (bio_op(bio) == REQ_OP_READ)
		cmk_map_read(io);
	else if (bio_has_data(bio))
		data_write_map(io);
	else if (bio_op(bio) == REQ_OP_DISCARD)
		cmk_map_discard(io);
	else
		cmk_map_write(io);
	return DM_MAPIO_SUBMITTED;
}

static int target_iterate_devices(struct dm_target *ti, iterate_devices_callout_fn fn, void *data)
{
	struct target *target = ti->private;
	int r = 0;
	u32 i;

	for (i = 0; !r && i < target->leg_count; i++)
		r = fn(ti, target->leg[i].dev, target->leg[i].offset, ti->len, data);
	return r;
}

/* ---- suspend and resume ---- */

static void suspend_set(struct target *target, enum suspend_kind kind)
{
	u32 i;

	spin_lock_irq(&target->log->lock);
	target->suspend = kind;
	target_queue_run(target, &target->stalled);
	target_queue_run(target, &target->held);
	/* The tables of the legs can change during a suspend. */
	for (i = 0; kind == SUSPEND_NONE && i < target->leg_count; i++)
		cmk_effects_forget(&target->leg[i]);
	spin_unlock_irq(&target->log->lock);
}

static void target_presuspend(struct dm_target *ti)
{
	struct target *target = ti->private;

	cmk_resync_stop(target);
	cmk_presuspend(target->log);
	suspend_set(target, dm_noflush_suspending(ti) ? SUSPEND_NOFLUSH : SUSPEND_FLUSH);
}

/* I/O continues. The log stays presuspended, so resync waits until clvmd suspends and resumes. */
static void target_presuspend_undo(struct dm_target *ti)
{
	struct target *target = ti->private;

	suspend_set(target, SUSPEND_INTERRUPTED);
	queue_work(target->wq, &target->event_work);
}

static void target_postsuspend(struct dm_target *ti)
{
	struct target *target = ti->private;

	cmk_bounces_drain(target);
	flush_work(&target->suspect_work);
	cmk_postsuspend(target->log);
}

/* If the log does not start, writes are held until another table replaces this one. */
static void target_resume(struct dm_target *ti)
{
	struct target *target = ti->private;

	cmk_stable_writes_resume(ti);
	/* Requeued bios keep REQ_NOWAIT, and io_uring cannot repeat those that fail so late. */
	if (target->had_nowait)
		cmk_nowait_restore(disk_of(ti));
	target->was_open = disk_openers(disk_of(ti));
	suspend_set(target, SUSPEND_NONE);
	if (!cmk_resume(target->log))
		cmk_resync_start(target);
}

static struct target_type registered_type = {
	.name = "cmirror",
	.version = { 1, 2, 0 },	/* 1.2: core logs have leg states */
	.features = CMK_TARGET_NOWAIT,
	.module = THIS_MODULE,
	.ctr = target_ctr,
	.dtr = target_dtr,
	.map = target_map,
	.presuspend = target_presuspend,
	.presuspend_undo = target_presuspend_undo,
	.postsuspend = target_postsuspend,
	.resume = target_resume,
	.status = cmk_target_status,
	.message = cmk_target_message,
	.iterate_devices = target_iterate_devices,
	/* Without copy_buffers, the legs read a page at different times during writeback. */
	.io_hints = cmk_stable_writes_hint,
};

int cmk_target_register(void)
{
	int r = cmk_proc_register();

	if (r)
		return r;
	reported_type = registered_type;
	reported_type.name = "mirror";
	r = cmk_buffer_limit_init() ?: dm_register_target(&registered_type);
	if (r) {
		cmk_buffer_limit_exit();
		cmk_proc_unregister();
	}
	return r;
}

void cmk_target_unregister(void)
{
	dm_unregister_target(&registered_type);
	cmk_buffer_limit_exit();
	cmk_proc_unregister();
}
