/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The coordinator hands over its role: because its own path to the log device has failed, or
 * because a member with a lower id is there.
 */
#include "test/lib/tap.h"
#include "test/trace/legs_script.h"
#include "test/trace/trace.h"

/* Without it nobody would be let in, and nothing merged, until somebody mends node 1's path. */
static const char log_fails[] =
	"nosync\n"
	START_3
	ACTIVATE(1) ACTIVATE(2)
	LOG_1_FAILS
	"> 1 send LOG_HEALTH\n"
	"deliver\n"
	"> 1 send HANDOVER\n"
	"deliver\n"
	"> 1 disown\n"
	"> 2 own\n"
	"flow ...\n"
	"# node 2 lets node 3 in\n"
	ACTIVATE(3)
	"mark 3 5\n"
	"> 3 write slot2\n"
	"disk 3\n"
	"> 3 reply MARK_REGION 0\n"
	"# node 3 has been told whose log is not well, and takes over from node 2\n"
	"roles 3\n"
	"> 3 coordinator 2, log failed on 1\n"
	"stop 2\n"
	"lose 2\n"
	"view 2 1 3 ...\n"
	"roles 1\n"
	"> 1 coordinator 3, log failed on 1\n"
	"roles 3\n"
	"> 3 coordinator 3, log failed on 1\n";

/* Nobody has to say that the path is back. The table was told of the failure: it has to go. */
static const char log_is_back[] =
	"nosync\n"
	ACTIVE_2
	LOG_1_FAILS
	"> 1 send LOG_HEALTH\n"
	"flow ...\n"
	"roles 2\n"
	"> 2 coordinator 2, log failed on 1\n"
	"reload 1\n"
	"> 1 needs another table\n"
	"wait 5000\n"
	"> 1 read classic\n"
	"fail 1\n"
	"wait 5000\n"
	"> 1 read sb0\n"
	"disk 1\n"
	"> 1 write slot0\n"
	"> 1 send LOG_HEALTH\n"
	"# well again, and the lowest\n"
	"flow ...\n"
	"roles 2\n"
	"> 2 coordinator 1\n"
	"mark 1 7\n"
	"> 1 write slot0\n"
	"disk 1\n"
	"> 1 reply MARK_REGION 0\n";

#define FAILS_AGAIN(region) "mark 1 " #region " ...\n" FAILS_IN_VAIN "fail 1 ...\n" "flow ...\n"

/* Writers wait for the next look: only a device that has not served at all is looked at later. */
static const char log_fails_again[] =
	"nosync\n"
	ACTIVE_2
	FAILS_AGAIN(3)
	"wait 5000\n"
	"> 1 read classic\n"
	"flow ...\n"
	FAILS_AGAIN(5)
	"wait 5000\n"
	"wait 5000\n"
	"> 1 read classic\n"
	"flow ...\n"
	"wait 15000 ...\n"
	"flow ...\n"
	FAILS_AGAIN(7)
	"wait 5000\n"
	"> 1 read classic\n";

/* A superblock that was not written whole is written again before the other copy is touched. */
static const char superblock_again[] =
	"nosync\n"
	"start 1\n"
	"start 2\n"
	"view 1 1 2 ...\n"
	"flow ...\n"
	ACTIVATE(1)
	"ctr 2 ...\n"
	"resume 2 ...\n"
	"deliver\n"
	"> 1 write sb1\n"
	FAILS_IN_VAIN
	"fail 1 ...\n"
	"wait 5000\n"
	"> 1 read classic\n"
	"disk 1\n"
	"> 1 write sb1\n";

/* Who is in the new view may never have heard it. */
static const char in_vain[] =
	"nosync\n"
	ACTIVE_2
	LOG_1_FAILS
	"> 1 send LOG_HEALTH\n"
	"deliver\n"
	"> 1 send HANDOVER\n"
	"view 2 1 2 ...\n"
	"deliver\n"
	"roles 1\n"
	"> 1 coordinator 1, log failed on 1\n"
	"roles 2\n"
	"> 2 coordinator 1, log failed on 1\n"
	"flow ...\n"
	"roles 2\n"
	"> 2 coordinator 2, log failed on 1\n";

