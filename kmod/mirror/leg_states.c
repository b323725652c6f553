// SPDX-License-Identifier: GPL-2.0-only
/*
 * leg_states.c - the leg states (CMIRROR_CMD_LEGS). All of it runs under log->lock.
 *
 * The module never drops a leg by itself. It reports errors, and whatever missed a leg waits until
 * cmirrord either drops that leg or has it tried again.
 */
#include "mirror/cmk.h"

void cmk_states_reset(struct cmk_log *log)
{
	log->states = (struct cmk_leg_states){ .io_gen = log->states.io_gen, .tick_asked = 1 };
	cmk_ask_over(log, CMIRROR_ASK_BARRIER);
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

static u32 io_gen_advance(struct cmk_leg_states *states)
{
	/* A write that sees the new generation also sees a new leg (write_add()). */
	smp_store_release(&states->io_gen, states->io_gen + 1);
	return states->io_gen;
}

static void join_begin(struct cmk_log *log)
{
	log->states.join_gen = io_gen_advance(&log->states);
	cmk_pages_rewrite(log);
}

static void barrier_set(struct cmk_log *log, u64 id)
{
	if (log->states.barrier == id)
		return;
	log->states.barrier = id;
	log->states.barrier_gen = io_gen_advance(&log->states);
	cmk_ask_over(log, CMIRROR_ASK_BARRIER);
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
	barrier_set(log, to->barrier);
	if (changed)
		cmk_pages_note_states(log);
	if (has_new_leg)
		join_begin(log);
	if (changed & log->data_legs)	/* the claims were made for other destinations */
		cmk_claims_stop(log);
	if (!states->failed && !states->joined)
		cmk_ask_over(log, CMIRROR_ASK_LEGS);
	cmk_target_legs_changed(log);
	cmk_clerk_wake(log);
}

void cmk_states_fail(struct cmk_log *log, u32 legs)
{
	struct cmk_leg_states *states = &log->states;
	u32 nr;

	legs &= states->written & ~states->failed;
	if (!legs)
		return;
	for (nr = 0; nr < CMK_LEGS_MAX; nr++)
		if (legs & BIT(nr))
			states->error[nr] = 0;
	WRITE_ONCE(states->failed, states->failed | legs);
	log->batch_flushed = false;
	cmk_ask(log, CMIRROR_ASK_LEGS);
	cmk_target_legs_changed(log);
}

void cmk_states_fail_with(struct cmk_log *log, u32 leg_nr, blk_status_t status)
{
	cmk_states_fail(log, BIT(leg_nr));
	if (!log->states.error[leg_nr])
		log->states.error[leg_nr] = blk_status_to_errno(status);
}

static bool has_older_data_io(struct cmk_log *log, u32 io_gen)
{
	u32 i;

	for (i = 0; i < log->copies_max; i++)
		if (log->assigned[i].claim_id && cmk_gen_before(log->assigned[i].io_gen, io_gen))
			return true;
	return cmk_has_older_write(log, io_gen);
}

static void join_check(struct cmk_log *log)
{
	struct cmk_leg_states *states = &log->states;
	u32 waiting = states->joining & ~states->joined & ~states->failed;

	if (!waiting || !cmk_is_live(log))
		return;
	if (!cmk_pages_are_rewritten(log) || has_older_data_io(log, states->join_gen))
		return;
	states->joined |= waiting;
	cmk_ask(log, CMIRROR_ASK_LEGS);
}

static bool has_older_io(struct cmk_log *log, u32 io_gen)
{
	if (log->batch_flushing && cmk_gen_before(log->states.flush_gen, io_gen))
		return true;
	return cmk_has_older_page(log, io_gen) || has_older_data_io(log, io_gen);
}

/* I/O that has met a failed leg ends only after the cluster's decision, so it is not awaited. */
static void barrier_check(struct cmk_log *log)
{
	const struct cmk_leg_states *states = &log->states;

	if (states->barrier && !(log->ask & CMIRROR_ASK_BARRIER) &&
	    (states->failed || !has_older_io(log, states->barrier_gen)))
		cmk_ask(log, CMIRROR_ASK_BARRIER);
}

void cmk_states_check_older_io(struct cmk_log *log)
{
	join_check(log);
	barrier_check(log);
}

bool cmk_states_keep_marks(const struct cmk_log *log)
{
	return log->states.keep_marks || log->states.failed || log->states.abandoned;
}
