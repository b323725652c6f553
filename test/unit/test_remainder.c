/* SPDX-License-Identifier: GPL-2.0-only */
/* test_remainder.c - which rings may go on without quorum. */
#include "lib/cluster/remainder.h"
#include "test/lib/tap.h"

int main(void)
{
	struct remainder node = { 0 }, restarted = { 0 };

	OK(!remainder_may_go_on(&node, 4, false, false), "not a node that never had quorum");
	OK(remainder_may_go_on(&node, 8, true, false), "a ring with quorum");
	OK(remainder_may_go_on(&node, 12, false, false), "what a clean departure leaves of it");
	OK(remainder_may_go_on(&restarted, 12, false, true) &&
	   remainder_may_go_on(&restarted, 16, false, false), "also after a restart of cmirrord");

	remainder_member_lost(&node);
	OK(!remainder_may_go_on(&node, 16, false, false), "not after a failure");
	OK(!remainder_may_go_on(&node, 20, false, false), "nor in a later ring");

	remainder_member_lost(&node);
	(void)remainder_may_go_on(&node, 24, true, false);
	OK(!remainder_may_go_on(&node, 24, false, false), "nor if the vote goes to the other side");
	OK(remainder_may_go_on(&node, 28, false, false), "a failure that left quorum is over");
	return tap_done();
}
