/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmn_pump.c - which logs an event may have moved, and when the first of them wants the timer.
 *
 * An event of one log, from its kernel, its disk or the cluster, costs the same however many other
 * logs there are: they are not looked at. They have three things in common, and all are pumped when
 * one of these changes: the view with its HELLOs, the proofs of death, and the room for messages.
 */
#include "lib/core/cml_int.h"

/* One busy log wants the timer ten times a second. Many idle ones are not visited that often. */
#define FEW_LOGS	64U
#define IDLE_VISIT_MS	2000U
#define EARLY_MS	500U	/* logs that are due soon share a pass */

static uint64_t soonest_ms(const struct cmn_due *due)
{
	return due->log_ms < due->others_ms ? due->log_ms : due->others_ms;
}

void cmn_pump_log(struct cmn *cmn, struct cml *log)
{
	cml_pump(log);
	if (cmn->due.log != log)
		cmn->due.others_ms = soonest_ms(&cmn->due);
	cmn->due.log = log;
	cmn->due.log_ms = cml_deadline_ms(log);
	if (cmn->due.log_ms < log->due_ms)
		log->due_ms = cmn->due.log_ms;
	cmn->due.was_crowded |= cmn_is_crowded(cmn);
}

static void log_timer(struct cmn *cmn, struct cml *log, bool visits_idle)
{
	if (visits_idle || log->due_ms <= cmn->now_ms + EARLY_MS) {
		log->due_ms = UINT64_MAX;
		cml_timer(log);
		cmn_pump_log(cmn, log);
	} else if (log->due_ms < cmn->due.others_ms) {
		cmn->due.others_ms = log->due_ms;
	}
}

void cmn_pump_all(struct cmn *cmn, bool is_timer)
{
	uint32_t i, left = cmn->log_count;
	uint64_t all_ms = cmn->due.all_ms;
	bool visits_idle = left <= FEW_LOGS || cmn->now_ms >= all_ms;

	cmn->due = CMN_DUE_NEVER;
	cmn->due.all_ms = is_timer && visits_idle ? cmn->now_ms + IDLE_VISIT_MS : all_ms;
	for (i = 0; left; i++) {
		if (!cmn->log[i])
			continue;
		left--;
		if (is_timer)
			log_timer(cmn, cmn->log[i], visits_idle);
		else
			cmn_pump_log(cmn, cmn->log[i]);
	}
	cmn_usage_pump(cmn);
}

void cmn_pump_at(struct cmn *cmn, uint64_t at_ms)
{
	if (at_ms < cmn->due.others_ms)
		cmn->due.others_ms = at_ms;
	if (at_ms < cmn->due.all_ms)
		cmn->due.all_ms = at_ms;
}

void cmn_pump_forget(struct cmn *cmn, const struct cml *log)
{
	if (cmn->due.log != log)
		return;
	cmn->due.log = NULL;
	cmn->due.log_ms = UINT64_MAX;
}

/*
 * t0: A fills the queue with its state; t1: B would send, too, and waits; t2: a message of A's is
 * delivered, and there is room. B's timer would find that out, but A would have been first.
 */
bool cmn_is_room_back(const struct cmn *cmn)
{
	return cmn->due.was_crowded && !cmn_is_crowded(cmn);
}

uint64_t cmn_deadline_ms(const struct cmn *cmn)
{
	return soonest_ms(&cmn->due);
}