static const char lower[] =
	"nosync\n"
	START_2
	ACTIVATE(2)
	"roles 2\n"
	"> 2 coordinator 2\n"
	ACTIVATE(1)
	"roles 2\n"
	"> 2 coordinator 1\n"
	"mark 1 3 ...\n"
	"flow ...\n"
	"# nothing became out of sync by it\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 16\n";

/* Node 1 leaves and joins in one view, and its log fails again: that is news for the others. */
static const char again[] =
	"nosync\n"
	"start 1\n"
	"start 2\n"
	"view 1 1 2 ...\n"
	"flow ...\n"
	ACTIVATE(1) ACTIVATE(2)
	LOG_1_FAILS
	"> 1 send LOG_HEALTH\n"
	"flow ...\n"
	"presuspend 1 ...\n"
	"postsuspend 1 ...\n"
	"flow ...\n"
	"dtr 1 ...\n"
	ACTIVATE(1)
	"roles 2\n"
	"> 2 coordinator 2\n"
	"mark 1 3 ...\n"
	FAILS_IN_VAIN
	"fail 1\n"
	"> 1 reply MARK_REGION -5\n"
	"> 1 send LOG_HEALTH\n"
	"flow ...\n"
	"roles 2\n"
	"> 2 coordinator 2, log failed on 1\n";

/* Node 2 marks without a pause: there is always a page of its slot under way. */
static const char busy[] =
	"nosync\n"
	START_2
	ACTIVATE(2)
	JOIN(1)
	"disk 2 2 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"mark 2 3\n"
	"> 2 write slot0\n"
	"deliver\n"
	"> 1 own\n"
	"> 2 disown\n";

/* What is out of sync may be in sync before the hand-over is heard, and be wrong on disk. */
static const char lower_waits[] =
	START_2
	ACTIVATE(2)
	ACTIVATE(1)
	"roles 2\n"
	"> 2 coordinator 2\n";

/* The last page after a resync hangs on a copy. Its failure lets node 2 come to rest. */
static const char late_write[] =
	"regions 1\n"
	"logapart\n"
	START_2 ACTIVATE(2) ACTIVATE(1)
	"legs 1 ...\n"
	DO("wait 1000")
	"work 1 ...\n"
	"setsync 1 0 1 ...\n"
	"flushed 1 ...\n"
	"deliver ...\n"
	"disk 2 ...\n"
	"deliver ...\n"
	"disk 2 2 ...\n"
	DO("hang 2")
	DO("error 2 2")
	IS("states 1", "current failed")
	IS("roles 1", "1 coordinator 2")
	DO("land 2")
	IS("roles 1", "1 coordinator 1");

/* A superblock for a joiner hangs, and then the coordinator's path fails (L7). */
static const char write_keeps_lock[] =
	"nosync\n"
	ACTIVE_2_JOIN_3
	"hang 1\n"
	LOG_1_FAILS
	"> 1 send LOG_HEALTH\n"
	"deliver\n"
	"> 1 send HANDOVER\n"
	"deliver\n"
	"> 2 own\n"
	"land 1\n"
	"> 1 disown\n";

int main(void)
{
	trace_play("a coordinator whose log fails hands over", log_fails);
	trace_play("a log device that answers again is taken up", log_is_back);
	trace_play("one that fails again after a while is looked at as soon", log_fails_again);
	trace_play("a superblock that failed is written again first", superblock_again);
	trace_play("a hand-over of a view that is over is void", in_vain);
	trace_play("a lower member takes over", lower);
	trace_play("a new member whose log fails says so again", again);
	trace_play("the lock does not wait for marks", busy);
	trace_play("not while anything is out of sync", lower_waits);
	trace_play("or a late write would keep the lock from the commit", late_write);
	trace_play("the lock waits for a write to a shared area", write_keeps_lock);
	return tap_done();
}
