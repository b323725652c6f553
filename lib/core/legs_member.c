/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_member.c - a member applies each generation, and acknowledges it. */
#include "lib/core/cml_int.h"

#include <errno.h>

#define RETRY_MS 1000u

void legs_report_delivered(struct cml *log, uint32_t legs)
{
	struct legs_member *member = &log->legs.run.member;

	member->report_view = 0;
	member->refused = legs & legs_states(log)->live;
	member->retry_ms = log->cmn->now_ms + RETRY_MS;
}

/* Returns the legs to try again. Writes may have reached only some of them in the meantime. */
static uint32_t retry_take(struct cml *log)
{
	struct legs_member *member = &log->legs.run.member;
	uint32_t legs = member->refused & legs_states(log)->live;

	if (!member->refused || log->cmn->now_ms < member->retry_ms)
		return 0;
	member->refused = 0;
	member->errors &= ~legs;
	if (legs & log->legs.set.images)
		log->legs.run.missed.doubts++;
	return legs;
}

static void kernel_update(struct cml *log, uint32_t retry)
{
	const struct leg_states *states = legs_states(log);
	struct legs_member *member = &log->legs.run.member;
	struct kmod_push push = { .type = KMOD_PUSH_LEGS };
	const struct kmod_legs *old = &member->pushed;

	push.legs = (struct kmod_legs){ .written = legs_written(states), .current = states->current,
					.joining = states->joining, .retry = retry,
					.keep_marks = legs_keep_marks(log),
					.tick = log->legs.ticks.kernel_done,
					.barrier = legs_barrier_for_kernel(log) };
	if (!retry && old->written == push.legs.written && old->current == push.legs.current &&
	    old->joining == push.legs.joining && old->keep_marks == push.legs.keep_marks &&
	    old->tick == push.legs.tick && old->barrier == push.legs.barrier)
		return;
	member->kernel_joined &= old->joining & states->joining;
	member->pushed = push.legs;
	cml_km_push(log, &push);
}

void legs_kernel_start(struct cml *log)
{
	struct legs_run *run = &log->legs.run;

	run->member.pushed = (struct kmod_legs){ 0 };
	run->member.has_looked = false;
	run->member.kernel_barrier = 0;
	run->missed.rewrite_gen = 0;
	legs_tick_kernel_start(log);
	kernel_update(log, 0);
}

void legs_kernel_look(struct cml *log, const struct kmod_look *look)
{
	struct legs_member *member = &log->legs.run.member;

	legs_tick_kernel_look(log, look);
	log->legs.barrier.kernel_has = look->has_barriers;
	if (log->km.luid == look->luid || (look->ask & CMIRROR_ASK_STOP))
		for_each_leg(nr, look->failed_legs)
			legs_error(log, leg_bit(nr), look->leg_error[nr]);
	/* The join forgets these errors, and a core log has no slot whose bits stand for them. */
	if ((look->ask & CMIRROR_ASK_STOP) && look->failed_legs && !cml_is_whole(log))
		log->unswept_failed = true;
	if (log->km.luid != look->luid)
		return;
	member->has_looked = true;
	member->kernel_barrier = look->barrier;
	member->kernel_joined = look->joined_legs & member->pushed.joining;
}

/* Also with a single log: a repair needs the states when that log is lost. */
bool legs_witness(struct cml *log)
{
	struct cml_legs *legs = &log->legs;
	struct cmn_effect fx = { .type = CMN_FX_WITNESS, .log = log, .record = &legs->witness };
	bool is_same = legs->run.member.has_witnessed &&
		       legs->witness.states.live == legs->run.states.live &&
		       legs->witness.states.current == legs->run.states.current;

	if (legs->is_witnessing)
		return false;
	if (is_same && !legs->run.member.is_witness_old)
		return legs_delegate(log);
	legs->witness = legs_record(log);
	legs->delegation.is_done &= is_same;
	if (!is_same)
		proxy_share(log, &legs->witness);
	legs->run.member.is_witness_old = false;
	legs->run.member.has_witnessed = legs->is_witnessing = true;
	log->cmn->emit(log->cmn->host, &fx);
	return false;
}

/* A node whose state directory is volatile knows after a reboot that it cannot vouch. */
void legs_witness_done(struct cml *log, int result)
{
	log->legs.is_witnessing = false;
	log->legs.delegation.is_needed = result && result != -EMEDIUMTYPE;
}

/* A kernel that ran before this cmirrord did may still copy for a range that is forgotten. */
static bool may_copy_unknown(const struct cml *log)
{
	if (!log->legs.run.has_unknown_copies)
		return false;
	if (log->km.luid)
		return !log->legs.run.member.has_looked || log->km.copies_lost;
	for (uint32_t i = 0; i < CML_LUIDS_MAX; i++)
		if (log->inst[i].is_used && log->persist->inst[i].assigned)
			return true;
	return false;
}

/*
 * A member answers for its own late writes. One that has abandoned some and left has a hold, which
 * clvmd must have looked for since then (doc/internals/deadline.md).
 */
uint32_t legs_returnable(const struct cml *log)
{
	const struct legs_member *member = &log->legs.run.member;

	if (!member->reachable ||
	    (member->drained_epoch && member->drained_epoch != log->legs.drain_epoch))
		return 0;
	return member->reachable & ~legs_written(legs_states(log)) & ~cml_io_late_copies(log);
}

static bool is_news(const struct cml *log, const struct wire_leg_ack *ack)
{
	const struct legs_run *run = &log->legs.run;
	const struct wire_leg_ack *old = &run->member.acked;

	/* While all is well, nobody waits for it. */
	if (run->is_committed && !run->states.joining &&
	    run->states.live == leg_set_all(&log->legs.set))
		return false;
	return run->member.acked_view != log->cmn->view_nr || old->gen != ack->gen ||
	       old->reachable != ack->reachable || old->is_joined != ack->is_joined;
}

static void acknowledge(struct cml *log)
{
	struct wire_msg msg = { .type = WIRE_LEG_ACK };
	struct legs_run *run = &log->legs.run;
	struct wire_leg_ack *ack = &msg.u.leg_ack;

	ack->gen = run->states.gen;
	ack->reachable = (uint16_t)legs_returnable(log);
	ack->is_joined = run->missed.joined_gen == ack->gen;
	if (!(is_news(log, ack) || legs_tick_needs_message(log)) || !legs_barrier_is_passed(log))
		return;
	run->member.acked = *ack;
	run->member.acked_view = log->cmn->view_nr;
	legs_tick_message_sent(log, cmn_send(log->cmn, log, &msg));
}

void legs_member_pump(struct cml *log)
{
	uint32_t retry = retry_take(log);
	bool is_applied;

	log->legs.run.member.errors &= legs_written(legs_states(log));
	if (log->km.luid)
		kernel_update(log, retry);
	if (!cmn_can_serve(log->cmn))
		return;
	is_applied = legs_tables_follow(log);
	legs_tests_pump(log);
	pv_errors_pump(log);
	legs_report(log);
	legs_missed_pump(log, is_applied);
	if (legs_witness(log) && is_applied && !may_copy_unknown(log))
		acknowledge(log);
}
