/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmn_pump.c - which logs an event may have moved, and when the first of them wants the timer.
 *
 * An event of one log, from its kernel, its disk or the cluster, costs the same however many other
 * logs there are: they are not looked at. They have three things in common, and all are pumped when
 * one of these changes: the view with its HELLOs, the proofs of death, and the room for messages.
 */
#include "lib/core/cml_int.h"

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
	cmn->due.was_crowded |= cmn_is_crowded(cmn);
}

void cmn_pump_all(struct cmn *cmn, bool is_timer)
{
	uint32_t i, left = cmn->log_count;

	cmn->due = CMN_DUE_NEVER;
	for (i = 0; left; i++) {
		if (!cmn->log[i])
			continue;
		left--;
		if (is_timer)
			cml_timer(cmn->log[i]);
		cmn_pump_log(cmn, cmn->log[i]);
	}
	cmn_usage_pump(cmn);
	cmn_bar_update(cmn, false);
}

void cmn_pump_at(struct cmn *cmn, uint64_t at_ms)
{
	if (at_ms < cmn->due.others_ms)
		cmn->due.others_ms = at_ms;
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
