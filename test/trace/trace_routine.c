/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * trace_routine.c - the traffic that every generation of the leg states causes.
 *
 * Unless a script asks for it with "legtraffic", it does not come out, and is completed after each
 * command. A message still keeps its place in the total order, so it waits behind one that the
 * script has not delivered yet.
 */
#include "test/trace/trace_int.h"

bool trace_msg_is_routine(const struct trace *t, const struct wire_msg *msg)
{
	bool is_tick = msg->type == WIRE_LEG_CHANGE && msg->u.leg_change.op == WIRE_LEG_TICK;

	return !t->shows_routine &&
	       (is_tick || msg->type == WIRE_LEG_ACK || msg->type == WIRE_LEG_COMMIT);
}

bool trace_dio_is_routine(const struct trace *t, uint64_t off)
{
	return !t->shows_routine &&
	       (off == leg_record_off(&t->geom, 0) || off == leg_record_off(&t->geom, 1));
}

static bool complete_one(struct trace_node *n)
{
	const struct trace_msg *next = trace_msg_next(n->t, 1u << n->nodeid);

	if (!n->is_started)
		return false;
	if (next && next->is_routine)
		return trace_deliver(n->t, n->nodeid);
	for (uint32_t i = 0; i < n->dio_count; i++) {
		if (!n->dio[i].is_routine)
			continue;
		trace_disk_at(n, i, 0);
		return true;
	}
	return !n->t->shows_routine && trace_legs_complete(n);
}

void trace_routine_complete(struct trace *t)
{
	bool again = true;

	for (uint32_t rounds = 0; again; rounds++) {
		CM_ASSERT(rounds < 10000);
		again = false;
		for (uint32_t i = 1; i <= TRACE_NODES; i++)
			again |= complete_one(&t->node[i]);
	}
}
