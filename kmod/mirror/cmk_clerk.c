// SPDX-License-Identifier: GPL-2.0-only
/*
 * cmk_clerk.c - the log's background work, one run at a time per instance: pages that
 * clears have changed, flushes of the legs, lazy clears, ends of freezes, news for the daemon. It
 * submits no I/O itself: that blocks when a device does, and the daemon would hear nothing, neither
 * the end of a freeze that another node waits for, nor of the suspend that is to repair the mirror.
 *
 * Lazy clears, from a snapshot. t0: the flush of the legs begins. t1: it has ended. A mark may go
 * only if nothing was written there since before t0. `recent` has every region marked or written
 * since the end of the last batch, so what is neither dirty nor recent at t1 was idle at t0 and
 * ever since. A mark of a region out of sync stays until the bit that says so is durable.
 *
 * A disk that could not write what its cache held says so once, so a failed flush fails the leg.
 * The disk may have reported its loss to another node, so after a good flush the marks wait for a
 * tick, which every node acknowledges only when it has reported its errors
 * (doc/internals/write-caches.md).
 */
#include "mirror/cmk.h"

#define CLEAR_DELAY_MS 1000u	/* for the tick of another node, and errors of other mirrors */

void cmk_clerk_wake(struct cmk_log *log)
{
	if (!READ_ONCE(log->is_closing))
		mod_delayed_work(cmk_wq, &log->clerk, 0);
}

void cmk_news_again(struct cmk_log *log)
{
	spin_lock_irq(&log->lock);
	log->told = 0;
	spin_unlock_irq(&log->lock);
	if (!READ_ONCE(log->is_closing))
		mod_delayed_work(cmk_wq, &log->clerk, msecs_to_jiffies(CMK_NEWS_RETRY_MS));
}

void cmk_ask(struct cmk_log *log, u32 ask)
{
	log->ask |= ask;
	log->told &= ~ask;
	cmk_clerk_wake(log);
}

void cmk_ask_over(struct cmk_log *log, u32 ask)
{
	log->ask &= ~ask;
	log->told &= ~ask;
}

/* ---- lazy clears ---- */

static void batch_next(struct cmk_log *log)
{
	log->batch_due = jiffies + msecs_to_jiffies(log->sticky_ms);
	if (cmk_batch_run(log))
		cmk_states_ask_tick(log);
	cmk_scatter_restart(log);
}

/* Returns whether the legs are to be flushed for one. */
static bool batch_begin(struct cmk_log *log)
{
	bool is_wanted;

	if (log->batch_flushing || !cmk_is_live(log) || log->log_failed || !log->mark_count ||
	    log->batch_flushed || log->ask & CMIRROR_ASK_TICK_NOW ||
	    time_before(jiffies, log->batch_due))
		return false;
	if (cmk_scatter_postpones_batch(log)) {
		log->batch_due = jiffies + msecs_to_jiffies(log->sticky_ms);
		cmk_states_ask_tick(log);
		return false;
	}
	is_wanted = cmk_batch_is_needed(log);
	if (!is_wanted)
		batch_next(log);
	return is_wanted;
}

static void batch_end(struct cmk_log *log, int error)
{
	log->batch_flushing = false;
	log->batch_flushed = !error;
	batch_next(log);
	log->batch_flushed = false;
	log->stats.clear_batches++;
}

static void batch_delay(struct cmk_log *log)
{
	log->batch_flushing = false;
	log->batch_flushed = true;
	log->batch_due = jiffies + msecs_to_jiffies(min(log->sticky_ms, CLEAR_DELAY_MS));
	cmk_states_ask_tick(log);
	cmk_states_tell_tick(log);
}

static void batch_continue(struct cmk_log *log)
{
	if (!cmk_states_await_tick(log) || cmk_states_keep_marks(log))
		batch_end(log, 0);
	else if (!(log->ask & CMIRROR_ASK_TICK_NOW))
		cmk_ask(log, CMIRROR_ASK_TICK | CMIRROR_ASK_TICK_NOW);
}

/* ---- flushes of the legs ---- */

static void flush_end(struct cmk_log *log, int error)
{
	if (log->batch_flushing && !error)
		batch_delay(log);
	else if (log->batch_flushing)
		batch_end(log, error);
}

/* Returns whether the next batch wants a flush. */
static bool flush_next(struct cmk_log *log, bool has_legs, int error)
{
	bool is_wanted;

	spin_lock_irq(&log->lock);
	flush_end(log, error);
	if (log->batch_flushed && time_after_eq(jiffies, log->batch_due))
		batch_continue(log);
	log->batch_flushing = has_legs && batch_begin(log);
	log->states.flush_gen = log->states.io_gen;
	is_wanted = log->batch_flushing;
	spin_unlock_irq(&log->lock);
	return is_wanted;
}

static void flushes(struct cmk_log *log)
{
	struct cmk_legs *legs = cmk_legs_get(log);
	int error = -ENXIO;

	if (legs && !cmk_legs_flushed(legs, &error))
		goto out;	/* it runs */
	if (flush_next(log, legs, error) && !cmk_legs_flush(legs)) {
		spin_lock_irq(&log->lock);	/* they were left meanwhile */
		flush_end(log, -ENXIO);
		spin_unlock_irq(&log->lock);
	}
out:
	cmk_legs_put(legs);
}

/* ---- news ---- */

/* Returns whether it has to be tried again. */
static bool news(struct cmk_log *log)
{
	u32 ask;
	int r;

	spin_lock_irq(&log->lock);
	cmk_states_check_older_io(log);
	ask = log->ask & ~log->told;
	log->told |= ask;
	spin_unlock_irq(&log->lock);
	if (!ask)
		return false;
	r = cmk_tell_news(log, ask);
	spin_lock_irq(&log->lock);
	if (r)
		log->told &= ~ask;
	else
		log->stats.news++;
	spin_unlock_irq(&log->lock);
	return r && r != -ENOTCONN;	/* a new daemon GETs everything */
}

/* ---- one run ---- */

static void soonest(unsigned long *next, unsigned long when)
{
	if (time_before(when, *next))
		*next = when;
}

/* When it shall run again by itself. */
static unsigned long next_run(struct cmk_log *log, bool news_again)
{
	unsigned long next = jiffies + 3600 * HZ, when;

	if (news_again)
		soonest(&next, jiffies + msecs_to_jiffies(CMK_NEWS_RETRY_MS));
	spin_lock_irq(&log->lock);
	if (cmk_freezes_look(log, &when))
		soonest(&next, when);
	if (cmk_pages_retry(log, &when))
		soonest(&next, when);
	/* A flush that runs wakes the clerk when it ends; without a log no mark can go. */
	if (cmk_is_live(log) && log->mark_count && !log->log_failed && !log->batch_flushing &&
	    !(log->ask & CMIRROR_ASK_TICK_NOW))
		soonest(&next, log->batch_due);
	spin_unlock_irq(&log->lock);
	return next;
}

void cmk_clerk(struct work_struct *work)
{
	struct cmk_log *log = container_of(to_delayed_work(work), struct cmk_log, clerk);
	unsigned long next;
	bool news_again;

	if (READ_ONCE(log->is_closing))
		return;
	flushes(log);
	cmk_pages_write_later(log);
	news_again = news(log);
	next = next_run(log, news_again);
	if (!READ_ONCE(log->is_closing))
		queue_delayed_work(cmk_wq, &log->clerk,
				   time_after(next, jiffies) ? next - jiffies : 1);
}
