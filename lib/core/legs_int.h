/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_int.h - the part of a log that deals with the states of its legs
 * (doc/internals/degraded.md).
 * cml_int.h includes it. The transitions themselves are in lib/format/legs_rules.h.
 *
 *	legs_change.c	the replicated states: deliveries, and what follows from the states
 *	legs_equal.c	whether a copy can leave out the current legs
 *	legs_member.c	every member: tells its kernel, acknowledges
 *	legs_barrier.c	what it awaits before it acknowledges
 *	legs_delegate.c	has another node store a witness record
 *	legs_report.c	every member: reports its errors, or yields
 *	legs_dispute.c	whether other members need the legs that fail here
 *	legs_poll.c	the test writes that tell so
 *	pv_errors.c	errors that concern all mirrors on a PV
 *	legs_missed.c	every member: sets its dirty regions out of sync
 *	legs_tick.c	every member: advances the generation after writes
 *	legs_copied.c	every member: remembers copies until then
 *	legs_commit.c	the coordinator: writes the record and commits
 *	legs_marks.c	what a core log has in place of that record
 *	legs_return.c	the coordinator: takes legs back
 *	legs_compare.c	the coordinator: has clvmd compare them first
 *	legs_open.c	the first member
 *	legs_io.c	which log copies a request goes to
 *	legs_table.c	dm-mirror's layouts, and pins
 *	legs_status.c	status and administration
 */
#ifndef CM_CORE_LEGS_INT_H
#define CM_CORE_LEGS_INT_H

#include "lib/core/cmn.h"
#include "lib/format/admission.h"

struct cml_inst;
struct cml_io;
struct cml_mem;

#define LEGS_POLL_MS 5000u	/* a node that has yielded asks again this often */

/* Fields named *_view hold the view in which a message was sent that is not delivered yet. */
struct legs_member {
	uint32_t errors;	/* written legs on which our I/O has failed */
	uint32_t refused;	/* of these, reported in vain; tried again at retry_ms */
	uint64_t retry_ms, report_view;
	uint8_t cause[LEGS_MAX];	/* of @errors */
	uint64_t error_ms;	/* when @errors last grew */
	uint64_t yielded_ms;	/* when we last said that we withhold their report; 0 = never */
	uint32_t rival;		/* the member to which we yielded then */
	uint32_t reachable;
	uint64_t drained_epoch;	/* in which clvmd found no hold on those; 0 = there are no holds */
	bool has_witnessed;	/* in this membership of the log */
	bool is_witness_old;	/* it lacks the commit of a TICK */
	struct kmod_legs pushed;
	uint32_t kernel_joined;
	uint64_t kernel_barrier;	/* that the module has passed */
	bool has_looked;
	struct wire_leg_ack acked;
	uint64_t acked_view;	/* 0 = say it again */
};

struct legs_tests {
	uint32_t wanted;	/* legs whose test write has yet to start */
	uint32_t passed;	/* since this member's last error */
	uint32_t unexplained;	/* legs whose error may mean a lost cache, until their test */
	uint32_t unread;	/* the same without a test write, until their PV is read */
	uint64_t asked_view;
	/* The last LEG_POLL */
	uint64_t view, since_ms;
	struct wire_leg_tested own;
	bool is_awaited;	/* by another log */
};

struct legs_missed {
	/* Counts errors after which dirty regions may differ although no leg has failed. */
	uint64_t doubts, doubts_sent;
	uint64_t doubts_seq;	/* of the last OOS_SET for them */
	uint32_t suspects, pass_suspects;	/* legs that have failed if there are dirty bits */
	uint64_t due_ms, retry_ms;
	uint64_t seq;		/* of the last OOS_SET */
	bool is_intact;		/* the pass under way has left nothing out */
	uint64_t pass_doubts, pass_gen;
	uint64_t joined_gen;	/* in which we have done all that joining legs need */
	uint64_t rewrite_gen, rewrite_mark_gen;	/* of the own slot */
};

