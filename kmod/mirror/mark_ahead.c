// SPDX-License-Identifier: GPL-2.0-only
/*
 * mark_ahead.c - setting dirty bits before they are needed.
 *
 * A log write costs the same for one bit as for many. A write that needs a new bit near existing
 * ones therefore marks its whole aligned window. An isolated write marks only its own regions, and
 * bits that no write uses are cleared like any idle bit. Both limit the resync after a crash.
 */
#include <linux/log2.h>
#include <linux/moduleparam.h>

#include "mirror/cmk.h"

#define WINDOWS_MIN		16	/* a few writes must not dirty all of a small mirror */
#define WINDOW_REGIONS_MAX	1024	/* bounds the time under the lock */

static unsigned int mark_ahead_mib = 64;
module_param(mark_ahead_mib, uint, 0644);
MODULE_PARM_DESC(mark_ahead_mib, "Largest area marked dirty ahead of writes, in MiB (0: none)");

static u64 window_regions(const struct cmk_log *log)
{
	u64 sectors = (u64)READ_ONCE(mark_ahead_mib) << (20 - SECTOR_SHIFT);
	u64 regions = sectors >> ilog2(log->region_sect);

	/*
	 * With log format 1, unused bits widen what is unreadable while the first leg is down.
	 * While a leg is away, a node failure would add them to the regions that it has missed.
	 */
	if (!cmk_has_leg_states(log) || cmk_states_keep_marks(log))
		return 1;
	regions = min(regions, log->region_count / WINDOWS_MIN);
	regions = clamp_t(u64, regions, 1, WINDOW_REGIONS_MAX);
	return rounddown_pow_of_two(regions);
}

void cmk_mark_range(struct cmk_log *log, u64 lo, u64 hi)
{
	u64 window = window_regions(log), r;
	u64 start = round_down(lo, window), end = round_up(hi, window);

	if (cmk_all_set(log->marks, lo, hi))
		return;
	if (cmk_any_set(log->marks, start ? start - window : 0,
			min(end + window, log->region_count))) {
		lo = start;
		hi = min(end, log->region_count);
	}
	for (r = lo; r < hi; r++)
		if (!test_bit(r, log->marks))
			cmk_mark(log, r);
}
