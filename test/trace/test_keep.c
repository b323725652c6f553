/* SPDX-License-Identifier: GPL-2.0-only */
/* test_keep.c - screenplays of a core log: other members keep the marks (lib/core/cml_keep.c). */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

#define CORE "core\nnosync\n"

#define ACTIVE_3 \
	"start 1\n" \
	"start 2\n" \
	"start 3\n" \
	"view 1 1 2 3 ...\n" \
	"flow ...\n" \
	ACTIVATE(1) ACTIVATE(2) ACTIVATE(3)

/* Node n is off, and nobody has heard its last words. */
#define DIES(n) \
	"stop " #n "\n" \
	"lose " #n "\n" \
	"lock free\n"

/* The answer waits for the keeper; what comes meanwhile goes with the next message. */
static const char answered[] =
	CORE ACTIVE_2
	"mark 1 3\n"
	"> 1 send MARKS all 0x8\n"
	"mark 1 5\n"
	"mark 1 6\n"
	"deliver\n"
	"> 2 send MARKS_ACK of 1\n"
	"deliver\n"
	"> 1 send MARKS all 0x68\n"
	"> 1 reply MARK_REGION 0\n"
	"deliver\n"
	"> 2 send MARKS_ACK of 1\n"
	"deliver\n"
	"> 1 reply MARK_REGION 0\n"
	"> 1 reply MARK_REGION 0\n"
	"# it has all of them: nothing is said\n"
	"mark 1 3\n"
	"> 1 reply MARK_REGION 0\n";

/* Node 1 coordinates, and node 3 has the marks of node 2. */
static const char merged[] =
	CORE ACTIVE_3
	"mark 2 3 ...\n"
	"flow ...\n"
	"mark 2 5 ...\n"
	"flow ...\n"
	DIES(2)
	"view 2 1 3 ...\n"
	"flow ...\n"
	"dead 1 2\n"
	"> 1 send MERGE_KEPT of 2\n"
	"deliver\n"
	"> 3 send MERGE of 2 0x28\n"
	"> 3 send MERGE of 2\n"
	"flow ...\n"
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 14\n"
	"count 3\n"
	"> 3 reply GET_SYNC_COUNT 0 14\n";

/* Whoever had them is dead, too. */
static const char both_die[] =
	CORE ACTIVE_3
	"mark 2 3 ...\n"
	"flow ...\n"
	"stop 3\n"
	DIES(2)
	"view 2 1 ...\n"
	"flow ...\n"
	"dead 1 2\n"
	"> 1 send MERGE of 2 0xffff\n"
	"dead 1 3\n"
	"> 1 send MERGE of 3 0xffff\n";

/* What was on its way to a keeper is told anew. */
static const char under_way[] =
	CORE ACTIVE_3
	"mark 1 3\n"
	"> 1 send MARKS all 0x8\n"
	DIES(2)
	"view 2 1 3 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver\n"
	"> 1 send MARKS all 0x8\n"
	"> 1 prove 2\n"
	"> 3 send MARKS all\n"
	"deliver\n"
	"> 3 send MARKS_ACK of 1\n"
	"deliver\n"
	"> 1 send MARKS_ACK of 3\n"
	"deliver\n"
	"> 1 reply MARK_REGION 0\n";

/* The keeper is gone before it was asked. */
static const char one_by_one[] =
	CORE ACTIVE_3
	"mark 2 3 ...\n"
	"flow ...\n"
	DIES(2)
	"view 2 1 3 ...\n"
	"flow ...\n"
	DIES(3)
	"view 3 1 ...\n"
	"flow ...\n"
	"dead 1 2\n"
	"> 1 send MERGE of 2 0xffff\n";

/* The keeper dies first, and node 2 tells its marks to another. What it had marked goes on. */
static const char next_keeper[] =
	CORE ACTIVE_3
	"mark 2 3 ...\n"
	"flow ...\n"
	DIES(3)
	"view 2 1 2 ...\n"
	"mark 2 3\n"
	"> 2 reply MARK_REGION 0\n"
	"mark 2 5\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver\n"
	"> 1 send MARKS all\n"
	"> 1 prove 3\n"
	"> 2 send MARKS all 0x8\n"
	"flow ...\n"
	DIES(2)
	"view 3 1 ...\n"
	"flow ...\n"
	"dead 1 2 ...\n"
	"flow ...\n"
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 14\n";

/*
 * For all that node 1 knows, node 2 has quorum as it has, and will have it fenced. It knows nothing
 * of region 5.
 */
