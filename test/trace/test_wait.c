/* SPDX-License-Identifier: GPL-2.0-only */
/* test_wait.c - why recovery waits, and the confirmation that a replaced machine is off. */
#include "test/lib/tap.h"
#include "test/trace/legs_script.h"
#include "test/trace/trace.h"

static const char confirmed[] =
	REPLACED_2 ACTIVATE(2)
	"waits 1\n"
	"> 1 waits: machine-replaced 2\n"
	"waits 2\n"
	"> 2 waits: machine-replaced 2\n"
	"confirm 1 1\n"
	"confirm 2 2\n"
	"waits 2\n"
	"> 2 waits: machine-replaced 2\n"
	"confirm 1 2\n"
	"> 1 read slot1\n"
	"waits 1\n"
	"> 1 waits: merge 1\n"
	"disk 1\n"
	"> 1 send MERGE of 2 0x8\n"
	"flow ...\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 15\n"
	"waits 2\n"
	"> 2 waits: needs-resume 1\n";

static const char own_id[] =
	REPLACED_1
	ACTIVATE(1)
	"waits 1\n"
	"> 1 waits: machine-replaced 1\n"
	"confirm 1 1\n"
	"> 1 read slot0\n"
	"flow ...\n"
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 15\n";

static const char no_fencing_bypass[] =
	"nosync\n"
	ACTIVE_2
	"waits 1\n"
	"confirm 1 2\n"
	"stop 2\n"
	"view 2 1 ...\n"
	"waits 1\n"
	"> 1 waits: membership 0\n"
	"flow ...\n"
	"confirm 1 2\n"
	"waits 1\n"
	"> 1 waits: fencing 2\n"
	"start 2 2 9\n"
	"view 3 1 2 ...\n"
	"flow ...\n"
	"waits 1\n"
	"> 1 waits: machine-replaced 2\n";

static const char replaced_twice[] =
	REPLACED_2 ACTIVATE(2)
	"confirm 1 2 ...\n"
	"flow ...\n"
	"stop 2\n"
	"start 2 3 8\n"
	"view 3 1 2 ...\n"
	"flow ...\n"
	"waits 1\n"
	"> 1 waits: machine-replaced 2\n";

static const char next_coordinator[] =
	REPLACED_2 ACTIVATE(2)
	"confirm 2 2\n"
	"presuspend 1 ...\n"
	"postsuspend 1 ...\n"
	"flow ...\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 15\n";

static const char members[] =
	ACTIVE_2_JOIN_3
	"waits 1\n"
	"> 1 waits: joining 3\n"
	"flow ...\n"
	"waits 1\n"
	"presuspend 2 ...\n"
	"flow ...\n"
	"waits 1\n"
	"> 1 waits: suspending 2\n"
	"view 2 1 unusable noquorum ...\n"
	"waits 1\n"
	"> 1 waits: no-quorum 0\n";

static const char log_write[] =
	"nosync\n"
	START_1 ACTIVATE(1)
	"suspect 1 8 ...\n"
	"deliver ...\n"
	"waits 1\n"
	"> 1 waits: log-write 1\n"
	FAILS_IN_VAIN
	"fail 1 ...\n"
	"deliver ...\n"
	"waits 1\n"
	"> 1 waits: log-failed 1\n";

/* Leg B returns, and node 2 has the layout without it. */
static const char legs_differ[] =
	START_2 TARGET(1) DO("ksays 1 2") "ctr 2 ...\n" DO("pin 2") DO("wait 2000") REACH(2)
	IS("waits 1", "1 waits: legs-differ 2");

static const char stalled[] =
	START_1
	"poses 1\n"
	ACTIVATE(1)
	"pause 1 1 ...\n"
	"flow ...\n"
	"wait 100000 ...\n"
	"waits 1\n"
	"> 1 waits: paused 0\n"
	"pause 1 0 ...\n"
	"flow ...\n"
	"wait 59000 ...\n"
	"waits 1\n"
	"wait 1000 ...\n"
	"waits 1\n"
	"> 1 waits: stalled 0\n";

/* Both superblocks are damaged, and node 2 leaves before its boot id is known. */
static const char unknown_boot[] =
	"nosync\n"
	ACTIVE_2
	"stop 1\n"
	"stop 2\n"
	"spoil sb0\n"
	"spoil sb1\n"
	"start 1 2\n"
	"start 2 2\n"
	"lock free\n"
	"view 2 1 2 ...\n"
	"stop 2\n"
	"lose 2\n"
	"view 3 1 ...\n"
	"flow ...\n"
	ACTIVATE(1)
	"confirm 1 2\n"
	"wait 1000\n"
	"waits 1\n"
	"> 1 waits: fencing 2\n";

int main(void)
{
	trace_play("only the confirmation of that node, on the coordinator, starts the merge",
		   confirmed);
	trace_play("a new machine recovers the dirty regions of its own node id", own_id);
	trace_play("a confirmation does not replace fencing, and is not kept for later",
		   no_fencing_bypass);
	trace_play("a second replacement needs its own confirmation", replaced_twice);
	trace_play("the next coordinator uses the confirmation that it received",
		   next_coordinator);
	trace_play("a joining node, a suspending node and lost quorum are named", members);
	trace_play("a pending log write is named, and so is its failure", log_write);
	trace_play("a node with other legs is named", legs_differ);
	trace_play("a minute without progress is a stall, unless it was a pause", stalled);
	trace_play("a node with an unknown boot id still has to be fenced", unknown_boot);
	return tap_done();
}
