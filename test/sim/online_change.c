/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * online_change.c - a change of an active mirror with a core log (doc/internals/changing.md). The
 * leader holds the VG lock while all nodes suspend, so the log stops and no leg can be dropped.
 * The legs stay the same.
 */
#include "test/sim/degraded.h"

#include "lib/core/cml_int.h"

#define SUSPEND_MAX_US (15 * US_S)	/* then the change is undone */

bool change_is_on(const struct sim *s)
{
	return vg_is_locked(s) && s->degraded->vg_lock.is_for_change;
}

/* clvmd learns this from the sync count before, and from each node's report of its suspend. */
bool change_kept_sync(const struct sim *s)
{
	for (const struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++)
		if (nd->log && nd->log->left_core_synced)
			return true;
	return false;
}

static bool all_suspend(struct sim *s)
{
	bool is_done = true;

	for (struct sim_node *nd = s->node; nd < s->node + s->node_count; nd++) {
		(void)sim_ctl_change(nd);
		is_done &= nd->live < 0 || !nd->mirror[nd->live].is_resumed;
	}
	return is_done;
}

static void leader(struct sim_th *th, void *arg)
{
	struct sim_node *nd = arg;
	struct sim *s = nd->s;
	uint64_t until_us;

	vg_lock(th);
	sim_trace(s, nd, "leads an ONLINE CHANGE");
	sim_mark(s, MARK_online_changes);
	s->degraded->vg_lock.is_for_change = true;
	until_us = s->now_us + SUSPEND_MAX_US;
	sim_th_sleep(th, sim_between(s, 1, 1000) * US_MS);
	while (!all_suspend(s) && s->now_us < until_us)
		sim_th_sleep(th, sim_between(s, 1, 100) * US_MS);
	sim_th_sleep(th, sim_between(s, 1, 1000) * US_MS);
	sim_trace(s, nd, "the online change ends");
	vg_unlock(s);
	nd->has_vg_worker = false;
}

bool change_begin(struct sim_node *nd)
{
	if (nd->live < 0 || nd->has_vg_worker)
		return false;
	nd->has_vg_worker = true;
	sim_th_start(nd, leader, nd);
	return true;
}
