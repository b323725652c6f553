/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_change.c - the replicated leg states: their messages, and what follows from them. */
#include "lib/core/legs_split.h"

#define POLL_MS		500u
#define CUT_OFF_MS	5000u	/* status shows a refused report this long */

bool legs_is_removing(const struct cml *log)
{
	const struct leg_states *states = legs_states(log);

	return states->committed & ~states->live;
}

bool legs_await_return(const struct cml *log)
{
	const struct leg_states *states = legs_states(log);
	uint32_t images = log->legs.set.images;

	return (images & ~states->live) && !(images & states->live & ~states->current);
}

bool legs_allow_claims(const struct cml *log)
{
	bool is_settled = log->legs.run.is_committed || log->legs.run.tick.allows_claims;

	return is_settled && !legs_await_return(log) &&
	       !(legs_states(log)->joining & log->legs.set.images);
}

/* The dm-log format can only say where the other legs differ from the first. */
bool legs_allow_export(const struct cml *log)
{
	const struct leg_states *states = legs_states(log);

	return (states->current & leg_bit(0)) && !states->joining && !states->untracked;
}

bool legs_copy_to_current(const struct cml *log)
{
	return legs_are_several(legs_states(log)->current & log->legs.set.images);
}

uint32_t legs_stale(const struct cml *log)
{
	return legs_states(log)->returned & log->legs.set.images;
}

uint64_t legs_change_send(struct cml *log, enum wire_leg_op op, uint32_t legs)
{
	struct wire_msg msg = { .type = WIRE_LEG_CHANGE };

	msg.u.leg_change = (struct wire_leg_change){
		.op = (uint8_t)op, .legs = (uint16_t)legs, .gen = legs_states(log)->gen,
		.oos_gen = log->oos_gen, .time_s = log->cmn->time_s,
	};
	return cmn_send(log->cmn, log, &msg);
}

static void announce(struct cml *log, uint32_t nr, const struct wire_msg *msg)
{
	static const char *const text[WIRE_LEG_OP_END] = {
		[WIRE_LEG_FAIL] = "has failed; the mirror continues without it",
		[WIRE_LEG_OFFLINE] = "is taken offline",
		[WIRE_LEG_ONLINE] = "is online, and returns when all nodes reach it",
		[WIRE_LEG_RETURN] = "has returned; copying what it missed",
		[WIRE_LEG_RETURN_UNTRACKED] = "has returned and needs a full copy",
		[WIRE_LEG_DIVERGED] = "has diverged and stays offline; see cmirrorctl status",
		[WIRE_LEG_PROMOTE] = "is current",
	};
	uint8_t op = msg->u.leg_change.op;
	bool is_bad = op == WIRE_LEG_FAIL || op == WIRE_LEG_DIVERGED;

	cmn_journal(log->cmn, log, is_bad ? CMN_LG_WARN : CMN_LG_INFO, "%s %u %s (node %u)",
		    log->legs.set.images & leg_bit(nr) ? "leg" : "log copy", nr, text[op],
		    msg->sender);
	cml_notice(log, CMN_NOTICE_LEG_CHANGED, msg->sender, nr);
}

static void changed(struct cml *log, const struct leg_states *old, const struct wire_msg *msg)
{
	struct legs_run *run = &log->legs.run;
	uint32_t lost = old->live & ~run->states.live, back = run->states.live & ~old->live;

	run->is_committed = run->tick.is_only_change = run->tick.allows_claims = false;
	run->changed_ms = log->cmn->now_ms;
	log->legs.copied.new_lo = log->legs.copied.new_hi = 0;
	legs_barrier_begin(log);
	if (msg->u.leg_change.op == WIRE_LEG_TICK)
		legs_tick_delivered(log);
	run->skipped &= ~back;
	run->back.verified &= ~back;
	run->back.cancel_view = 0;
	/* A leg that was still joining is dropped without a commit. */
	log->legs.drain_epoch += (lost & ~run->states.committed) != 0;
	legs_reachable_set(log, run->member.reachable & ~(lost | back));
	if ((lost | back) & log->legs.set.images)
		cml_claims_spoil(log);
	if (back & run->states.untracked)
		cml_oos_set_all(log);
	for_each_leg(nr, lost)
		legs_backoff(log, nr);
	for_each_leg(nr, back) {
		log->legs.backoff[nr].returned_ms = log->cmn->now_ms;
		domains_leg_returned(log->cmn, log->legs.domains.of[nr]);
	}
	for_each_leg(nr, old->current)
		log->legs.failure[nr] = (struct legs_failure){ 0 };
	for_each_leg(nr, lost & ~run->states.offline)
		log->legs.failure[nr].count++;
	if (msg->u.leg_change.op == WIRE_LEG_FAIL && (lost & log->legs.set.images))
		cml_notice(log, CMN_NOTICE_LEG_FAILED, msg->sender, 0);
	for_each_leg(nr, leg_set_all(&log->legs.set))
		if (leg_condition(old, nr) != leg_condition(&run->states, nr))
			announce(log, nr, msg);
}