/* The record being written. */
struct legs_commit {
	uint64_t gen;
	bool is_final;
	uint32_t places_done;
	uint64_t commit_view;
};

/* A question for the stale marks, and its answer. */
struct legs_marks {
	uint64_t ask;		/* 0 = none */
	uint64_t gen;		/* in which it was asked; 0 = before the start */
	bool is_answered;
	uint32_t legs, offline, missing;
};

struct legs_return {
	uint64_t change_view, cancel_view;
	uint64_t check_gen;	/* in which a returning leg's record is being read */
	uint64_t copy_gen;	/* for which the log is being copied; 0 = not begun */
	uint32_t copy_next;
	uint32_t verified;	/* joining legs whose record was read again after the RETURN */
};

struct legs_compare {
	uint32_t legs;			/* with data on a PV that lacks their record */
	uint64_t done[LEGS_MAX];	/* regions, since this node has reached the leg */
};

/* The TICK that has been delivered since the last commit. */
struct legs_tick {
	uint64_t commit_ms;
	bool is_uncommitted;
	bool is_only_change;
	bool allows_claims;	/* replicated; ends with any change of the members */
	uint64_t serves;	/* legs_ticks.ordered at its delivery */
};

/* Counts of this node's requests for a TICK. */
struct legs_ticks {
	uint64_t asked, done;
	/* Of those asked before our last message, which has this seq, was sent and delivered. */
	uint64_t sent, sent_seq, ordered;
	uint64_t asked_ms;			/* since when one is owed */
	bool is_urgent;				/* a batch of clears waits */
	uint64_t kernel_asked, kernel_done;	/* CMIRROR_A_TICK of the running table */
};

/* Of cmirrord's own flushes. */
struct legs_barrier {
	uint32_t flushes, old_flushes;	/* in flight; and from before this generation */
	uint64_t last_old_flush;
	bool kernel_has;		/* the module of 0.4.0 has none */
};

struct legs_copied {
	struct bits regions;
	uint64_t count;
	uint64_t new_lo, new_hi;	/* encloses those of this generation */
};

/* Forgotten when this node leaves the log. */
struct legs_run {
	/* replicated */
	struct leg_states states;
	bool is_committed;
	bool has_unknown_copies;	/* kernels may copy ranges that no member knows */
	bool are_equal;			/* the current legs, also in out-of-sync regions */

	uint64_t changed_ms;	/* when this generation began */
	uint32_t skipped;	/* copies that our own record names as failed */
	uint32_t unwritable;	/* while we open the log */
	struct legs_member member;
	struct legs_tests tests;
	struct legs_missed missed;
	struct legs_commit commit;
	struct legs_marks marks;
	struct legs_return back;
	struct legs_compare compare;
	struct legs_tick tick;
	struct leg_layout promise;	/* given to a pin */
};

struct legs_open {
	struct legs_survey survey;
	struct legs_choice choice;
	uint32_t readable;
	bool has_newer_version;
};

struct legs_backoff {
	uint64_t returned_ms, due_ms, delay_ms;
};

/* For status only. */
struct legs_failure {
	enum leg_cause cause;
	uint32_t count;		/* since the leg was last current */
};

/* Of the record in cml_legs.witness. */
struct legs_delegation {
	bool is_needed;		/* after a reboot, this node would vouch for an older one */
	bool is_done;
	uint64_t retry_ms;
};

struct cml_legs {
	struct leg_set set;
	struct leg_domains domains;
	struct legs_failure failure[LEGS_MAX];
	struct legs_run run;
	struct legs_ticks ticks;
	struct legs_barrier barrier;
	uint32_t lagging;	/* CMN_EV_LEGS_LAG of the flush that runs */
	uint64_t lagging_since_ms;
	uint64_t pv_quiet_until_ms[LEGS_MAX];
	struct legs_copied copied;
	struct legs_open open;
	struct legs_backoff backoff[LEGS_MAX];
	struct leg_record witness;
	struct legs_delegation delegation;
	uint64_t drain_epoch;	/* ends when a check for abandoned writes may be outdated */
	uint64_t last_marks_ask;
	uint64_t shared_change;	/* that the proxies must acknowledge for it, or 0 */
	bool is_witnessing, is_fetching;
	bool has_run, has_seen_table;
	bool is_pinned;
	struct cml_pin pin;
	enum leg_refusal refusal;
	const char *refusal_text;
};

