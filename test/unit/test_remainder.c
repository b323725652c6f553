/* SPDX-License-Identifier: GPL-2.0-only */
/* test_remainder.c - which rings may go on without quorum. */
#include "lib/cluster/remainder.h"
#include "test/lib/tap.h"

/* Quorum ends, with no further loss. */
static bool outlasts_quorum(struct remainder *node)
{
	(void)remainder_may_go_on(node, true, false);
	return remainder_may_go_on(node, false, false);
}

int main(void)
{
	struct remainder node = { 0 }, restarted = { 0 };

	OK(!remainder_may_go_on(&node, false, false), "not a node that never had quorum");
	OK(outlasts_quorum(&node), "what clean departures leave of a ring with quorum");
	OK(remainder_may_go_on(&restarted, false, true) &&
	   remainder_may_go_on(&restarted, false, false), "also after a restart of cmirrord");

	remainder_member_lost(&node, 2);
	OK(!remainder_may_go_on(&node, false, true), "not after a failure");
	remainder_member_accounted(&node, 2);
	OK(!remainder_may_go_on(&node, false, false), "nor if that node returns without quorum");

	remainder_member_lost(&node, 4);
	remainder_member_lost(&node, 5);
	remainder_member_lost(&node, 4);
	OK(!outlasts_quorum(&node), "quorum does not make up for fencing");
	remainder_member_accounted(&node, 4);
	remainder_member_accounted(&node, 3);
	OK(!outlasts_quorum(&node), "of each lost node");
	remainder_member_accounted(&node, 5);
	OK(outlasts_quorum(&node), "after it, even the quorum device may go");
	return tap_done();
}
