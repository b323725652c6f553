/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * An outage of a log device, of a node's path to it, and of what was under way meanwhile: requests
 * that hang while others fail, and land when the device answers again.
 */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

/* Node 2 has marked region 3, and dies; node 1 waits for the proof. */
#define MARKED_2_DIES \
	ACTIVE_2 \
	"mark 2 3 ...\n" \
	"flow ...\n" \
	"stop 2\n" \
	"lose 2\n" \
	"view 2 1 ...\n" \
	"flow ...\n"

/* The write that clears the slot of a dead node lands when the node is back, and writes. */
static const char late_clear[] =
	"nosync\n"
	MARKED_2_DIES
	"dead 1 2\n"
	"> 1 read slot1\n"
	"disk 1 ...\n"
	"deliver\n"
	"> 1 write oos\n"
	"disk 1 ...\n"
	"deliver\n"
	"> 1 send MERGED of 2\n"
	"deliver\n"
	"> 1 send MERGED_ACK\n"
	"> 1 write sb1\n"
	"disk 1 ...\n"
	"deliver\n"
	"> 1 write slot1\n"
	"disk 1\n"
	"hang 1\n"
	LOG_1_FAILS
	"> 1 send LOG_HEALTH\n"
	"# the proof would keep node 2 out of all mirrors\n"
	"> 1 release 2\n"
	"wait 5000 ...\n"
	"flow ...\n"
	"start 2 2\n"
	"view 3 1 2 ...\n"
	"flow ...\n"
	ACTIVATE(2)
	"mark 2 7 ...\n"
	"flow ...\n"
	"land 1\n"
	"# node 2 has written region 7, and dies again\n"
	"stop 2\n"
	"lose 2\n"
	"view 4 1 ...\n"
	"flow ...\n"
	"dead 1 2 ...\n"
	"disk 1\n"
	"> 1 send MERGE of 2 0x80\n";

/* Node n's oldest c requests fail as often as they may, but for the last time. */
#define FAIL_ONCE(n, c) "fail " #n " " #c " ...\nwait 500 ...\n"
#define FAIL_IN_VAIN(n, c) \
	FAIL_ONCE(n, c) FAIL_ONCE(n, c) FAIL_ONCE(n, c) FAIL_ONCE(n, c) FAIL_ONCE(n, c) \
	FAIL_ONCE(n, c)

/* A path that is away for some seconds while marks are merged costs nothing. */
static const char in_merge[] =
	"nosync\n"
	MARKED_2_DIES
	"dead 1 2\n"
	"> 1 read slot1\n"
	FAIL_IN_VAIN(1, 1)
	"fail 1\n"
	"> 1 read classic\n"
	FAIL_IN_VAIN(1, 1)
	"fail 1\n"
	"> 1 send LOG_HEALTH\n"
	"> 1 release 2\n"
	"wait 5000 ...\n"
	"flow ...\n"
	"dead 1 2 ...\n"
	"disk 1\n"
	"> 1 send MERGE of 2 0x8\n";

/* But a page that alone cannot be read is all dirty. */
static const char bad_slot_page[] =
	"nosync\n"
	MARKED_2_DIES
	"dead 1 2 ...\n"
	FAIL_IN_VAIN(1, 1)
	"fail 1\n"
	"> 1 read classic\n"
	"disk 1\n"
	"> 1 send MERGE of 2 0xffff\n";

/* Of a large mirror more pages are wanted than can be read at once, and all of them fail. */
static const char in_large_merge[] =
	"regions 1100000\n"
	"nosync\n"
	MARKED_2_DIES
	"dead 1 2 ...\n"
	FAIL_IN_VAIN(1, 29)
	"fail 1\n"
	"> 1 read classic\n";

/* Node 1 hands over to node 2, which finds the device away, too. Nothing is damaged by that. */
static const char for_all[] =
	"nosync\n"
	ACTIVE_2
	LOG_1_FAILS
	"> 1 send LOG_HEALTH\n"
	"deliver ...\n"
	"deliver ...\n"
	"own 2\n"
	"> 2 read sb0\n"
	"> 2 read sb1\n"
	FAIL_IN_VAIN(2, 2)
	"fail 2\n"
	"> 2 read classic\n"
	"fail 2\n"
	FAIL_IN_VAIN(2, 1)
	"fail 2 ...\n"
	"# it is back for both\n"
	"wait 5000 ...\n"
	"flow ...\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 16\n";

/* But what alone cannot be read is damaged. */
static const char one_page[] =
	"nosync\n"
	ACTIVE_2
	DAEMON_1_DIES
	"view 2 2 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"own 2 ...\n"
	"disk 2 2\n"
	"> 2 read oos\n"
	FAIL_IN_VAIN(2, 1)
	"fail 2\n"
	"> 2 read classic\n"
	"disk 2\n"
	"> 2 read sb0\n"
	"> 2 read sb1\n"
	"disk 2 2\n"
	"> 2 read oos\n"
	FAIL_IN_VAIN(2, 1)
	"fail 2\n"
	"> 2 send DISK_OOS 0xffff\n"
	"> 2 send DISK_OOS\n";

