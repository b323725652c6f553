// SPDX-License-Identifier: GPL-2.0-only
/*
 * mark_ahead.c - setting dirty bits before they are needed.
 *
 * A log write costs the same for one bit as for many. A write that needs a new bit near existing
 * ones therefore marks its whole aligned window. An isolated write marks only its own regions, and
 * bits that no write uses are cleared like any idle bit. Both limit the resync after a crash.
 *
 * Scattered writes rarely return to a region before its bit is cleared. While they last, every
 * write marks its window, a window is cleared only as a whole, and batches of clears are rarer.
 */
#include <linux/log2.h>
#include <linux/moduleparam.h>

#include "mirror/cmk.h"

#define WINDOWS_MIN		16	/* a few writes must not dirty all of a small mirror */
#define SCATTERED_MIN		8	/* jumps to a region that has had no recent write */
#define POSTPONED_MAX		3	/* batches in a row, which bounds the age of a mark */

static unsigned int mark_ahead_mib = 64;
module_param(mark_ahead_mib, uint, 0644);
MODULE_PARM_DESC(mark_ahead_mib, "Largest area marked dirty ahead of writes, in MiB (0: none)");

static u64 window_regions(const struct cmk_log *log)
{
	u64 sectors = (u64)READ_ONCE(mark_ahead_mib) << (20 - SECTOR_SHIFT);
	u64 regions = sectors >> ilog2(log->region_sect);

	regions = min(regions, log->region_count / WINDOWS_MIN);
	regions = clamp_t(u64, regions, 1, CMK_WINDOW_REGIONS_MAX);
	return rounddown_pow_of_two(regions);
}

void cmk_scatter_note(struct cmk_log *log, u32 region)
{
	if (xchg(&log->scatter.next_region, region + 1) != region)
		atomic_inc(&log->scatter.jumps);
}

static bool is_scattered(const struct cmk_log *log)
{
	return atomic_read(&log->scatter.jumps) >= SCATTERED_MIN;
}

u64 cmk_scatter_window(const struct cmk_log *log)
{
	return is_scattered(log) ? window_regions(log) : 1;
}

bool cmk_scatter_postpones_batch(struct cmk_log *log)
{
	struct cmk_scatter *scatter = &log->scatter;
	u32 jumps = atomic_read(&scatter->jumps);
	bool goes_on = jumps - scatter->jumps_seen >= SCATTERED_MIN && window_regions(log) > 1 &&
		       scatter->postponed < POSTPONED_MAX;

	scatter->jumps_seen = jumps;
	scatter->postponed += goes_on;
	return goes_on;
}

void cmk_scatter_restart(struct cmk_log *log)
{
	log->scatter.was_scattered = is_scattered(log);
	log->scatter.postponed = 0;
	log->scatter.jumps_seen = 0;
	atomic_set(&log->scatter.jumps, 0);
}

/* While a leg is away, a node failure would add unused marks to the regions that it has missed. */
static bool has_neighbor(const struct cmk_log *log, u64 start, u64 end, u64 window)
{
	return !cmk_states_keep_marks(log) &&
	       cmk_any_set(log->marks, start ? start - window : 0,
			   min(end + window, log->region_count));
}

void cmk_mark_range(struct cmk_log *log, u64 lo, u64 hi)
{
	u64 window = window_regions(log), r;
	u64 start = round_down(lo, window), end = round_up(hi, window);

	if (cmk_all_set(log->marks, lo, hi))
		return;
	if (is_scattered(log) || log->scatter.was_scattered ||
	    has_neighbor(log, start, end, window)) {
		lo = start;
		hi = min(end, log->region_count);
	}
	for (r = lo; r < hi; r++)
		if (!test_bit(r, log->marks))
			cmk_mark(log, r);
}
