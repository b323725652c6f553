/* SPDX-License-Identifier: GPL-2.0-only */
/* journal.c - see journal.h. */
#include "daemons/csnapd/journal.h"

#include <inttypes.h>

#define USAGE_STEP_PERCENT	5u	/* as dmeventd warns */
#define PROBLEM_MS		10000u

static void log_usage(struct journal *journal, const struct instance *instance,
		      const struct snap_status *status)
{
	uint64_t percent = status->store_chunks ? status->used_chunks * 100 / status->store_chunks
						: 0;

	if (percent >= CSNAPD_WARN_PERCENT && percent / USAGE_STEP_PERCENT > journal->usage_step)
		instance_log(instance, LG_WARN,
			     "the snapshot is %" PRIu64 "%% full, and becomes invalid when it "
			     "overflows: extend it with lvextend", percent);
	journal->usage_step = percent / USAGE_STEP_PERCENT;
}

static uint64_t log_problem(struct journal *journal, const struct instance *instance,
			    const char *problem)
{
	uint64_t now_ms = loop_now_ms(instance->loop);

	if (!problem[0]) {
		if (journal->warn_ms == LOOP_NEVER)
			instance_log(instance, LG_INFO, "I/O no longer waits for the server");
		journal->warn_ms = 0;
		return LOOP_NEVER;
	}
	if (!journal->warn_ms) {
		journal->warn_ms = now_ms + PROBLEM_MS;
	} else if (now_ms >= journal->warn_ms) {
		instance_log(instance, LG_WARN,
			     "reads of the snapshot and writes to %s/%s may wait: %s",
			     instance->store.vg, instance->store.origin, problem);
		journal->warn_ms = LOOP_NEVER;
	}
	return journal->warn_ms;
}

uint64_t journal_run(struct journal *journal, const struct instance *instance,
		     const struct snap_status *status, const char *problem)
{
	if (status->server != journal->server && status->server)
		instance_log(instance, LG_INFO, "the server is now on %s",
			     clu_node_name(instance->clu, status->server));
	else if (status->server != journal->server)
		instance_log(instance, LG_INFO, "the server on %s has left",
			     clu_node_name(instance->clu, journal->server));
	if (status->store_unreadable != journal->store_unreadable && status->health == SNAP_VALID)
		instance_log(instance, status->store_unreadable ? LG_WARN : LG_INFO,
			     "this node %s read the snapshot store",
			     status->store_unreadable ? "cannot" : "can again");
	if (status->is_full && !journal->is_full)
		instance_log(instance, LG_WARN, "the store is full, and writes to %s/%s wait for "
			     "its extension", instance->store.vg, instance->store.origin);
	if (status->health == SNAP_INVALID && journal->health != SNAP_INVALID)
		instance_log(instance, LG_ERR,
			     "the snapshot is invalid: %s. Remove it with lvremove.",
			     snap_cause_text(status->cause));
	if (status->health == SNAP_VALID)
		log_usage(journal, instance, status);
	journal->server = status->server;
	journal->is_full = status->is_full;
	journal->health = status->health;
	journal->store_unreadable = status->store_unreadable;
	return log_problem(journal, instance, problem);
}