/* The one whose log has failed is left alone: it is coordinator, and can read nothing. */
static const char alone[] =
	"nosync\n"
	ACTIVE_2
	LOG_1_FAILS
	"> 1 send LOG_HEALTH\n"
	"flow ...\n"
	"presuspend 2 ...\n"
	"postsuspend 2 ...\n"
	"flow\n"
	"> 2 disown\n"
	"> 2 send LEAVE\n"
	"> 1 own\n"
	"> 2 reply POSTSUSPEND 0\n"
	"wait 5000 ...\n"
	"flow ...\n"
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 16\n";

/* Node 2 takes over, hands over, and gets the role back; a read of its first attempt hangs. */
static const char read_hangs[] =
	"nosync\n"
	START_3
	ACTIVATE(1) ACTIVATE(2) ACTIVATE(3)
	DAEMON_1_DIES
	"view 2 2 3 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"own 2 ...\n"
	"disk 2 2\n"
	"> 2 read oos\n"
	"hang 2\n"
	"mark 2 5 ...\n"
	FAIL_IN_VAIN(2, 1)
	"fail 2 ...\n"
	"deliver\n"
	"> 2 send HANDOVER\n"
	"deliver\n"
	"> 2 disown\n"
	"> 3 own\n"
	"presuspend 3 ...\n"
	"postsuspend 3 ...\n"
	"deliver ...\n"
	"deliver\n"
	"> 2 own\n"
	"> 3 reply POSTSUSPEND 0\n"
	"own 2\n"
	"wait 5000 ...\n"
	"disk 2 2 ...\n"
	"land 2\n"
	"> 2 read sb0\n"
	"> 2 read sb1\n"
	"flow ...\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 16\n";

/*
 * A write to region 5 fails on a leg, and the table does not say so: it has just been told that its
 * log has failed. All is well again when it is exchanged.
 */
static const char failed_write[] =
	"nosync\n"
	ACTIVE_2
	"legs 2\n"
	"mark 2 5 ...\n"
	"flow ...\n"
	"mark 2 6 ...\n"
	FAIL_IN_VAIN(2, 1)
	"fail 2 ...\n"
	"wait 5000 ...\n"
	"flow ...\n"
	"clear 2 5 ...\n"
	"# not forgotten before its end, however long that takes\n"
	"wait 6000\n"
	"wait 6000\n"
	"ctr 2 101 ...\n"
	"presuspend 2 ...\n"
	"postsuspend 2\n"
	"> 2 flush\n"
	"deliver\n"
	"flushed 2\n"
	"> 2 send OOS_SET 0x60\n";

/* A daemon that can neither read its slot nor write it hears of a failed write: the others, too. */
static const char failed_unmarked[] =
	"nosync\n"
	ACTIVE_2
	"mark 2 5 ...\n"
	"flow ...\n"
	"stop 2\n"
	"start 2\n"
	"orphans 2 1 ...\n"
	"view 2 1 2 ...\n"
	"flow ...\n"
	"ctr 2 ...\n"
	"resume 2 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	FAIL_IN_VAIN(2, 1)
	"fail 2 ...\n"
	FAIL_IN_VAIN(2, 1)
	"fail 2 ...\n"
	"setsync 2 5 0\n"
	"> 2 send OOS_SET 0x20\n"
	"> 2 send HEALTH\n"
	"> 2 reply SET_REGION_SYNC -5\n";

/* Node 2 copies no more while its log is failed: its claim must not keep others from writing. */
static const char claim_ends[] =
	ACTIVE_2
	"legs 2\n"
	"wait 1000\n"
	"> 2 send PROPOSE 0 to 16\n"
	"deliver ...\n"
	"deliver ...\n"
	"work 2 ...\n"
	"mark 2 9 ...\n"
	FAIL_IN_VAIN(2, 1)
	"fail 2 ...\n"
	"setsync 2 0 1\n"
	"> 2 reply SET_REGION_SYNC 0\n"
	"> 2 flush\n"
	"flushed 2\n"
	"> 2 send RELEASE 0x1\n"
	"flow ...\n"
	"remote 1 5\n"
	"> 1 reply IS_REMOTE_RECOVERING 0 0 1\n";

/* Node 1 has given up to open the log, and leaves, when the device answers again. */
static const char given_up[] =
	START_2
	JOIN(1)
	"own 1 ...\n"
	"disk 1 3\n"
	"> 1 write oos\n"
	FAILS_IN_VAIN
	"fail 1\n"
	"wait 5000\n"
	"> 1 read classic\n"
	"hang 1\n"
	"wait 25000\n"
	"> 1 reply RESUME 0\n"
	"presuspend 1 ...\n"
	"postsuspend 1 ...\n"
	"wait 10000\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n"
	"land 1\n"
	"flow\n"
	"ctr 2 ...\n"
	"resume 2 ...\n"
	"deliver\n"
	"> 2 own\n"
	"own 2 ...\n";

/*
 * Node 2 leaves, and a write of its slot hangs; node 1 cannot write down in time what is marked
 * there. Nobody may get that slot before the write has landed.
 */