/* The argument of a request that reads a leg record. */
static inline uint32_t legs_record_arg(uint32_t nr, uint32_t place)
{
	return 2 * nr + place;
}

static inline uint32_t legs_record_arg_leg(uint32_t arg)
{
	return arg / 2;
}

/* ---- legs_change.c ---- */
void legs_pump(struct cml *log);
void legs_event(struct cml *log, const struct cmn_event *ev);
void legs_deliver(struct cml *log, const struct wire_msg *msg);
uint64_t legs_change_send(struct cml *log, enum wire_leg_op op, uint32_t legs);	/* its seq */
uint64_t legs_deadline_ms(const struct cml *log);
/* A failed leg is still written. */
bool legs_is_removing(const struct cml *log);
/* Nothing will be copied until a leg returns. */
bool legs_await_return(const struct cml *log);
bool legs_allow_claims(const struct cml *log);
bool legs_allow_export(const struct cml *log);
/* A copy would overwrite a current leg. */
bool legs_copy_to_current(const struct cml *log);
/* The data legs that have failed and are not current again. */
uint32_t legs_stale(const struct cml *log);

/* ---- legs_equal.c ---- */
/* At each delivery after which the current legs may differ. */
void legs_equal_forget(struct cml *log);
uint32_t legs_needing_no_copy(const struct cml *log);

/* ---- legs_member.c ---- */
void legs_member_pump(struct cml *log);
/* The failed legs that work on this node, and on which no earlier write can land any more. */
uint32_t legs_returnable(const struct cml *log);
void legs_report_delivered(struct cml *log, uint32_t legs);
/* Returns whether the present states are witnessed. */
bool legs_witness(struct cml *log);
void legs_witness_done(struct cml *log, int result);
void legs_kernel_start(struct cml *log);
void legs_kernel_look(struct cml *log, const struct kmod_look *look);

/* ---- legs_barrier.c ---- */
void legs_barrier_begin(struct cml *log);	/* at each new generation */
void legs_barrier_flushed(struct cml *log, uint64_t id);
uint64_t legs_barrier_for_kernel(const struct cml *log);	/* 0 = none */
bool legs_barrier_is_passed(const struct cml *log);
/* At a commit: a failure has replaced the TICK, so dirty bits need another one. */
bool legs_barrier_was_skipped(const struct cml *log);

/* ---- pv_errors.c ---- */
void pv_error_send(struct cmn *cmn, uint32_t place);
void pv_error_of_leg(struct cml *log, uint32_t nr);
void pv_errors_pump(struct cml *log);	/* reads the PVs of failed legs that take no test write */
void pv_error_deliver(struct cmn *cmn, uint32_t place);

/* ---- legs_delegate.c ---- */
/* Once the local write has ended. Returns whether this node may go on. */
bool legs_delegate(struct cml *log);
void legs_delegation_deliver(struct cmn *cmn, const struct wire_msg *msg);
void legs_delegation_stored(struct cmn *cmn, const struct witness_summary *summary);

/* ---- legs_report.c ---- */
/* @error is a negative errno, or 0 if it is not known. */
void legs_error(struct cml *log, uint32_t legs, int error);
uint32_t legs_with_cause(const uint8_t cause[LEGS_MAX], uint32_t legs, enum leg_cause wanted);
void legs_report(struct cml *log);
bool legs_has_yielded(const struct cml *log);

/* ---- legs_dispute.c ---- */
struct legs_at_stake {
	uint32_t reserved;	/* legs that fail here with a reservation conflict */
	uint32_t favored;	/* legs that fail here, in a domain that the VG would rather keep */
};

