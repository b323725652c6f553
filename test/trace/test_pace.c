/* SPDX-License-Identifier: GPL-2.0-only */
/* test_pace.c - screenplays of a resync: how much is claimed, and how often, when nodes write. */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

/* Node 2 has marks that keep all but region 0 out of claims; it does not claim: it has no legs. */
#define START \
	"regions 12\n" \
	ACTIVE_2 \
	"mark 2 1 2 3 4 5 6 ...\n" \
	"mark 2 7 8 9 10 11 ...\n" \
	"flow ...\n" \
	"legs 1 ...\n"

/* A claim is granted, and its first region copied, which takes this long; all of it is released. */
#define CLAIM_TAKES(ms) \
	"deliver ...\n" \
	"deliver\n" \
	"> 1 wake\n" \
	"work 1 ...\n" \
	"wait " #ms " ...\n" \
	"setsync 1 0 1 ...\n" \
	"flushed 1 ...\n"

static const char idle[] =
	START
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 12\n"
	CLAIM_TAKES(300)
	"deliver\n"
	"> 1 write oos\n"
	"> 1 send PROPOSE 1 to 12\n";

static const char busy[] =
	START
	"busy 2\n"
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 12\n"
	CLAIM_TAKES(300)
	"deliver\n"
	"> 1 write oos\n"
	"disk 1 ...\n"
	"flow ...\n"
	"# half as much as took too long, after eleven times as long\n"
	"wait 3000\n"
	"> 1 write oos\n"
	"disk 1\n"
	"wait 299\n"
	"wait 1\n"
	"> 1 send PROPOSE 1 to 7 patience 1000\n"
	"# all of it is written: in vain\n"
	"deliver\n"
	"wait 1000\n"
	"> 2 send ACK busy 0x3f\n"
	"deliver\n"
	"> 1 wake\n"
	"> 1 send RELEASE 0x0\n"
	"deliver\n"
	"# it grows a little, and asks for more patience\n"
	"wait 9999\n"
	"wait 1\n"
	"> 1 send PROPOSE 7 to 12 patience 4000\n"
	"# nobody writes any more: nobody has to wait\n"
	"idle 2\n"
	"deliver\n"
	"wait 4000\n"
	"> 2 send ACK 0x1f\n"
	"deliver\n"
	"> 1 wake\n"
	"> 1 send RELEASE 0x0\n"
	"> 1 send PROPOSE 1 to 7\n"
	"flow ...\n"
	"# but for what has been claimed in vain too often\n"
	"wait 1000\n"
	"> 1 send PROPOSE 7 to 12 patience 1000\n";

static const char contended[] =
	START
	"# without a writer: three claims in vain, then it asks for patience\n"
	"mark 2 0 ...\n"
	"flow ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 12 patience 1000\n";

/* Node 2 never ceases to write region 3: it would leave every claim (hazard D2). */
static const char hot[] =
	"regions 4\n"
	ACTIVE_2
	"mark 2 0 1 2 3 ...\n"
	"flow ...\n"
	"legs 1 ...\n"
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 4\n"
	"flow ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 4 patience 1000\n"
	"deliver\n"
	"remote 2 3\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 1 0\n"
	"clear 2 0 1 2\n"
	"> 2 reply CLEAR_REGION 0\n"
	"# the writes under way have ended, and new ones were told to wait\n"
	"clear 2 3\n"
	"> 2 reply CLEAR_REGION 0\n"
	"> 2 send ACK 0x0\n"
	"deliver\n"
	"> 1 wake\n";

/* Node 1 proposes a claim of four regions while node 2 writes all of them. */
#define CLAIM_OF_WRITTEN \
	"regions 4\n" \
	ACTIVE_2 \
	"mark 2 0 1 2 3 ...\n" \
	"flow ...\n" \
	"legs 1 ...\n" \
	"wait 1000 ...\n" \
	"flow ...\n" \
	"wait 1000 ...\n" \
	"flow ...\n" \
	"wait 1000 ...\n" \
	"flow ...\n" \
	"wait 1000 ...\n"