/* The coordinator's decisions hold only for the state in which it made them. */
static bool is_valid(const struct cml *log, const struct wire_leg_change *change)
{
	if (change->op < WIRE_LEG_RETURN)
		return true;
	return change->gen == legs_states(log)->gen && log->legs.run.is_committed &&
	       (change->op != WIRE_LEG_PROMOTE || change->oos_gen == log->oos_gen);
}

static void cut_off_note(struct cml *log, struct cml_mem *sender, uint32_t legs)
{
	if (legs_states(log)->current & log->legs.set.images & ~legs)
		return;
	if (log->cmn->now_ms >= sender->cut_off_until_ms) {
		cmn_journal(log->cmn, log, CMN_LG_WARN,
			    "node %u reaches no current leg and holds its I/O; restore its paths",
			    sender->nodeid);
		/* These legs cannot fail, but may have lost the writes of any node. */
		if (legs_are_several(legs_states(log)->live & log->legs.set.images) &&
		    sender->nodeid != log->cmn->cfg.nodeid)
			log->legs.run.missed.doubts++;
	}
	sender->cut_off_until_ms = log->cmn->now_ms + CUT_OFF_MS;
}

static void change_deliver(struct cml *log, struct cml_mem *sender, const struct wire_msg *msg)
{
	const struct wire_leg_change *change = &msg->u.leg_change;
	bool is_own = msg->sender == log->cmn->cfg.nodeid;
	struct legs_run *run = &log->legs.run;
	struct leg_states old = run->states;

	if (change->op != WIRE_LEG_TICK)
		legs_equal_forget(log);
	if (is_valid(log, change) && legs_apply(&log->legs.set, &run->states, change))
		changed(log, &old, msg);
	if (change->op == WIRE_LEG_FAIL) {
		cut_off_note(log, sender, change->legs);
		if (is_own)
			legs_report_delivered(log, change->legs);
	} else if (change->op == WIRE_LEG_ONLINE) {
		for_each_leg(nr, change->legs)
			log->legs.backoff[nr] = (struct legs_backoff){ 0 };
	} else if (is_own && change->op >= WIRE_LEG_RETURN) {
		run->back.change_view = 0;
	}
}

static void yield_note(struct cml *log, struct cml_mem *sender)
{
	if (log->cmn->now_ms >= sender->cut_off_until_ms)
		cmn_journal(log->cmn, log, CMN_LG_WARN, "node %u holds its I/O: %s", sender->nodeid,
			    sender->is_reserved_out ? "a SCSI reservation excludes it" :
			    "it does not reach the site that the volume group keeps");
	sender->cut_off_until_ms = log->cmn->now_ms + LEGS_POLL_MS + CUT_OFF_MS;
}

/* An error without a code must not replace the reason that the array gave before. */
static void cause_note(struct legs_failure *failure, enum leg_cause cause)
{
	bool is_explained = failure->cause == LEG_CAUSE_NO_SPACE ||
			    failure->cause == LEG_CAUSE_MEDIUM;

	if (!is_explained || (cause != LEG_CAUSE_UNKNOWN && cause != LEG_CAUSE_REJECTED))
		failure->cause = cause;
}

static void report_apply(struct cml *log, struct cml_mem *sender, const struct wire_msg *msg)
{
	const struct wire_leg_report *report = &msg->u.leg_report;
	uint32_t failing = legs_failing(&log->legs.set, legs_states(log), report->legs);
	struct wire_msg fail = {
		.sender = msg->sender,
		.u.leg_change = { .op = WIRE_LEG_FAIL, .legs = report->legs,
				  .time_s = report->time_s },
	};

	if (failing)
		sender->cut_off_until_ms = 0;
	change_deliver(log, sender, &fail);
	for_each_leg(nr, failing)
		cause_note(&log->legs.failure[nr], report->cause[nr]);
}