struct legs_dispute {
	struct legs_at_stake legs;
	uint64_t since_ms;	/* an earlier poll does not count */
	/* In and out: the member that needs the legs, or 0. Its silence does not clear this. */
	uint32_t rival;
	/* Out */
	uint32_t asked[CMN_NODES_MAX], asked_count;
	bool is_partial;	/* some node has not been asked */
};

/* Of the verdicts for several members, the highest counts. */
enum legs_verdict { LEGS_REPORT, LEGS_WAIT, LEGS_YIELD_SITE, LEGS_YIELD_RESERVED };

/* Starts the polls that it needs. */
enum legs_verdict legs_dispute_judge(struct cml *log, struct legs_dispute *dispute);
/* The current data legs of @log that share a known domain with one of @other's @other_legs. */
uint32_t legs_in_domains(const struct cml *log, const struct cml *other, uint32_t other_legs);

/* ---- legs_poll.c ---- */
uint32_t legs_testable(const struct cml *log);
bool legs_tests_may_add_error(const struct cml *log);
void legs_tests_pump(struct cml *log);
void legs_test_done(struct cml *log, uint32_t nr, int result);
bool legs_poll_is_valid(const struct cml *log);
void legs_poll_ask(struct cml *log);
void legs_poll_deliver(struct cml *log, const struct wire_msg *msg);
void legs_tested_deliver(struct cml *log, struct cml_mem *sender, const struct wire_msg *msg);

/* ---- legs_missed.c ---- */
/* A data leg is to get only the regions that it misses. */
bool legs_track_missed(const struct cml *log);
/* No dirty bit of an in-sync region may be cleared. */
bool legs_keep_marks(const struct cml *log);
/* These legs may have lost their caches, which fails them if this node has dirty bits. */
void legs_suspect(struct cml *log, uint32_t legs);
/* @is_applied: all new I/O of this node follows the present states. */
void legs_missed_pump(struct cml *log, bool is_applied);
void legs_missed_send(struct cml *log, uint64_t first, const uint8_t *bits, size_t len_bytes);
void legs_marks_fetched(struct cml *log, const struct cmn_event *ev);

/* ---- legs_tick.c ---- */
/* Every change of the leg states is committed; a TICK changes none. */
bool legs_are_settled(const struct cml *log);
/* Writes have ended. No dirty bit of an in-sync region may be cleared while a TICK is owed. */
void legs_tick_ask(struct cml *log);
/* The same for a batch that has yet to flush: any later TICK serves, so no message is sent. */
void legs_tick_ask_unordered(struct cml *log);
bool legs_tick_is_owed(const struct cml *log);
/* Has an owed TICK sent now. Returns whether there is one. */
bool legs_tick_demand(struct cml *log);
void legs_tick_kernel_start(struct cml *log);
void legs_tick_kernel_look(struct cml *log, const struct kmod_look *look);
/* Only a TICK that is ordered after one of our messages can serve what we asked before it. */
bool legs_tick_needs_message(const struct cml *log);
void legs_tick_message_sent(struct cml *log, uint64_t seq);
void legs_tick_message_delivered(struct cml *log, uint64_t seq);
void legs_tick_delivered(struct cml *log);
void legs_tick_committed(struct cml *log);	/* at every commit */
/* UINT64_MAX = never. */
uint64_t legs_tick_due_ms(const struct cml *log);
void legs_tick_pump(struct cml *log);
/* A TICK or its witness file is outstanding, and can be expected soon. */
bool legs_tick_holds_leave(const struct cml *log);

/* ---- legs_copied.c ---- */
void legs_copied_add(struct cml *log, uint64_t region_nr);
bool legs_copied_await_tick(const struct cml *log);
void legs_copied_committed(struct cml *log);
void legs_copied_reset(struct cml *log);
/* For the export: sets them out of sync, in this node's memory only. */
void legs_copied_undo(struct cml *log);

