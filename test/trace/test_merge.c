/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_merge.c - screenplays of a node that is gone: whose word proves its death, what its slot
 * says, when the slot may be used again; and of the one who takes over from a coordinator.
 */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

/* Node 2 had marked region 3, and is gone; nothing is pending but the proof of its death. */
#define NODE_2_IS_GONE \
	"mark 2 3 ...\n" \
	"flow ...\n" \
	"stop 2\n" \
	"view 2 1 3 ...\n" \
	"flow ...\n"

#define ACTIVE_3 \
	"nosync\n" \
	ACTIVE_2_JOIN_3 \
	"flow ...\n"

/* Nodes 1 and 2 run; node 3 is in the cluster only. */
#define ACTIVE_2_OF_3 \
	"nosync\n" \
	"start 1\n" \
	"start 2\n" \
	"start 3\n" \
	"view 1 1 2 3 ...\n" \
	"flow ...\n" \
	ACTIVATE(1) ACTIVATE(2)

/* ---- proof ---- */

/* It has booted, which its lock proves; before that it may be another machine of that number. */
static const char back_without_lock[] =
	"nosync\n"
	ACTIVE_2
	"mark 2 3 ...\n"
	"flow ...\n"
	"stop 2\n"
	"start 2 2\n"
	"view 2 1 2 nolock ...\n"
	"flow ...\n"
	"wait 1000\n"
	"view 2 1 2 ...\n"
	"deliver ...\n"
	"deliver\n"
	"> 1 release 2\n"
	"> 1 read slot1\n";

/*
 * Another machine has the number of one that was never proven dead. Nobody is asked whether this
 * node is dead, nor is it killed for not coming back; what the other one had marked stays its own.
 */
static const char other_machine[] =
	"regions 8\n"
	REPLACED_1
	ACTIVATE(1)
	"wait 1000\n"
	"wait 100000\n"
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 8\n";

/* With node 2 in another machine's place: nor does a restart of its daemon prove anything. */
static const char newcomer_restarts[] =
	REPLACED_2
	"wait 100000\n"
	"stop 2\n"
	"view 3 1 ...\n"
	"flow ...\n"
	"wait 55000\n"
	"wait 5000\n"
	"> 1 kill 2\n"
	"> 1 prove 2\n";

/* ---- its slot ---- */

/* A page that is not exactly its own says nothing: all of it is dirty (L26). */
static const char damaged[] =
	ACTIVE_3 NODE_2_IS_GONE
	"spoil slot1\n"
	"dead 1 2\n"
	"> 1 read slot1\n"
	"disk 1\n"
	"> 1 send MERGE of 2 0xffff\n";

/* Whoever has not heard of the merge would take over without it (L6). */
static const char acknowledged[] =
	ACTIVE_3 NODE_2_IS_GONE
	"dead 1 2 ...\n"
	"disk 1 ...\n"
	"deliver ...\n"
	"disk 1\n"
	"> 1 send OOS_DURABLE\n"
	"deliver\n"
	"> 1 send MERGED of 2\n"
	"deliver\n"
	"> 1 send MERGED_ACK\n"
	"> 1 write sb1\n"
	"> 3 send MERGED_ACK\n"
	"deliver\n"
	"# of both\n"
	"deliver\n"
	"> 1 write slot1\n";

/* A page of zeros is under way to it (L8). */
static const char in_use[] =
	ACTIVE_2_OF_3 NODE_2_IS_GONE
	"dead 1 2 ...\n"
	"disk 1 ...\n"
	"deliver ...\n"
	"disk 1 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver\n"
	"> 1 write slot1\n"
	"ctr 3 ...\n"
	"resume 3 ...\n"
	"deliver ...\n"
	"disk 1 2 ...\n"
	"disk 1\n"
	"> 1 write sb1\n"
	"disk 1\n"
	"> 1 release 2\n"
	"> 1 send SLOT 2 for 3\n";

/* A core log has no slots on disk, and no node keeps the marks of one with the module (L25). */
static const char core[] =
	"core\n"
	"nosync\n"
	"poses 2\n"
	ACTIVE_2
	"stop 2\n"
	"view 2 1 ...\n"
	"flow ...\n"
	"dead 1 2 ...\n"
	"flow ...\n"
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 0\n";

/* ---- taking over ---- */

/* The former one may have writes under way as long as it has the lock (L7). */
static const char without_lock[] =
	"nosync\n"
	ACTIVE_2
	"stop 1\n"
	"view 2 2\n"
	"> 2 send HELLO\n"
	"> 2 send JOIN again with state\n"
	"> 2 own\n"
	"deliver\n"
	"deliver\n"
	"wait 1000\n";

/* What its predecessor wrote last is not known before it was read (L6). */
static const char before_it_has_read[] =
	ACTIVE_3
	"stop 1\n"
	"lock free\n"
	"view 2 2 3 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"own 2\n"
	"> 2 read sb0\n"
	"> 2 read sb1\n"
	"> 2 prove 1\n"
	"# a slot is free now: a change of the superblock\n"
	"presuspend 3 ...\n"
	"deliver ...\n"
	"postsuspend 3\n"
	"> 3 send LEAVE\n"
	"deliver\n"
	"> 3 reply POSTSUSPEND 0\n";

static const char oos_damaged[] =
	"nosync\n"
	ACTIVE_2
	"stop 1\n"
	"spoil oos\n"
	"lock free\n"
	"view 2 2 ...\n"
	"flow ...\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 0\n"
	"# it was told that all is in sync (L1)\n"
	"reload 2\n"
	"> 2 needs a resume\n";