static const char halves[] =
	CORE ACTIVE_2
	"mark 1 3 ...\n"
	"flow ...\n"
	DIES(2)
	"view 2 1 ...\n"
	"flow ...\n"
	"mark 1 3\n"
	"> 1 reply MARK_REGION 0\n"
	"mark 1 5\n"
	"wait 1000\n"
	"dead 1 2\n"
	"> 1 send MERGE_KEPT of 2\n"
	"deliver\n"
	"> 1 send MERGE of 2\n"
	"deliver\n"
	"> 1 send MERGED of 2\n"
	"deliver\n"
	"> 1 send MERGED_ACK\n"
	"> 1 reply MARK_REGION 0\n"
	"flow ...\n"
	"mark 1 6\n"
	"> 1 reply MARK_REGION 0\n";

/* Nodes 1 and 4 may have gone on meanwhile, until node 4 died. */
static const char no_quorum[] =
	CORE ACTIVE_2
	"mark 1 3 ...\n"
	"flow ...\n"
	DIES(1)
	"view 2 2 noquorum ...\n"
	"flow ...\n"
	"start 4\n"
	"view 3 2 4 ...\n"
	"flow ...\n"
	"dead 2 1\n"
	"> 2 send MERGE_KEPT of 1\n"
	"deliver\n"
	"> 2 send MERGE of 1 0xffff\n"
	"> 2 send MERGE of 1\n";

/* Its daemon is new, its kernel goes on: what is under way there is in /run. */
static const char new_daemon[] =
	CORE ACTIVE_2
	"mark 1 3 ...\n"
	"flow ...\n"
	DAEMON_1_DIES
	"view 2 2 ...\n"
	"flow ...\n"
	"start 1\n"
	"view 3 1 2 ...\n"
	"flow ...\n"
	ACTIVATE(1)
	DIES(1)
	"view 4 2 ...\n"
	"flow ...\n"
	"dead 2 1\n"
	"> 2 send MERGE_KEPT of 1\n"
	"deliver\n"
	"> 2 send MERGE of 1 0x8\n"
	"> 2 send MERGE of 1\n";

/* Nobody knows what is under way there. */
static const char no_file[] =
	CORE ACTIVE_2
	"mark 1 3 ...\n"
	"flow ...\n"
	DAEMON_1_DIES
	"forget 1\n"
	"view 2 2 ...\n"
	"flow ...\n"
	"start 1\n"
	"view 3 1 2 ...\n"
	"flow ...\n"
	"ctr 1 ...\n"
	ACTIVATE(1)
	"mark 1 5\n"
	"> 1 reply MARK_REGION 0\n"
	DIES(1)
	"view 4 2 ...\n"
	"flow ...\n"
	"dead 2 1\n"
	"> 2 send MERGE of 1 0xffff\n";

/* Idle marks go when the legs were flushed, and the keeper hears of it. */
static const char idle[] =
	CORE ACTIVE_2
	"legs 1 ...\n"
	"mark 1 3 ...\n"
	"flow ...\n"
	"clear 1 3 ...\n"
	"wait 5000 ...\n"
	"wait 5000 ...\n"
	"wait 5000\n"
	"> 1 flush\n"
	"mark 1 5\n"
	"> 1 send MARKS all 0x28\n"
	"deliver ...\n"
	"deliver ...\n"
	"flushed 1\n"
	"> 1 send MARKS all 0x20\n"
	"flow ...\n";

/* Marks that come all the time do not make what a joiner is told stale. */
static const char joiner[] =
	CORE ACTIVE_2_JOIN_3
	"deliver\n"
	"> 1 send STATE\n"
	"mark 2 5\n"
	"> 2 send MARKS all 0x20\n"
	"deliver\n"
	"> 1 send STATE\n"
	"deliver\n"
	"> 1 send MARKS_ACK of 2\n"
	"deliver\n"
	"> 1 send STATE_DONE\n"
	"flow ...\n";

int main(void)
{
	trace_play("a mark is answered when it is kept", answered);
	trace_play("the marks of a dead node, and no others, are merged", merged);
	trace_play("a node and its keeper die at once", both_die);
	trace_play("a view comes while marks are told", under_way);
	trace_play("a node dies, and then its keeper", one_by_one);
	trace_play("another keeper", next_keeper);
	trace_play("two halves with quorum", halves);
	trace_play("a keeper that was without quorum", no_quorum);
	trace_play("a daemon that restarts tells what is under way", new_daemon);
	trace_play("a daemon that knows nothing of its kernel tells nothing", no_file);
	trace_play("idle marks", idle);
	trace_play("a joiner", joiner);
	return tap_done();
}
