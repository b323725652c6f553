// SPDX-License-Identifier: GPL-2.0-only
/*
 * leg_states.c - the leg states of log format 2 (CMIRROR_CMD_LEGS). All of it runs under log->lock.
 *
 * The module never drops a leg by itself. It reports errors, and whatever missed a leg waits until
 * cmirrord either drops that leg or has it tried again.
 */
#include "mirror/cmk.h"

void cmk_states_reset(struct cmk_log *log)
{
	log->states = (struct cmk_leg_states){ .join_gen = log->states.join_gen, .tick_asked = 1 };
	if (!cmk_has_leg_states(log))
		log->states.written = BIT(CMK_LEGS_MAX) - 1;
}

bool cmk_states_await_tick(const struct cmk_log *log)
{
	return log->states.tick_done && log->states.tick_done < log->states.tick_asked;
}

void cmk_states_tell_tick(struct cmk_log *log)
{
	cmk_ask_over(log, CMIRROR_ASK_TICK | CMIRROR_ASK_TICK_NOW);	/* the clerk looks again */
	if (cmk_states_await_tick(log))
		cmk_ask(log, CMIRROR_ASK_TICK);
}

void cmk_states_ask_tick(struct cmk_log *log)
{
	struct cmk_leg_states *states = &log->states;

	if (++states->tick_asked > states->tick_done + CMIRROR_TICK_BATCHES && states->tick_done)
		cmk_ask(log, CMIRROR_ASK_TICK | CMIRROR_ASK_TICK_NOW);
}

static void join_begin(struct cmk_log *log)
{
	/* A write that sees the new generation also sees the new leg (write_add()). */
	smp_store_release(&log->states.join_gen, log->states.join_gen + 1);
	cmk_pages_rewrite(log);
}

void cmk_states_set(struct cmk_log *log, const struct cmk_leg_states *to, u32 retry)
{
	struct cmk_leg_states *states = &log->states;
	u32 changed = states->written ? states->written ^ to->written : 0;
	bool has_new_leg = (to->joining & ~states->joining) || (to->written & changed);

	if (!cmk_is_live(log))	/* no I/O is left to find the error again */
		retry = 0;
	WRITE_ONCE(states->readable, to->readable);
	WRITE_ONCE(states->written, to->written);
	WRITE_ONCE(states->failed, states->failed & to->written & ~retry);
	states->abandoned &= to->written;
	states->joining = to->joining;
	states->joined &= to->joining;
	states->keep_marks = to->keep_marks;
	if (!to->tick_done || to->tick_done > states->tick_done)
		states->tick_done = min(to->tick_done, states->tick_asked);
	cmk_states_tell_tick(log);
	if (changed)
		cmk_pages_note_states(log);
	if (has_new_leg)
		join_begin(log);
	if (changed & log->data_legs)	/* the claims were made for other destinations */
		cmk_claims_stop(log);
	if (!states->failed && !states->joined)
		cmk_ask_over(log, CMIRROR_ASK_LEGS);
	log->frontend->legs_changed(log);
	cmk_clerk_wake(log);
}

void cmk_states_fail(struct cmk_log *log, u32 legs)
{
	struct cmk_leg_states *states = &log->states;
	u32 nr;

	legs &= states->written & ~states->failed;
	if (!legs || !cmk_has_leg_states(log))
		return;
	for (nr = 0; nr < CMK_LEGS_MAX; nr++)
		if (legs & BIT(nr))
			states->error[nr] = 0;
	WRITE_ONCE(states->failed, states->failed | legs);
	log->batch_flushed = false;
	cmk_ask(log, CMIRROR_ASK_LEGS);
	log->frontend->legs_changed(log);
}

void cmk_states_fail_with(struct cmk_log *log, u32 leg_nr, blk_status_t status)
{
	cmk_states_fail(log, BIT(leg_nr));
	if (!log->states.error[leg_nr])
		log->states.error[leg_nr] = blk_status_to_errno(status);
}

static bool has_older_copy(const struct cmk_log *log)
{
	u32 i;

	for (i = 0; i < log->copies_max; i++)
		if (log->assigned[i].claim_id && log->assigned[i].join_gen != log->states.join_gen)
			return true;
	return false;
}

void cmk_states_check_join(struct cmk_log *log)
{
	struct cmk_leg_states *states = &log->states;
	u32 waiting = states->joining & ~states->joined & ~states->failed;

	if (!waiting || !cmk_is_live(log))
		return;
	if (!cmk_pages_are_rewritten(log) || cmk_has_older_write(log) || has_older_copy(log))
		return;
	states->joined |= waiting;
	cmk_ask(log, CMIRROR_ASK_LEGS);
}

bool cmk_states_keep_marks(const struct cmk_log *log)
{
	return log->states.keep_marks || log->states.failed || log->states.abandoned;
}