/* ---- joining ---- */

/* Region 5 is in sync by the tables, and out of sync when they come. */
static const char stale[] =
	"nosync\n"
	ACTIVE_2_JOIN_3
	"disk 1 2 ...\n"
	"setsync 2 5 0 ...\n"
	"disk 2\n"
	"> 2 send OOS_SET 0x20\n"
	"> 2 send HEALTH\n"
	"> 2 reply SET_REGION_SYNC 0\n"
	"deliver 1\n"
	"> 1 send STATE\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver\n"
	"> 1 send STATE\n";

/*
 * Node 1 is cut off from node 2 and leaves: on disk its slot is free. It is back before node 2,
 * whose tables know nothing of that, has written anything (L9).
 */
static const char left_unheard[] =
	"nosync\n"
	ACTIVE_2
	"view 2 1 ...\n"
	"view 2 2 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"presuspend 1 ...\n"
	"deliver ...\n"
	"postsuspend 1\n"
	"> 1 release 2\n"
	"> 1 write sb1\n"
	"disk 1\n"
	"> 1 write sb0\n"
	"disk 1\n"
	"> 1 disown\n"
	"> 1 send LEAVE\n"
	"deliver ...\n"
	"view 3 1 2 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"resume 1\n"
	"> 1 send JOIN\n"
	"deliver\n"
	"own 2\n"
	"> 2 read sb0\n"
	"> 2 read sb1\n"
	"disk 2 2\n"
	"> 2 read oos\n"
	"disk 2\n"
	"> 2 send DISK_OOS\n"
	"deliver\n"
	"> 2 write oos\n"
	"> 2 write sb1\n"
	"disk 2 ...\n"
	"disk 2\n"
	"> 2 write sb0\n"
	"disk 2\n"
	"> 2 send STATE\n";

/* ---- partitions ---- */

/* Nodes 1 and 2 had quorum, and may have opened the log, written, and closed it. */
static const char went_on[] =
	START_3
	ACTIVATE(3)
	"view 2 3 noquorum ...\n"
	"view 2 1 2 ...\n"
	"flow ...\n"
	"view 3 1 2 3 ...\n"
	"flow\n"
	"> 3 fences itself\n";

/*
 * Without quorum nobody can prove that node 2 is dead, nor can it come back. When quorum is there
 * again, it may be a new boot whose corosync is up and whose cmirrord is not.
 */
static const char no_quorum_for_long[] =
	ACTIVE_2
	"stop 2\n"
	"lose 2\n"
	"view 2 1 ...\n"
	"flow ...\n"
	"wait 5000 ...\n"
	"view 3 1 noquorum ...\n"
	"flow ...\n"
	"wait 200000 ...\n"
	"flow ...\n"
	"view 4 1 ...\n"
	"flow ...\n"
	"wait 30000\n"
	"wait 25000\n"
	"wait 5000\n"
	"> 1 kill 2\n";

/* The dead daemon's node keeps the oos lock until it is fenced. */
static const char coordinator_stays_away[] =
	ACTIVE_2
	"stop 1\n"
	"lose 1\n"
	"view 2 2 ...\n"
	"flow ...\n"
	"wait 55000\n"
	"wait 5000\n"
	"> 2 kill 1\n";

/* Node 3 may have been fenced, and be starting again. Its time begins with the lock. */
static const char follower_gone_too[] =
	ACTIVE_3
	"stop 1\n"
	"lose 1\n"
	"view 2 2 3 ...\n"
	"flow ...\n"
	"stop 3\n"
	"lose 3\n"
	"view 3 2 ...\n"
	"flow ...\n"
	"wait 55000\n"
	"wait 5000\n"
	"> 2 kill 1\n"
	"lock free\n"
	"own 2 ...\n"
	"flow ...\n"
	"wait 55000\n"
	"wait 5000\n"
	"> 2 kill 3\n";

/* ---- a kernel that waits for work ---- */

/* It is told "none" while a view settles, and would not ask again. */
static const char woken[] =
	"regions 2\n"
	START_1 ACTIVATE(1)
	"legs 1 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"work 1 ...\n"
	"setsync 1 0 1 ...\n"
	"view 1 1 unusable ...\n"
	"work 1\n"
	"> 1 reply GET_RESYNC_WORK 0 0 0\n"
	"view 1 1\n"
	"> 1 wake\n";

int main(void)
{
	trace_play("who is back proves its death when it has its lock", back_without_lock);
	trace_play("who is in another machine's place is not killed for it", other_machine);
	trace_play("nor when its daemon is restarted", newcomer_restarts);
	trace_play("a damaged page of the dead is all dirty", damaged);
	trace_play("a slot is cleared when all have heard of its merge", acknowledged);
	trace_play("a slot that is being cleared is given to nobody", in_use);
	trace_play("a core log whose marks nobody keeps: all is out of sync", core);
	trace_play("who comes back after a time without quorum is not killed", no_quorum_for_long);
	trace_play("a coordinator whose daemon stays away is killed", coordinator_stays_away);
	trace_play("but no other node while it keeps the lock", follower_gone_too);
	trace_play("who takes over waits for the lock", without_lock);
	trace_play("who takes over writes nothing before it has read", before_it_has_read);
	trace_play("a damaged page of out-of-sync bits is all out of sync", oos_damaged);
	trace_play("tables that are stale when they come are not taken", stale);
	trace_play("a slot that is free on disk is written before its owner joins", left_unheard);
	trace_play("others had quorum meanwhile", went_on);
	trace_play("a kernel that was told \"no work\" is woken", woken);
	return tap_done();
}