static void report_deliver(struct cml *log, struct cml_mem *sender, const struct wire_msg *msg)
{
	const struct wire_leg_report *report = &msg->u.leg_report;

	legs_equal_forget(log);
	if (legs_with_cause(report->cause, report->legs, LEG_CAUSE_UNKNOWN) != report->legs)
		sender->is_reserved_out =
			legs_with_cause(report->cause, report->legs, LEG_CAUSE_RESERVATION);
	if (report->yields)
		yield_note(log, sender);
	else if (!domains_report_is_outdated(log->cmn, report))
		report_apply(log, sender, msg);
	else if (msg->sender == log->cmn->cfg.nodeid)
		log->legs.run.member.report_view = 0;
}

static void commit_deliver(struct cml *log, const struct wire_msg *msg)
{
	struct legs_run *run = &log->legs.run;

	if (msg->sender == log->cmn->cfg.nodeid)
		run->commit.commit_view = 0;
	if (msg->u.leg_commit.gen != run->states.gen)
		return;
	log->legs.drain_epoch += legs_is_removing(log);
	run->states.committed = run->states.live;
	legs_recorded(&run->states);
	run->is_committed = true;
	run->has_unknown_copies = false;
	legs_tick_committed(log);
	legs_copied_committed(log);
}

void legs_deliver(struct cml *log, const struct wire_msg *msg)
{
	struct cml_mem *sender = cml_mem_find(log, msg->sender);

	if (!sender || !sender->is_whole)
		return;
	if (msg->sender == log->cmn->cfg.nodeid)
		legs_tick_message_delivered(log, msg->seq);
	if (msg->type == WIRE_LEG_CHANGE)
		change_deliver(log, sender, msg);
	else if (msg->type == WIRE_LEG_COMMIT)
		commit_deliver(log, msg);
	else if (msg->type == WIRE_LEG_REPORT)
		report_deliver(log, sender, msg);
	else if (msg->type == WIRE_LEG_POLL)
		legs_poll_deliver(log, msg);
	else if (msg->type == WIRE_LEG_TESTED)
		legs_tested_deliver(log, sender, msg);
	else if (msg->type == WIRE_LEG_ACK)
		sender->leg_ack = msg->u.leg_ack;
}

void legs_event(struct cml *log, const struct cmn_event *ev)
{
	switch (ev->type) {
	case CMN_EV_PIN:
		legs_pin(log, ev->pin);
		break;
	case CMN_EV_UNPIN:
		legs_unpin(log);
		break;
	case CMN_EV_LEGS_FAILED:
		legs_error(log, ev->legs, ev->result);
		break;
	case CMN_EV_LEGS_LAG:
		log->legs.lagging = ev->legs;
		log->legs.lagging_since_ms = log->cmn->now_ms;
		break;
	case CMN_EV_LEG_DOMAINS:
		log->legs.domains = *ev->domains;
		break;
	case CMN_EV_LEGS_REACHABLE:
		log->legs.run.compare.legs = (uint32_t)ev->id & log->legs.set.images;
		log->legs.run.member.drained_epoch = ev->drained_epoch;
		legs_reachable_set(log, ev->legs);
		break;
	case CMN_EV_LEG_COMPARED:
		legs_compared(log, ev);
		break;
	case CMN_EV_LEGS_MARKED:
		legs_marks_answer(log, ev);
		break;
	case CMN_EV_LEGS_OFFLINE:
		legs_change_send(log, WIRE_LEG_OFFLINE, ev->legs);
		break;
	case CMN_EV_LEGS_ONLINE:
		legs_change_send(log, WIRE_LEG_ONLINE, ev->legs);
		break;
	case CMN_EV_WITNESS_DONE:
		legs_witness_done(log, ev->result);
		break;
	case CMN_EV_MARKS_FETCHED:
		legs_marks_fetched(log, ev);
		break;
	default:
		CM_UNREACHABLE();
	}
}

void legs_pump(struct cml *log)
{
	legs_table_pump(log);
	if (!cml_is_whole(log) || log->leave.step == CML_LEAVE_SENT)
		return;
	legs_member_pump(log);
}

uint64_t legs_deadline_ms(const struct cml *log)
{
	const struct legs_run *run = &log->legs.run;
	uint64_t soon_ms = log->cmn->now_ms + POLL_MS, due_ms, review_ms;

	if (run->states.current != leg_set_all(&log->legs.set) || legs_keep_marks(log))
		return soon_ms;
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++)
		if (mem->cut_off_until_ms > log->cmn->now_ms)
			return soon_ms;
	due_ms = legs_tick_due_ms(log);
	review_ms = legs_split_review_ms(log);
	if (review_ms < due_ms)
		due_ms = review_ms;
	return due_ms > log->cmn->now_ms ? due_ms : soon_ms;
}
