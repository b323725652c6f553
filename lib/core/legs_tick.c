/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_tick.c - the generation advances between a write and the clearing of its dirty bit.
 *
 * An array snapshot that lacks the write then has an old leg record, or the bit is still set. A
 * member notes its need when a batch of clears begins to wait. It sends a TICK only if no other
 * member's has come by the time that a bit could go. The module, and a member that leaves, ask
 * after their flush, so the TICK also brings out the errors of all members (legs_barrier.c).
 */
#include "lib/core/cml_int.h"

#define HOT_BATCHES	CMIRROR_TICK_BATCHES	/* a crash must find a recent generation too */

bool legs_are_settled(const struct cml *log)
{
	return log->legs.run.is_committed || log->legs.run.tick.is_only_change;
}

void legs_tick_ask(struct cml *log)
{
	if (!legs_tick_is_owed(log))
		log->legs.ticks.asked_ms = log->cmn->now_ms;
	log->legs.ticks.asked++;
}

void legs_tick_ask_unordered(struct cml *log)
{
	legs_tick_ask(log);
	log->legs.ticks.ordered = log->legs.ticks.sent = log->legs.ticks.asked;
}

bool legs_tick_demand(struct cml *log)
{
	log->legs.ticks.is_urgent = legs_tick_is_owed(log);
	return log->legs.ticks.is_urgent;
}

bool legs_tick_is_owed(const struct cml *log)
{
	return log->legs.ticks.done < log->legs.ticks.asked;
}

/* ---- the module's requests ---- */

void legs_tick_kernel_start(struct cml *log)
{
	struct legs_ticks *ticks = &log->legs.ticks;

	ticks->kernel_asked = ticks->kernel_done = 1;
}

void legs_tick_kernel_look(struct cml *log, const struct kmod_look *look)
{
	struct legs_ticks *ticks = &log->legs.ticks;

	if (log->km.luid != look->luid || !(look->ask & CMIRROR_ASK_TICK))
		return;
	if (look->tick != ticks->kernel_asked)
		legs_tick_ask(log);
	ticks->kernel_asked = look->tick;
	if (look->ask & CMIRROR_ASK_TICK_NOW)
		(void)legs_tick_demand(log);
}

/* ---- deliveries ---- */

/* Another member may have acknowledged a TICK long before it is delivered here. */
bool legs_tick_needs_message(const struct cml *log)
{
	return log->legs.ticks.sent < log->legs.ticks.asked && cml_has_other_member(log);
}

void legs_tick_message_sent(struct cml *log, uint64_t seq)
{
	log->legs.ticks.sent = log->legs.ticks.asked;
	log->legs.ticks.sent_seq = seq;
}

void legs_tick_message_delivered(struct cml *log, uint64_t seq)
{
	if (seq >= log->legs.ticks.sent_seq)
		log->legs.ticks.ordered = log->legs.ticks.sent;
}

void legs_tick_delivered(struct cml *log)
{
	struct legs_tick *tick = &log->legs.run.tick;

	tick->is_only_change = tick->is_uncommitted = true;
	tick->serves = log->legs.ticks.ordered;
	/* All members must agree on this, and the state transfer does not carry it. */
	tick->allows_claims = true;
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++)
		tick->allows_claims &= !mem->is_used || mem->is_whole;
}

void legs_tick_committed(struct cml *log)
{
	struct legs_tick *tick = &log->legs.run.tick;
	struct legs_ticks *ticks = &log->legs.ticks;

	if (tick->is_uncommitted) {
		if (!legs_barrier_was_skipped(log))
			ticks->done = tick->serves;
		ticks->asked_ms = log->cmn->now_ms;
		log->legs.run.member.is_witness_old = true;
	}
	if (!legs_tick_is_owed(log)) {
		ticks->kernel_done = ticks->kernel_asked;
		ticks->is_urgent = false;
	}
	*tick = (struct legs_tick){ .commit_ms = log->cmn->now_ms };
}

/* ---- when to send one ---- */

static bool is_needed(const struct cml *log)
{
	return legs_tick_is_owed(log) || (cml_is_coordinator(log) && legs_copied_await_tick(log));
}

uint64_t legs_tick_due_ms(const struct cml *log)
{
	const struct leg_states *states = legs_states(log);
	uint64_t commit_ms = log->legs.run.tick.commit_ms, sticky_ms = log->cmn->cfg.sticky_ms;

	if (log->leave.flush_id)
		return UINT64_MAX;
	if (log->leave.step != CML_LEAVE_NONE)
		return is_needed(log) && log->leave.step <= CML_LEAVE_DRAIN ? 0 : UINT64_MAX;
	if (states->joining)	/* a new generation would start the join again */
		return UINT64_MAX;
	if (!is_needed(log))
		return UINT64_MAX;
	if (log->legs.ticks.is_urgent)
		return 0;
	/* It is worth waiting only for more copies. */
	if (cml_is_coordinator(log) && legs_copied_await_tick(log))
		return log->oos_count && cml_throttle_regions(log) ? commit_ms + sticky_ms / 2 : 0;
	return log->legs.ticks.asked_ms + HOT_BATCHES * sticky_ms;
}

static bool can_commit(const struct cml *log)
{
	return cml_is_whole(log) && (log->cmn->quorate || log->cmn->usable) &&
	       !log->log_failed && !cml_unproven_count(log);
}

void legs_tick_pump(struct cml *log)
{
	struct legs_run *run = &log->legs.run;

	if (!run->is_committed || log->cmn->now_ms < legs_tick_due_ms(log) ||
	    run->back.change_view == log->cmn->view_nr || run->member.errors ||
	    !cmn_can_serve(log->cmn) || !can_commit(log) || cml_transfer_open(log))
		return;
	run->back.change_view = log->cmn->view_nr;
	legs_tick_message_sent(log, legs_change_send(log, WIRE_LEG_TICK, 0));
}

bool legs_tick_holds_leave(const struct cml *log)
{
	const struct legs_member *member = &log->legs.run.member;

	return can_commit(log) && !member->refused && !legs_has_yielded(log) &&
	       (is_needed(log) || member->is_witness_old || log->legs.is_witnessing);
}