static const char slot_hangs[] =
	"nosync\n"
	START_3
	ACTIVATE(1) ACTIVATE(2)
	"legs 2\n"
	"mark 2 5 6 ...\n"
	"flow ...\n"
	"clear 2 6 ...\n"
	BATCH_FLUSHES(2)
	"flushed 2\n"
	"> 2 write slot1\n"
	"hang 2\n"
	"setsync 2 5 0 ...\n"
	"deliver\n"
	"> 1 write oos\n"
	"presuspend 2 ...\n"
	"postsuspend 2 ...\n"
	"flushed 2 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"wait 5000\n"
	"> 2 send OOS_SET 0x20\n"
	"deliver ...\n"
	"wait 5000\n"
	"> 2 reply POSTSUSPEND 0\n"
	"flow ...\n"
	ACTIVATE(3)
	"mark 3 7\n"
	"> 3 write slot2\n"
	"disk 3 ...\n"
	"land 2\n"
	"> 2 send LEAVE\n";

/*
 * Node 1 has written half of a superblock and hands over; node 2 goes on, and dies over another.
 * The next one goes where nothing good is.
 */
static const char torn_twice[] =
	"nosync\n"
	START_3
	ACTIVATE(1) ACTIVATE(2)
	"ctr 3 ...\n"
	"resume 3 ...\n"
	"deliver\n"
	"> 1 write sb1\n"
	FAIL_IN_VAIN(1, 1)
	"spoil sb1\n"
	"fail 1\n"
	"> 1 send LOG_HEALTH\n"
	"deliver\n"
	"> 1 send HANDOVER\n"
	"deliver\n"
	"> 1 disown\n"
	"> 2 own\n"
	"wait 5000 ...\n"
	"disk 1 ...\n"
	"own 2 ...\n"
	"disk 2 3 ...\n"
	"deliver ...\n"
	"deliver\n"
	"> 2 write oos\n"
	"> 2 write sb1\n"
	"disk 2\n"
	"disk 2\n"
	"> 2 write sb0\n"
	"spoil sb0\n"
	"stop 2\n"
	"lose 2\n"
	"lock free\n"
	"view 2 1 3 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"own 1\n"
	"> 1 read sb0\n"
	"> 1 read sb1\n"
	"> 1 prove 2\n"
	"disk 1 2\n"
	"> 1 read oos\n"
	"disk 1\n"
	"> 1 send DISK_OOS\n"
	"deliver\n"
	"> 1 write oos\n"
	"> 1 write sb0\n";

/* Node 1 is alone, its daemon is restarted under a table that runs, and reads in vain. */
#define REPLAY_READS \
	"nosync\n" \
	"start 1\n" \
	"view 1 1 ...\n" \
	"flow ...\n" \
	ACTIVATE(1) \
	DAEMON_1_DIES \
	"start 1\n" \
	"view 2 1 ...\n" \
	"flow ...\n" \
	JOIN(1) \
	"own 1 ...\n" \
	FAIL_IN_VAIN(1, 3)
#define REPLAY_FAILS \
	REPLAY_READS \
	"fail 1 3\n" \
	"> 1 reply RESUME 0\n"

static const char replay_suspends[] =
	REPLAY_FAILS
	"remote 1 3\n"
	"> 1 reply IS_REMOTE_RECOVERING 0 0 0\n"
	"mark 1 3\n"
	"> 1 reply MARK_REGION -5\n"
	"presuspend 1 ...\n"
	"postsuspend 1\n"
	"> 1 reply POSTSUSPEND 0\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n";

static const char replay_goes_on[] =
	REPLAY_FAILS
	"wait 10000 ...\n"
	"flow ...\n"
	"mark 1 3\n"
	"> 1 write slot0\n";

static const char replay_suspended_before[] =
	REPLAY_READS
	"presuspend 1 ...\n"
	"postsuspend 1 ...\n"
	"fail 1 2\n"
	"disk 1\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n";

int main(void)
{
	trace_play("a slot is free when nothing can land there any more", late_clear);
	trace_play("a short outage while marks are merged", in_merge);
	trace_play("a page of marks that cannot be read", bad_slot_page);
	trace_play("a short outage while the marks of a large mirror are merged", in_large_merge);
	trace_play("an outage that all nodes have damages nothing", for_all);
	trace_play("a page that alone cannot be read is damaged", one_page);
	trace_play("a coordinator whose log has failed waits for it", alone);
	trace_play("a read of an attempt that was given up is waited for", read_hangs);
	trace_play("a write that failed unheard with the log is no clean one", failed_write);
	trace_play("a failed write is told, though its mark is not durable", failed_unmarked);
	trace_play("a claim ends when its owner's log fails", claim_ends);
	trace_play("who leaves does not begin to open again", given_up);
	trace_play("who leaves keeps his slot while a write of it may land", slot_hangs);
	trace_play("a superblock is never written over the only good one", torn_twice);
	trace_play("a table that runs can be suspended when its log cannot be opened",
		   replay_suspends);
	trace_play("or goes on when the device is back", replay_goes_on);
	trace_play("who gives up opening for a table that has ended leaves",
		   replay_suspended_before);
	return tap_done();
}
