/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_leave.c - screenplays of the end of a table: what of its marks may be forgotten, who makes
 * the classic area right again, and when the lock of the log goes.
 */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

/* Node 1 runs alone, all in sync; region 3 was written, and the write has ended. */
#define WRITTEN \
	"nosync\n" START_1 ACTIVATE(1) \
	"legs 1 ...\n" \
	"mark 1 3 ...\n" \
	"flow ...\n" \
	"clear 1 3 ...\n"

#define SUSPENDS \
	"presuspend 1 ...\n" \
	"deliver ...\n" \
	"postsuspend 1\n" \
	"> 1 flush\n"

#define IS_OUT_OF_SYNC \
	"flow ...\n" \
	"show 1\n" \
	"> slot0\n" \
	"> oos 3\n"

/* ---- flushes ---- */

/* No leg is to blame, so the next flush counts. */
static const char batch[] =
	WRITTEN BATCH_FLUSHES(1)
	"unflushed 1\n"
	"wait 5000\n"
	"> 1 flush\n"
	"flushed 1\n"
	"> 1 write slot0\n";

/* The disk says it once, so no later flush counts, and the region is copied. */
static const char batch_of_leg[] =
	WRITTEN BATCH_FLUSHES(1)
	"error 1 2\n"
	"> 1 send LEG_REPORT\n"
	"unflushed 1\n"
	"flow ...\n"
	"wait 5000\n"
	"> 1 flush\n"
	"flushed 1\n"
	SUSPENDS
	"flushed 1\n"
	"> 1 send OOS_SET 0x8\n"
	IS_OUT_OF_SYNC;

/* Region 3 is written again while the legs are flushed: that write is not (L11). */
static const char written_again[] =
	WRITTEN
	BATCH_FLUSHES(1)
	"mark 1 3 ...\n"
	"clear 1 3 ...\n"
	"flushed 1\n"
	"wait 5000\n"
	"wait 1000\n"
	"> 1 flush\n"
	"flushed 1\n"
	"> 1 write slot0\n";

/* Region 4 has been written since, and all the time (L11). */
static const char written_on[] =
	WRITTEN
	"mark 1 4 ...\n"
	"flow ...\n"
	BATCH_FLUSHES(1)
	"flow ...\n"
	"show 1\n"
	"> slot0 4\n"
	"> oos\n";

static const char unflushed[] =
	WRITTEN SUSPENDS
	"unflushed 1\n"
	"> 1 send OOS_SET 0x8\n"
	IS_OUT_OF_SYNC;

/* A leg that hangs holds no suspend (D6). */
static const char hangs[] =
	WRITTEN SUSPENDS
	"wait 4000\n"
	"wait 1000\n"
	"> 1 send OOS_SET 0x8\n"
	IS_OUT_OF_SYNC;

/* What the module hands back is marked until it is flushed, or out of sync. */
static const char handed_back[] =
	"nosync\n" START_1
	"kctr 1 100 ...\n"
	"legs 1 ...\n"
	"klook 1 100 2 2 0 ...\n"
	"flow ...\n"
	"kwrite 1 8\n"
	"klook 1 100 5 4 8 ...\n"
	"deliver ...\n"
	"disk 1\n"
	"unflushed 1\n"
	"> 1 send OOS_SET 0x8\n"
	IS_OUT_OF_SYNC;

/* Its POSTSUSPEND was lost with its daemon: a table that is gone writes no more (D8). */
static const char gone[] =
	WRITTEN
	"mark 1 4 ...\n"
	"flow ...\n"
	"dtr 1\n"
	"> 1 flush\n"
	"flushed 1\n"
	"> 1 write slot0\n";

/* But one that was told of a log failure has not reported its failed writes (L27). */
static const char gone_failed[] =
	"nosync\n"
	START_1 ACTIVATE(1)
	"legs 1 ...\n"
	"mark 1 3 ...\n"
	FAILS_IN_VAIN
	"fail 1 ...\n"
	"wait 5000 ...\n"
	"flow ...\n"
	"dtr 1 ...\n"
	"flushed 1\n"
	"> 1 send OOS_SET 0x8\n";

/* A core log, and the module hands nothing back: any of its writes may have failed (L27). */
static const char core_gone[] =
	"core\n"
	"nosync\n"
	START_2 ACTIVATE(2)
	"kctr 1 100 ...\n"
	"legs 1 ...\n"
	"klook 1 100 2 2 0 ...\n"
	"flow ...\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 16\n"
	"dtr 1 100 ...\n"
	"flow ...\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 0\n";

