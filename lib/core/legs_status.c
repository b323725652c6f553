/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_status.c - what an administrator sees of the legs, and may ask for. */
#include "lib/core/legs_split.h"

#include <errno.h>

bool cml_has_run(const struct cml *log)
{
	return log->legs.has_run;
}

static void cut_off_find(const struct cml *log, struct cml_legs_status *status)
{
	for (const struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++) {
		if (!mem->is_used || log->cmn->now_ms >= mem->cut_off_until_ms)
			continue;
		status->cut_off = mem->nodeid;
		if (!status->is_cut_off)
			status->is_reserved_out = mem->is_reserved_out;
		status->is_cut_off |= mem->nodeid == log->cmn->cfg.nodeid;
	}
}

void cml_legs_status(const struct cml *log, struct cml_legs_status *status)
{
	const struct leg_states *states = legs_states(log);
	const struct cml_legs *legs = &log->legs;

	*status = (struct cml_legs_status){ .set = legs->set, .refusal_text = "" };
	status->domains = legs->domains;
	status->pin = legs_pin_state(log);
	status->layout = legs->run.promise;
	status->marks_ask = legs_marks_question(log);
	status->refusal = legs->refusal;
	if (legs->refusal)
		status->refusal_text = legs->refusal_text;
	if (log->open.step == CML_OPEN_WRITE_LEGS)
		status->waits_for = proxy_blocker(log);
	if (legs_split_has_yielded(log))
		status->cut_off = log->cmn->cfg.nodeid;
	if (!cml_is_whole(log))
		return;
	status->states = *states;
	status->is_committed = legs_are_settled(log);
	if (!status->is_committed) {
		status->waits_for = legs_commit_blocker(log, true);
		if (!status->waits_for && cml_is_coordinator(log))
			status->waits_for = proxy_blocker(log);
		if (!status->waits_for)
			status->waits_for = log->coordinator;
	}
	status->drain_epoch = legs->drain_epoch;
	status->needs_table = legs_needs_table(log);
	cut_off_find(log, status);
	status->uncompared = legs_uncompared(log);
	status->to_compare = legs_to_compare(log);
	for_each_leg(nr, status->to_compare)
		status->compared[nr] = legs->run.compare.done[nr];
	for_each_leg(nr, legs->set.images & ~states->current)
		status->missed[nr] = states->untracked & leg_bit(nr) ? log->region_count
								     : log->oos_count;
	for_each_leg(nr, leg_set_all(&legs->set) & ~states->current) {
		status->cause[nr] = legs->failure[nr].cause;
		status->failures[nr] = legs->failure[nr].count;
	}
	for_each_leg(nr, leg_set_all(&legs->set) & ~states->live)
		status->unreached_by[nr] = legs_unreached_by(log, nr);
}

int cml_may_online(const struct cml *log, uint32_t legs, struct cm_errmsg *err)
{
	if (!legs || (legs & ~leg_set_all(&log->legs.set))) {
		cm_err_set(err, "the mirror has no such leg");
		return -EINVAL;
	}
	return cml_may_ask(log, err);
}

int cml_may_offline(const struct cml *log, uint32_t legs, struct cm_errmsg *err)
{
	int r = cml_may_online(log, legs, err);

	if (r || legs_can_lose(&log->legs.set, legs_states(log), legs))
		return r;
	if (legs_states(log)->current & log->legs.set.images & ~legs)
		cm_err_set(err, "it holds the only log; run lvconvert --mirrorlog mirrored");
	else
		cm_err_set(err, "it is the last current leg; wait until another one is current");
	return -EBUSY;
}
