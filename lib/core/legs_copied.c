/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_copied.c - the regions that a resync has copied since the generation last advanced.
 *
 * An array snapshot of this generation may lack these copies. The regions are in sync at once, so
 * the resync does not wait. But they stay out of sync on disk, and count as missed by a leg that
 * fails. A member that joins later learns of them from the disk if it becomes the coordinator.
 */
#include "lib/core/cml_int.h"

void legs_copied_add(struct cml *log, uint64_t region_nr)
{
	struct legs_copied *copied = &log->legs.copied;

	copied->count += !bits_test_and_set(&copied->regions, region_nr);
	if (!copied->new_hi || region_nr < copied->new_lo)
		copied->new_lo = region_nr;
	if (region_nr >= copied->new_hi)
		copied->new_hi = region_nr + 1;
}

bool legs_copied_await_tick(const struct cml *log)
{
	return log->legs.copied.count && !legs_keep_marks(log);
}

static void range_forget(struct cml *log, uint64_t lo, uint64_t hi)
{
	struct legs_copied *copied = &log->legs.copied;

	for (uint64_t r = bits_next_set(&copied->regions, lo); r < hi;
	     r = bits_next_set(&copied->regions, r + 1)) {
		bits_clear(&copied->regions, r);
		copied->count--;
		cml_pages_want(&log->oos_pages, cml_page_of(r));
	}
}

void legs_copied_committed(struct cml *log)
{
	if (!legs_copied_await_tick(log))
		return;
	range_forget(log, 0, log->legs.copied.new_lo);
	range_forget(log, log->legs.copied.new_hi, log->region_count);
}

void legs_copied_reset(struct cml *log)
{
	if (log->legs.copied.count)
		range_forget(log, 0, log->region_count);
}

void legs_copied_undo(struct cml *log)
{
	if (!log->legs.copied.count)
		return;
	bits_or(&log->oos, &log->legs.copied.regions);
	cml_oos_recount(log);
}