/* A write under way there has no end: the claim goes on without it. */
static const char too_hot[] =
	CLAIM_OF_WRITTEN
	"deliver\n"
	"clear 2 0 ...\n"
	"wait 1000\n"
	"> 2 send ACK 0xe\n"
	"deliver\n"
	"> 1 wake\n"
	"work 1\n"
	"> 1 reply GET_RESYNC_WORK 0 1 0\n";

/* Nor has any other write there: who waited for the claim gets his turn before the next one. */
static const char in_vain[] =
	CLAIM_OF_WRITTEN
	"deliver ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 2900\n"
	"wait 100\n"
	"> 1 send PROPOSE 0 to 4 patience 4000\n";

/* A suspend waits for the writes that were told to wait (hazard D5). */
static const char hot_suspend[] =
	CLAIM_OF_WRITTEN
	"deliver\n"
	"presuspend 2\n"
	"> 2 send PRESUSPENDED\n"
	"> 2 reply PRESUSPEND 0\n"
	"> 2 send ACK 0xf\n";

/*
 * Node 2 was told that all is in sync: its kernel does not ask before it writes region 3, and will
 * not until it is resumed. Node 3 need not wait for that with its writes to region 4.
 */
static const char unresumed[] =
	"nosync\n"
	START_3
	ACTIVATE(1) ACTIVATE(2) ACTIVATE(3)
	"legs 1\n"
	"count 2 ...\n"
	"mark 3 3 4 ...\n"
	"mark 2 3 ...\n"
	"flow ...\n"
	"stop 3\n"
	"lose 3\n"
	"view 2 1 2 ...\n"
	"flow ...\n"
	"dead 1 3 ...\n"
	"flow ...\n"
	"start 3 2\n"
	"view 3 1 2 3 ...\n"
	"flow ...\n"
	ACTIVATE(3)
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000\n"
	"> 1 send PROPOSE 3 to 16 patience 1000\n"
	"deliver\n"
	"> 2 send ACK 0x1fff\n"
	"> 3 send ACK 0x0\n";

/* Node 2's mark was on its way when region 1 was claimed: it has left the claim, and is hot. */
static const char hot_voided[] =
	"regions 4\n"
	ACTIVE_2
	"mark 2 0 1 2 3 ...\n"
	"flow ...\n"
	"legs 1 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"clear 2 1 ...\n"
	"remote 2 1 ...\n"
	"wait 1000 ...\n"
	"deliver ...\n"
	"mark 2 1\n"
	"> 2 send VOID 1\n"
	"deliver\n"
	"> 2 reply MARK_REGION 0\n"
	"clear 2 0 2 3\n"
	"> 2 reply CLEAR_REGION 0\n"
	"> 2 send ACK 0x2\n";

/* Both nodes have the module, and propose the same range. */
static const char collision[] =
	"regions 12\n"
	"short 4\n"
	START_2 TARGET(1) TARGET(2)
	"legs 1 ...\n"
	"legs 2 ...\n"
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 4\n"
	"> 2 send PROPOSE 0 to 4\n"
	"deliver ...\n"
	"deliver ...\n"
	"wait 100\n"
	"> 2 send PROPOSE 4 to 8\n";

int main(void)
{
	trace_play("nobody writes: one claim follows the other", idle);
	trace_play("a node writes: smaller claims, a rest, patience", busy);
	trace_play("claims in vain: patience", contended);
	trace_play("a region that is written all the time comes to rest for a claim", hot);
	trace_play("if it does not in time, it leaves the claim", too_hot);
	trace_play("writers get their turn between two claims in vain", in_vain);
	trace_play("nor while somebody suspends", hot_suspend);
	trace_play("nor for a kernel that does not ask", unresumed);
	trace_play("nor for what has left the claim", hot_voided);
	trace_play("the loser of two proposals soon takes the next range", collision);
	return tap_done();
}
