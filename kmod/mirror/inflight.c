// SPDX-License-Identifier: GPL-2.0-only
/*
 * inflight.c - the target's writes in flight.
 *
 * Each CPU has a list with its own lock. A hot write checks the bitmaps and joins the list under
 * that lock alone. Code that needs a region to be quiet first changes the bitmaps and then visits
 * every list, so a write is either found or has seen the change.
 */
#include <linux/part_stat.h>
#include <linux/percpu.h>

#include "mirror/cmk.h"

struct cmk_inflight {
	spinlock_t lock;	/* irqs off; nests inside cmk_log.lock */
	struct list_head writes;
	u64 hot_count;		/* not yet in cmk_log.stats */
};

int cmk_inflight_create(struct cmk_log *log)
{
	int cpu;

	log->inflight = alloc_percpu(struct cmk_inflight);
	if (!log->inflight)
		return -ENOMEM;
	for_each_possible_cpu(cpu) {
		struct cmk_inflight *inflight = per_cpu_ptr(log->inflight, cpu);

		spin_lock_init(&inflight->lock);
		INIT_LIST_HEAD(&inflight->writes);
	}
	return 0;
}

void cmk_inflight_destroy(struct cmk_log *log)
{
	free_percpu(log->inflight);
}

static bool is_hot(const struct cmk_log *log, const struct cmk_write *write)
{
	u32 r;

	/* Pairs with cmk_clearing_end(): cleared bits are visible. */
	if (smp_load_acquire(&log->is_clearing) || !cmk_is_live(log) || READ_ONCE(log->log_failed))
		return false;
	for (r = write->lo; r < write->hi; r++) {
		if (!test_bit(r, log->durable))
			return false;
		if (test_bit(r, log->frozen) || test_bit(r, log->copying))
			return false;
	}
	return READ_ONCE(log->mode) == CMIRROR_MODE_ALL ||
	       !cmk_any_set(log->oos, write->lo, write->hi);
}

static void write_add(struct cmk_log *log, struct cmk_write *write)
{
	u32 r;

	list_add(&write->list, &write->inflight->writes);
	write->io_gen = smp_load_acquire(&log->states.io_gen);	/* see join_begin() */
	for (r = write->lo; r < write->hi; r++) {
		if (!test_bit(r, log->recent))	/* keeps the cache line shared */
			set_bit(r, log->recent);
		if (!test_bit(r, log->used) && !test_and_set_bit(r, log->used))
			cmk_scatter_note(log, r);
	}
}

bool cmk_write_try_start(struct cmk_log *log, struct cmk_write *write)
{
	bool is_started;

	write->inflight = raw_cpu_ptr(log->inflight);
	spin_lock_irq(&write->inflight->lock);
	is_started = is_hot(log, write);
	if (is_started) {
		write_add(log, write);
		write->inflight->hot_count++;
	}
	spin_unlock_irq(&write->inflight->lock);
	return is_started;
}

void cmk_write_start(struct cmk_log *log, struct cmk_write *write)
{
	write->inflight = this_cpu_ptr(log->inflight);
	spin_lock(&write->inflight->lock);
	write_add(log, write);
	spin_unlock(&write->inflight->lock);
	log->stats.writes++;
}

void cmk_flush_start(struct cmk_log *log, struct cmk_write *write)
{
	unsigned long flags;

	write->inflight = raw_cpu_ptr(log->inflight);
	spin_lock_irqsave(&write->inflight->lock, flags);
	write_add(log, write);
	spin_unlock_irqrestore(&write->inflight->lock, flags);
}

bool cmk_write_end(struct cmk_log *log, struct cmk_write *write)
{
	unsigned long flags;

	spin_lock_irqsave(&write->inflight->lock, flags);
	list_del(&write->list);
	spin_unlock_irqrestore(&write->inflight->lock, flags);
	if (cmk_any_set(log->frozen, write->lo, write->hi) ||
	    write->io_gen != READ_ONCE(log->states.io_gen))
		cmk_clerk_wake(log);
	return cmk_any_set(log->copying, write->lo, write->hi);
}

void cmk_dirty_refresh(struct cmk_log *log, u64 lo, u64 hi)
{
	const struct cmk_write *write;
	int cpu;

	bitmap_clear(log->dirty, lo, hi - lo);
	for_each_possible_cpu(cpu) {
		struct cmk_inflight *inflight = per_cpu_ptr(log->inflight, cpu);

		spin_lock(&inflight->lock);
		list_for_each_entry(write, &inflight->writes, list)
			if (write->lo < hi && lo < write->hi)
				bitmap_set(log->dirty, write->lo, write->hi - write->lo);
		spin_unlock(&inflight->lock);
	}
}

bool cmk_has_older_write(struct cmk_log *log, u32 io_gen)
{
	const struct cmk_write *write;
	bool is_found = false;
	int cpu;

	for_each_possible_cpu(cpu) {
		struct cmk_inflight *inflight = per_cpu_ptr(log->inflight, cpu);

		spin_lock(&inflight->lock);
		list_for_each_entry(write, &inflight->writes, list)
			is_found |= cmk_gen_before(write->io_gen, io_gen);
		spin_unlock(&inflight->lock);
	}
	return is_found;
}

void cmk_clearing_begin(struct cmk_log *log, u64 lo, u64 hi)
{
	WRITE_ONCE(log->is_clearing, true);
	cmk_dirty_refresh(log, lo, hi);
}

void cmk_clearing_end(struct cmk_log *log)
{
	smp_store_release(&log->is_clearing, false);	/* pairs with is_hot() */
}

void cmk_stats_refresh(struct cmk_log *log)
{
	struct block_device *bdev = dm_disk(dm_table_get_md(log->ti->table))->part0;
	u64 count = 0;
	int cpu;

	for_each_possible_cpu(cpu) {
		struct cmk_inflight *inflight = per_cpu_ptr(log->inflight, cpu);

		spin_lock(&inflight->lock);
		count += inflight->hot_count;
		inflight->hot_count = 0;
		spin_unlock(&inflight->lock);
	}
	log->stats.write_ms = part_stat_read(bdev, ios[STAT_WRITE]) ?
		1 + div_u64(part_stat_read(bdev, nsecs[STAT_WRITE]), NSEC_PER_MSEC) : 0;
	log->stats.writes += count;
	log->stats.marks += count;
	log->stats.marks_hot += count;
}
