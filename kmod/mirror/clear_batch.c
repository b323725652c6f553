// SPDX-License-Identifier: GPL-2.0-only
/*
 * clear_batch.c - one pass over the dirty bitmap, which clears the idle bits and starts a new
 * period for the others. cmk_clerk.c says when that is safe.
 *
 * The lock is released after each slice, so the time with interrupts off does not grow with the
 * mirror. A suspend or a leg failure in between ends the clearing.
 */
#include "mirror/cmk.h"

#define SLICE_REGIONS	(4ULL * CMK_WINDOW_REGIONS_MAX)

/* Of a word of the maps: the marks that may go. */
static unsigned long idle_word(const struct cmk_log *log, u64 i)
{
	unsigned long idle = log->marks[i];

	if (idle)
		idle &= ~(log->dirty[i] | READ_ONCE(log->recent[i]));
	if (idle && cmk_states_keep_marks(log))
		idle &= ~READ_ONCE(log->used[i]);
	return log->oos_durable ? idle : idle & ~log->oos[i];
}

/*
 * Advances to the next slice with a mark. A suspend forgets which regions had writes in flight, so
 * the marks of a log that is not live are left to cmirrord.
 */
static bool slice_next(struct cmk_log *log, u64 *lo, u64 *hi)
	__must_hold(&log->lock)
{
	for (*lo = *hi; *lo < log->region_count; *lo = *hi) {
		spin_unlock_irq(&log->lock);
		cond_resched();
		spin_lock_irq(&log->lock);
		*hi = min(*lo + SLICE_REGIONS, log->region_count);
		if (cmk_any_set(log->marks, *lo, *hi))
			return cmk_is_live(log);
	}
	return false;
}

bool cmk_batch_is_needed(struct cmk_log *log)
{
	u64 lo, hi = 0, i;

	while (slice_next(log, &lo, &hi))
		for (i = BIT_WORD(lo); i < BITS_TO_LONGS(hi); i++)
			if (idle_word(log, i))
				return true;
	return false;
}

/* An idle region no longer counts as used, but its mark stays while its @window has one that is. */
static void slice_clear(struct cmk_log *log, u64 lo, u64 hi, u64 window)
{
	u64 i, r;
	int bit;

	/* A tick is still awaited if the used marks were kept until just now. */
	for (i = BIT_WORD(lo); i < BITS_TO_LONGS(hi) && !cmk_states_await_tick(log); i++)
		log->used[i] &= ~idle_word(log, i);
	for (i = BIT_WORD(lo); i < BITS_TO_LONGS(hi); i++) {
		unsigned long idle = idle_word(log, i);

		for_each_set_bit(bit, &idle, BITS_PER_LONG) {
			r = round_down(i * BITS_PER_LONG + bit, window);
			if (!cmk_any_set(log->used, r, min(r + window, hi)))
				cmk_unmark(log, i * BITS_PER_LONG + bit);
		}
	}
}

bool cmk_batch_run(struct cmk_log *log)
{
	u64 lo, hi = 0, window = cmk_scatter_window(log);
	bool was_written = false;

	while (slice_next(log, &lo, &hi)) {
		cmk_clearing_begin(log, lo, hi);
		if (log->batch_flushed)
			slice_clear(log, lo, hi, window);
		was_written |= cmk_any_set(log->recent, lo, hi);
		/* A write in flight may end after the next flush has begun. */
		bitmap_copy(log->recent + BIT_WORD(lo), log->dirty + BIT_WORD(lo), hi - lo);
		cmk_clearing_end(log);
	}
	return was_written;
}
