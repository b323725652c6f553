/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_marks.c - asks clvmd for the stale marks in LVM's metadata, the leg record of a core log.
 *
 * The first unmarked leg holds every acknowledged write. The first member therefore reads the marks
 * under the oos lock, and no leg is dropped before they suffice. Only an answer to the present
 * question counts, because the marks that were read before it may have changed since.
 */
#include "lib/core/cml_int.h"

#include <sys/param.h>

#define OVERDUE_MS 5000u

static bool is_asked(const struct cml *log)
{
	const struct legs_marks *marks = &log->legs.run.marks;

	return marks->ask && marks->gen == legs_states(log)->gen;
}

bool legs_marks_await(struct cml *log)
{
	if (!is_asked(log)) {
		/* The clock keeps the numbers apart from those of an earlier cmirrord. */
		log->legs.last_marks_ask = MAX(log->legs.last_marks_ask, log->cmn->now_ms) + 1;
		log->legs.run.marks = (struct legs_marks){ .ask = log->legs.last_marks_ask,
							   .gen = legs_states(log)->gen };
	}
	return log->legs.run.marks.is_answered;
}

bool legs_marks_are_overdue(const struct cml *log)
{
	return log->cfg.is_core && legs_is_removing(log) && cml_is_whole(log) &&
	       cmn_can_serve(log->cmn) && log->leave.step != CML_LEAVE_SENT &&
	       log->cmn->now_ms >= log->legs.run.changed_ms + OVERDUE_MS;
}

uint64_t legs_marks_question(const struct cml *log)
{
	const struct legs_run *run = &log->legs.run;
	bool is_wanted = log->open.step == CML_OPEN_READ_LEGS ||
			 (cml_is_whole(log) && !run->is_committed);

	return is_wanted && is_asked(log) && !run->marks.is_answered ? run->marks.ask : 0;
}

void legs_marks_answer(struct cml *log, const struct cmn_event *ev)
{
	const struct leg_states *states = legs_states(log);
	struct legs_marks *marks = &log->legs.run.marks;

	if (!ev->id || ev->id != legs_marks_question(log))
		return;
	marks->legs = ev->legs;
	marks->offline = ev->offline & ev->legs;
	marks->missing = ev->missing;
	marks->is_answered = !states->gen || legs_marks_suffice(&log->legs.set, states, ev->legs);
}
