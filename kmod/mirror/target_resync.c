// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_resync.c - copying claimed regions from the source leg, several at a time.
 *
 * The claim keeps other nodes away. This node's new writes wait for log->copying, and the copy
 * waits for those that were already in flight.
 */
#include <linux/moduleparam.h>
#include <linux/sizes.h>

#include "mirror/sparse_devices.h"
#include "mirror/target.h"

#define INFLIGHT_SECT (SZ_8M >> SECTOR_SHIFT)

static unsigned int max_copies = CMK_COPIES_MAX;
module_param(max_copies, uint, 0644);
MODULE_PARM_DESC(max_copies, "Regions that a new table resynchronizes at a time (1 to 16)");

u32 cmk_resync_copies_max(u32 region_sect)
{
	u32 wanted = max_t(u32, INFLIGHT_SECT / region_sect, 2);

	wanted = min_t(u32, wanted, READ_ONCE(max_copies));
	return clamp_t(u32, wanted, 1, CMK_COPIES_MAX);
}

/* Under log->lock, after cmk_work_done() or cmk_work_stop(). */
static void copy_free(struct target_copy *copy)
{
	struct target *target = copy->target;

	copy->state = COPY_FREE;
	if (!bio_list_empty(&target->held.bios))
		target_queue_run(target, &target->held);
	queue_work(target->wq, &target->copy_work);
	wake_up(&target->log->wait);
}

static void copy_end(struct copier_job *job)
{
	struct target_copy *copy = container_of(job, struct target_copy, job);
	struct target *target = copy->target;
	struct cmk_log *log = target->log;
	unsigned long nr;

	spin_lock_irq(&log->lock);
	for_each_set_bit(nr, &job->failed, TARGET_LEGS_MAX)
		target->leg[nr].write_errors++;
	/* The source is tested first, so that a loss of all paths is reported as one. */
	if (job->read_failed) {
		target->leg[job->source].read_errors++;
		copy->state = COPY_READ_FAILED;
		queue_work(target->wq, &target->copy_work);
	} else {
		bool is_valid = !copy->is_outdated && cmk_readable(log) & BIT(job->source);

		for_each_set_bit(nr, &job->failed, TARGET_LEGS_MAX)
			cmk_states_fail_with(log, nr, job->status[nr]);
		cmk_work_done(log, copy->region, is_valid && !job->failed);
		copy_free(copy);
	}
	spin_unlock_irq(&log->lock);
}

static void copy_submit(struct target_copy *copy)
{
	struct target *target = copy->target;
	sector_t start = copy->region << target->region_shift;

	copy->job.start = start;
	copy->job.end = start + min_t(sector_t, target->log->region_sect, target->ti->len - start);
	copy->job.done = copy_end;
	cmk_copier_submit(&target->copier, &copy->job);
}

u32 cmk_resync_unreadable_legs(struct target *target)
{
	const struct cmk_log *log = target->log;

	if (!target->unreadable_legs || target->unreadable_legs != cmk_readable(log) ||
	    !test_bit(target->unreadable_sector >> target->region_shift, log->oos))
		target->unreadable_legs = 0;
	return target->unreadable_legs;
}

/* Under log->lock. One region is reported at a time, so that the report does not keep changing. */
static void unreadable_report(const struct target_copy *copy)
{
	struct target *target = copy->target;

	if (cmk_resync_unreadable_legs(target) &&
	    (target->unreadable_sector >> target->region_shift != copy->region ||
	     target->unreadable_sector == copy->bad_sector))
		return;
	target->unreadable_legs = copy->bad_sources;
	target->unreadable_sector = copy->bad_sector;
	queue_work(target->wq, &target->event_work);
}

/* The next attempt reads another leg and writes to this one, which repairs a bad sector. */
static void source_probe(struct target_copy *copy)
{
	struct target *target = copy->target;
	bool is_bad_range = cmk_probe_read_error(target, copy->job.source,
						 copy->region << target->region_shift);

	if (is_bad_range)
		DMERR_LIMIT("%s: resync cannot read region %llu on leg %u",
			    dm_table_device_name(target->ti->table), copy->region,
			    copy->job.source);
	spin_lock_irq(&target->log->lock);
	if (is_bad_range && copy->job.salvage)
		unreadable_report(copy);
	copy->bad_sources |= BIT(copy->job.source);
	copy->state = COPY_DRAINING;
	spin_unlock_irq(&target->log->lock);
}

static bool can_copy(const struct target *target)
{
	const struct cmk_log *log = target->log;

	return cmk_daemon() && !(log->states.failed & log->data_legs) &&
	       hweight32(cmk_written(log) & log->data_legs) > 1;
}

static u32 sparse_legs(const struct target *target)
{
	u32 i, legs = 0;

	for (i = 0; i < target->leg_count; i++)
		if (cmk_is_sparse_device(target->leg[i].dev->bdev))
			legs |= BIT(i);
	return legs;
}

