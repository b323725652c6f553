/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_wait.c - why recovery is waiting. This only feeds status: cml_claims_allowed() and the merge
 * make the decisions. A cause that is not known here is reported as a stall.
 */
#include "lib/core/cml_int.h"

static void wait_note(struct cml_wait *wait, enum cml_wait_cause cause, uint32_t nodeid)
{
	if (cause && (!wait->cause || cause < wait->cause))
		*wait = (struct cml_wait){ cause, nodeid };
}

static enum cml_wait_cause member_wait(const struct cml *log, const struct cml_mem *mem)
{
	if (mem->is_log_failed && mem->nodeid == log->coordinator)
		return CML_WAIT_LOG_FAILED;
	if (mem->is_leg_failed)
		return CML_WAIT_LEG_FAILED;
	if (!mem->is_whole)
		return CML_WAIT_JOINING;
	if (mem->is_presuspended)
		return CML_WAIT_SUSPENDING;
	return cml_needs_resume(log, mem) ? CML_WAIT_RESUME : CML_WAIT_NONE;
}

/* The resyncing node with the oldest resync range, or 0. */
static uint32_t slowest_node(const struct cml *log)
{
	const struct cml_claim *oldest = NULL;

	for (uint32_t i = 0; i < CML_CLAIMS_MAX; i++)
		if (log->claim[i].id && (!oldest || log->claim[i].since_ms < oldest->since_ms))
			oldest = &log->claim[i];
	if (!oldest)
		return 0;
	return !oldest->is_granted && oldest->ack_count ? oldest->ack_from[0] : oldest->nodeid;
}

struct cml_wait cml_recovery_wait(const struct cml *log)
{
	struct cml_wait wait = { CML_WAIT_NONE, 0 };

	if (!cml_is_whole(log) || (!log->oos_count && !cml_unproven_count(log)))
		return wait;
	if (!cmn_can_serve(log->cmn))
		wait_note(&wait, log->cmn->quorate ? CML_WAIT_MEMBERSHIP : CML_WAIT_QUORUM, 0);
	for (uint32_t slot = 0; slot < DISK_SLOTS_MAX; slot++) {
		enum cml_wait_cause cause = cml_merge_wait(log, slot);

		wait_note(&wait, cause,
			  cause == CML_WAIT_MERGE ? log->coordinator : log->slots[slot].nodeid);
	}
	for (uint32_t i = 0; i < CMN_NODES_MAX; i++)
		if (log->mem[i].is_used)
			wait_note(&wait, member_wait(log, &log->mem[i]), log->mem[i].nodeid);
	if (legs_await_return(log)) {
		wait_note(&wait, CML_WAIT_LEG_FAILED, 0);
	} else if (!legs_allow_claims(log)) {
		uint32_t blocker = legs_commit_blocker(log, true);

		if (blocker)
			wait_note(&wait, CML_WAIT_LEGS_DIFFER, blocker);
		else
			wait_note(&wait, CML_WAIT_LOG_WRITE, log->coordinator);
	}
	if (!cml_oos_is_durable(log))
		wait_note(&wait, CML_WAIT_LOG_WRITE, log->coordinator);
	if (cml_throttle(log, WIRE_THROTTLE_PAUSE))
		wait_note(&wait, CML_WAIT_PAUSED, 0);
	if (log->cmn->now_ms >= log->progress_ms + CML_STALL_MS)
		wait_note(&wait, CML_WAIT_STALLED, slowest_node(log));
	return wait;
}

void cml_progress_pump(struct cml *log)
{
	if (!log->progress_count || log->oos_count < log->progress_count)
		log->progress_ms = log->cmn->now_ms;
	log->progress_count = log->oos_count;
}

/* Time spent waiting for a known cause, or under the rate limit, does not count as a stall. */
void cml_progress_timer(struct cml *log)
{
	if (log->oos_count && (!cmn_can_serve(log->cmn) || !cml_claims_allowed(log) ||
			       !cml_throttle_allows(log)))
		log->progress_ms = log->cmn->now_ms;
}

const char *cml_wait_name(enum cml_wait_cause cause)
{
	static const char *const name[] = {
		"", "no-quorum", "membership", "machine-replaced", "log-failed", "fencing", "merge",
		"leg-failed", "legs-differ", "joining", "suspending", "log-write", "paused",
		"needs-resume", "stalled",
	};

	CM_STATIC_ASSERT(CM_ARRAY_COUNT(name) == CML_WAIT_END);
	return name[cause];
}
