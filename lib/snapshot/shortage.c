/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * A server whose store is full: the writes that need a new chunk wait for an extension. The store
 * overflows only while such a write waits, and only when the host has ruled out an extension or
 * the wait has reached its limit.
 */
#include "lib/snapshot/snap_int.h"

void snap_set_extend_wait(struct snap *snap, uint32_t wait_ms)
{
	snap->shortage.wait_ticks = wait_ms / SNAP_TICK_MS;
}

void snap_restart_extend_wait(struct snap *snap)
{
	snap->shortage.waited_ticks = 0;
}

void snap_overflow(struct snap *snap, uint64_t store_chunks)
{
	if (snap_is_full(snap) && store_chunks == snap_common_store_chunks(snap))
		snap_set_health(snap, SNAP_FAILED, SNAP_CAUSE_FULL);
}

/* The entry that ends the list must fit too. */
bool snap_has_room(const struct snap *snap, uint64_t store_chunk)
{
	uint64_t limit = snap_common_store_chunks(snap);

	return store_chunk < limit &&
	       snap_area_chunk(snap->config.chunk_sect, snap->allocated + 1) < limit;
}

void snap_shortage_update(struct snap *snap, bool is_full)
{
	struct snap_shortage *shortage = &snap->shortage;

	snap->group.announce_due |= is_full != shortage->is_full;
	shortage->is_full = is_full;
	/* Only a larger store begins a new wait, so that clients cannot prolong it for ever. */
	if (is_full && shortage->store_chunks < snap_common_store_chunks(snap)) {
		shortage->store_chunks = snap_common_store_chunks(snap);
		shortage->waited_ticks = 0;
	}
	if (is_full && shortage->waited_ticks >= shortage->wait_ticks)
		snap_set_health(snap, SNAP_FAILED, SNAP_CAUSE_FULL);
}

void snap_shortage_tick(struct snap *snap)
{
	snap->shortage.waited_ticks += snap_is_full(snap);
}
