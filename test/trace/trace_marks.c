/* SPDX-License-Identifier: GPL-2.0-only */
/* trace_marks.c - clvmd's part for a core log: the stale marks in LVM's metadata; see trace.h. */
#include <string.h>

#include "test/trace/trace_int.h"

void trace_marks_set(struct trace *t, uint32_t stale, uint32_t offline)
{
	t->stale = stale;
	t->offline = offline;
}

static void answer(struct trace_node *n)
{
	trace_step(n, &(struct cmn_event){ .type = CMN_EV_LEGS_MARKED, .log = n->log,
					   .id = n->marks_ask, .legs = n->t->stale,
					   .offline = n->t->offline });
}

/* Before a commit, clvmd marks the legs that are not current. At a start, it only reads. */
bool trace_marks_complete(struct trace_node *n)
{
	struct cml_legs_status status;

	if (!n->log || n->t->has_no_clvmd)
		return false;
	cml_legs_status(n->log, &status);
	if (!status.marks_ask || status.marks_ask == n->marks_ask)
		return false;
	n->marks_ask = status.marks_ask;
	if (status.states.gen)
		trace_marks_set(n->t, status.set.images & ~status.states.current,
				status.states.offline);
	answer(n);
	return true;
}

static void question_show(struct trace_node *n)
{
	struct cml_legs_status status;

	cml_legs_status(n->log, &status);
	n->marks_ask = status.marks_ask;
	trace_out(n->t, "%s\n", !status.marks_ask ? "no" : status.states.gen ? "to commit" :
									       "to start");
}

bool trace_marks_play(struct trace_node *n, const char *cmd, uint32_t legs)
{
	if (!strcmp(cmd, "asks")) {
		question_show(n);
	} else if (!strcmp(cmd, "marked")) {
		n->t->stale = legs;
		answer(n);
	} else {
		return false;
	}
	return true;
}