/* ---- legs_commit.c, legs_return.c ---- */
/* This node decides on the return of legs. */
bool legs_coordinates(const struct cml *log);
struct leg_record legs_record(const struct cml *log);
/* Writes the record of this generation; returns true once it is durable. */
bool legs_record_write(struct cml *log, bool is_final);
void legs_record_written(struct cml *log, const struct cml_io *io);
/* A node that may not know this generation, or 0. @with_joiners: also one that is joining. */
uint32_t legs_commit_blocker(const struct cml *log, bool with_joiners);
void legs_commit_pump(struct cml *log);
/* A member that has not said that it reaches the leg, or 0. */
uint32_t legs_unreached_by(const struct cml *log, uint32_t nr);
void legs_backoff(struct cml *log, uint32_t nr);
/* Returns true once the old records of the returning legs may be overwritten. */
bool legs_return_verify(struct cml *log);
void legs_return_pump(struct cml *log);
void legs_check_done(struct cml *log, const struct cml_io *io, int result);

/* ---- legs_marks.c ---- */
/* Asks once in each generation. Returns whether legs_run.marks has the answer. */
bool legs_marks_await(struct cml *log);
/* The coordinator has had its time, and may be unable to reach the metadata. */
bool legs_marks_are_overdue(const struct cml *log);
uint64_t legs_marks_question(const struct cml *log);	/* 0 = none is open */
void legs_marks_answer(struct cml *log, const struct cmn_event *ev);

/* ---- legs_compare.c ---- */
/* The failed legs that may not return yet, and those of them that clvmd is to compare now. */
uint32_t legs_uncompared(const struct cml *log);
uint32_t legs_to_compare(const struct cml *log);
void legs_reachable_set(struct cml *log, uint32_t legs);
void legs_compared(struct cml *log, const struct cmn_event *ev);

/* ---- legs_open.c ---- */
void legs_open_start(struct cml *log);
void legs_open_pump(struct cml *log);
void legs_survey_done(struct cml *log, const struct cml_io *io, int result);
void legs_joined(struct cml *log, bool is_first);

/* ---- legs_io.c ---- */
/* The copies that a write must reach, or any of which can serve a read. */
uint32_t legs_io_copies(const struct cml *log, const struct cml_io *io);
/* The copy to read next, as a mask; 0 = all have failed. */
uint32_t legs_io_next_read(const struct cml *log, const struct cml_io *io);
enum legs_io_verdict {
	LEGS_IO_FAILED,		/* a failure of the log on this node */
	LEGS_IO_HELD,		/* until those copies are no longer written */
	LEGS_IO_DROPPED,
};
/* Did a guard give up the write that has this @error, or refuse it because of such a write? */
bool legs_write_may_land(int error);
enum legs_io_verdict legs_write_failed(struct cml *log, uint32_t copies, int error);

/* ---- legs_table.c ---- */
/* No kernel of this node runs, or is about to run, with other legs than the present ones. */
bool legs_tables_follow(const struct cml *log);
bool legs_needs_table(const struct cml *log);
/* It is the kernel's replay for a suspended table that is being replaced. */
bool legs_ignores_resume(const struct cml *log, const struct cml_inst *inst);
bool legs_table_may_start(const struct cml *log, const struct cml_inst *inst);
void legs_table_starts(struct cml *log, struct cml_inst *inst);
/* The last table has stopped. Returns whether a pin keeps this node in the log. */
bool legs_table_stopped(struct cml *log);
void legs_table_removed(struct cml *log);
void legs_table_pump(struct cml *log);
void legs_pin(struct cml *log, const struct cml_pin *pin);
/* Other nodes may have dropped a leg since the witnesses were asked for the pin. */
void legs_witnesses_expire(struct cml *log);
void legs_unpin(struct cml *log);
void legs_pin_refuse(struct cml *log, enum leg_refusal refusal, const char *text);
/* The tables have arrived. Returns whether this node lacks the current legs, and leaves. */
bool legs_pin_refuse_join(struct cml *log);
enum cml_pin_state legs_pin_state(const struct cml *log);

#endif