/* The same if the table has ended while its restarted cmirrord was joining. */
static const char core_ends_in_join[] =
	"core\n"
	"nosync\n"
	ACTIVE_2
	"stop 2\n"
	"start 2\n"
	"orphans 2 1 ...\n"
	"view 2 1 2 ...\n"
	"flow ...\n"
	JOIN(2)
	"orphans 2 0 ...\n"
	"presuspend 2 ...\n"
	"postsuspend 2 ...\n"
	"flow ...\n"
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 0\n";

/* ---- who exports ---- */

/* What is out of sync cannot be told in time: the mark stays, and the classic area is poisoned. */
static const char marked[] =
	WRITTEN SUSPENDS
	"unflushed 1\n"
	"> 1 send OOS_SET 0x8\n"
	"wait 10000\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n";

/* Node 1 has left, and its lock has not come yet. */
static const char no_lock[] =
	"nosync\n"
	ACTIVE_2
	"presuspend 1 ...\n"
	"deliver ...\n"
	"postsuspend 1\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n"
	"deliver\n"
	"> 1 reply POSTSUSPEND 0\n"
	"> 2 own\n"
	"presuspend 2 ...\n"
	"deliver ...\n"
	"postsuspend 2\n"
	"wait 10000\n"
	"> 2 disown\n"
	"> 2 send LEAVE\n";

/* Not the last, for node 2 may run; but nobody else is there to write that this slot is clean. */
static const char signed_off[] =
	"nosync\n"
	ACTIVE_2
	"stop 2\n"
	"view 2 1 ...\n"
	"flow ...\n"
	"presuspend 1 ...\n"
	"flow ...\n"
	"postsuspend 1\n"
	"> 1 release 2\n"
	"> 1 write sb1\n"
	"disk 1\n"
	"> 1 write sb0\n"
	"disk 1\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n";

/* The bits of the classic area first, then the header that says that they count. */
static const char half_exported[] =
	WRITTEN SUSPENDS
	"flushed 1\n"
	"> 1 write slot0\n"
	"disk 1\n"
	"> 1 write classic\n"
	"disk 1\n"
	"> 1 write classic\n"
	"stop 1\n"
	REBOOT_1 JOIN(1)
	"own 1 ...\n"
	"disk 1 3\n"
	"> 1 read oos\n";

/* ---- the lock ---- */

/* Nothing of ours may land after it has gone (L7). */
static const char under_way[] =
	WRITTEN SUSPENDS
	"flushed 1\n"
	"> 1 write slot0\n"
	"wait 10000\n"
	"> 1 reply POSTSUSPEND 0\n"
	"disk 1\n"
	"> 1 write sb1\n"
	"disk 1\n"
	"> 1 write sb0\n"
	"disk 1\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n";

/* Only a member can have a copy dropped. The classic area may be plain LVM's by then (L16). */
static const char export_under_way[] =
	WRITTEN SUSPENDS
	"flushed 1\n"
	"> 1 write slot0\n"
	"disk 1\n"
	"> 1 write classic\n"
	"wait 10000\n"
	"> 1 reply POSTSUSPEND 0\n"
	"disk 1\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n";

/* Nor does anybody hear that we have left, while we write out-of-sync bits. */
static const char out_of_sync_under_way[] =
	"nosync\n"
	ACTIVE_2
	"setsync 2 5 0 ...\n"
	"disk 2 ...\n"
	"deliver\n"
	"> 1 write oos\n"
	"deliver ...\n"
	"presuspend 1 ...\n"
	"deliver ...\n"
	"postsuspend 1\n"
	"disk 1\n"
	"> 1 send OOS_DURABLE\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n";

int main(void)
{
	trace_play("a mark stays when the legs were not flushed", batch);
	trace_play("and through later flushes, if a leg has failed it", batch_of_leg);
	trace_play("so it does when its region is written meanwhile", written_again);
	trace_play("or has been all the time", written_on);
	trace_play("at the end its region is out of sync then", unflushed);
	trace_play("a flush that never ends is not waited for", hangs);
	trace_play("so it is with the marks of the module", handed_back);
	trace_play("a table that is gone has nothing under way", gone);
	trace_play("of a core log the others hear that all is out of sync then", core_gone);
	trace_play("also if it ends during the join", core_ends_in_join);
	trace_play("nobody exports with a mark", marked);
	trace_play("nobody exports without the lock", no_lock);
	trace_play("who leaves alone signs off its slot", signed_off);
	trace_play("half an export does not count", half_exported);
	trace_play("the lock goes after the last write", under_way);
	trace_play("an export that hangs keeps its node, and ends there", export_under_way);
	trace_play("who leaves has written all", out_of_sync_under_way);
	trace_play("a failed table goes without a suspend: out of sync", gone_failed);
	return tap_done();
}