/* A copy never writes to its source: its readable blocks must win, and clvmd rewrites the rest. */
static bool copy_salvage(struct copier_job *job, sector_t start, u32 count, struct page **pages)
{
	struct target_copy *copy = container_of(job, struct target_copy, job);
	struct target *target = copy->target;
	struct salvage salvage = { target, copy->bad_sources, job->source, start, true };

	while (salvage.sector < start + count) {
		u32 bytes = min_t(u32, to_bytes(start + count - salvage.sector), PAGE_SIZE);
		struct bio_vec vec = { .bv_page = *pages++, .bv_len = bytes };

		if (!cmk_salvage(&salvage, &vec, (struct bvec_iter){ .bi_size = bytes })) {
			copy->bad_sector = salvage.sector;
			return false;
		}
	}
	spin_lock_irq(&target->log->lock);
	cmk_legs_add_bad_range(target, BIT(job->source), (struct sector_range){ start, count });
	spin_unlock_irq(&target->log->lock);
	return true;
}

/* Returns false if no leg can be the source. */
static bool legs_choose(struct target_copy *copy)
{
	struct cmk_log *log = copy->target->log;
	u32 skipped = cmk_work_skipped_legs(log, copy->region) & ~copy->bad_sources;
	u32 sources = cmk_readable(log);
	struct copier_job *job = &copy->job;

	if (!sources || (job->salvage && job->read_failed))
		return false;
	/* When every source has failed, a last attempt combines them. */
	job->salvage = sources & ~copy->bad_sources ? NULL : copy_salvage;
	job->read_failed = false;
	if (!job->salvage)
		sources &= ~copy->bad_sources;
	job->source = __ffs(sources);
	job->destinations = cmk_written(log) & target_all_legs(copy->target) & ~BIT(job->source);
	if (job->destinations & ~(unsigned long)skipped)
		job->destinations &= ~(unsigned long)skipped;
	job->similar = sources;
	/* Only a current leg is sure to have stored the zeroes that an application wrote. */
	job->forced = copy->bad_sources | ~(sources | sparse_legs(copy->target));
	return true;
}

/* Under log->lock. Returns whether the caller is to submit the copy. */
static bool copy_advance(struct target_copy *copy)
{
	struct target *target = copy->target;
	struct cmk_log *log = target->log;

	if (copy->state == COPY_FREE && target->may_copy && cmk_work_next(log, &copy->region)) {
		copy->state = COPY_DRAINING;
		copy->is_outdated = false;
		copy->bad_sources = 0;
		copy->job.salvage = NULL;
	}
	if (copy->state != COPY_DRAINING)
		return false;
	if (!target->may_copy || !can_copy(target) || copy->is_outdated) {
		cmk_work_stop(log, copy->region);
		copy_free(copy);
		return false;
	}
	if (!legs_choose(copy)) {
		cmk_work_done(log, copy->region, false);
		copy_free(copy);
		return false;
	}
	cmk_dirty_refresh(log, copy->region, copy->region + 1);
	if (test_bit(copy->region, log->dirty))
		return false;
	copy->state = COPY_RUNNING;
	return true;
}

static void copy_work(struct work_struct *work)
{
	struct target *target = container_of(work, struct target, copy_work);
	struct target_copy *copy;
	bool is_ready;

	for (copy = target->copy; copy < target->copy + target->log->copies_max; copy++) {
		if (READ_ONCE(copy->state) == COPY_READ_FAILED)
			source_probe(copy);
		spin_lock_irq(&target->log->lock);
		is_ready = copy_advance(copy);
		spin_unlock_irq(&target->log->lock);
		if (is_ready)
			copy_submit(copy);
	}
}

int cmk_resync_init(struct target *target)
{
	u32 i;

	INIT_WORK(&target->copy_work, copy_work);
	for (i = 0; i < CMK_COPIES_MAX; i++)
		target->copy[i].target = target;
	for (i = 0; i < target->leg_count; i++) {
		target->copier.leg[i].bdev = target->leg[i].dev->bdev;
		target->copier.leg[i].offset = target->leg[i].offset;
	}
	return cmk_copier_init(&target->copier);
}

void cmk_resync_start(struct target *target)
{
	cmk_copier_set_urgent(&target->copier, false);
	spin_lock_irq(&target->log->lock);
	target->may_copy = true;
	spin_unlock_irq(&target->log->lock);
	queue_work(target->wq, &target->copy_work);
}

static bool is_idle(const struct target *target)
{
	u32 i;

	for (i = 0; i < CMK_COPIES_MAX; i++)
		if (target->copy[i].state != COPY_FREE)
			return false;
	return true;
}

void cmk_resync_stop(struct target *target)
{
	struct cmk_log *log = target->log;

	spin_lock_irq(&log->lock);
	target->may_copy = false;
	cmk_copier_set_urgent(&target->copier, true);
	queue_work(target->wq, &target->copy_work);
	wait_event_lock_irq(log->wait, is_idle(target), log->lock);
	spin_unlock_irq(&log->lock);
}
