/* SPDX-License-Identifier: GPL-2.0-only */
/* test_members.c - screenplays of several nodes: claims, death, return, partition. */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

#define TWO_NODES \
	START_2 ACTIVATE(1) \
	"legs 1 ...\n" \
	ACTIVATE(2) \
	"legs 2 ...\n"

static const char frozen[] =
	TWO_NODES
	"# node 1 claims; from then on node 2 keeps its writes out\n"
	"wait 5000 ...\n"
	"flow ...\n"
	"remote 2 3\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 1 0\n"
	"remote 1 3\n"
	"> 1 reply IS_REMOTE_RECOVERING 0 0 0\n"
	"work 1\n"
	"> 1 reply GET_RESYNC_WORK 0 1 0\n"
	"# a mark in the claim waits for its page and for its VOID, never for the claim\n"
	"mark 2 3\n"
	"> 2 send VOID 3\n"
	"> 2 write slot1\n"
	"disk 2\n"
	"deliver 1\n"
	"deliver 2\n"
	"> 2 reply MARK_REGION 0\n";

static const char released[] =
	TWO_NODES
	"wait 5000 ...\n"
	"flow ...\n"
	"work 1 ...\n"
	"setsync 1 0 1 ...\n"
	"clear 1 0 ...\n"
	"# a suspend gives the rest back; what was copied is flushed before it is said\n"
	"presuspend 1\n"
	"> 1 send PRESUSPENDED\n"
	"> 1 reply PRESUSPEND 0\n"
	"> 1 flush\n"
	"deliver\n"
	"flushed 1\n"
	"> 1 send RELEASE 0x1\n"
	"deliver\n"
	"> 1 write oos\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 1\n";

static const char death[] =
	TWO_NODES
	"mark 2 3 4 ...\n"
	"flow ...\n"
	"# node 2 dies; its slot counts until it is proven dead\n"
	"stop 2\n"
	"view 2 1\n"
	"> 1 send HELLO\n"
	"> 1 send JOIN again with state\n"
	"flow\n"
	"> 1 prove 2\n"
	"# no claim while that is open\n"
	"wait 200\n"
	"work 1\n"
	"> 1 reply GET_RESYNC_WORK 0 0 0\n"
	"dead 1 2\n"
	"> 1 read slot1\n"
	"disk 1\n"
	"> 1 send MERGE of 2 0x18\n"
	"# out of sync is durable before the slot is given up\n"
	"deliver\n"
	"> 1 write oos\n"
	"disk 1\n"
	"> 1 send OOS_DURABLE\n"
	"deliver\n"
	"> 1 send MERGED of 2\n"
	"deliver\n"
	"> 1 send MERGED_ACK\n"
	"> 1 write sb1\n"
	"# the slot is cleared when all have acknowledged; the proof is held until it is\n"
	"disk 1\n"
	"> 1 write sb0\n"
	"deliver\n"
	"> 1 write slot1\n"
	"disk 1 2\n"
	"> 1 release 2\n";

static const char orphan[] =
	TWO_NODES
	"mark 2 3 ...\n"
	"flow ...\n"
	"# only the daemon of node 2 dies: its kernel writes on\n"
	"stop 2\n"
	"view 2 1 ...\n"
	"flow ...\n"
	"start 2\n"
	"orphans 2 1\n"
	"view 3 1 2\n"
	"> 1 send HELLO\n"
	"> 1 send JOIN again with state\n"
	"> 2 send HELLO with orphans\n"
	"flow\n"
	"> 1 release 2\n"
	"# between the replayed CTR and the delivery of JOIN nobody may take its slot for dead\n"
	"ctr 2\n"
	"> 2 reply CTR 0\n"
	"orphans 2 0\n"
	"resume 2 ...\n"
	"flow ...\n"
	"mark 2 3\n"
	"> 2 reply MARK_REGION 0\n";

static const char partition[] =
	"start 1\n"
	"start 2\n"
	"start 3\n"
	"start 4\n"
	"view 1 1 2 3 4 ...\n"
	"flow ...\n"
	ACTIVATE(1) ACTIVATE(2)
	"# two halves, both without quorum, both of them count view 2\n"
	"view 2 1 3 noquorum ...\n"
	"view 2 2 4 noquorum ...\n"
	"flow ...\n"
	"# they meet: the side without node 1 is stale, and nobody merges the slot of its kernel\n"
	"view 3 1 2 3 4\n"
	"> 1 send HELLO\n"
	"> 1 send JOIN again with state\n"
	"> 2 send HELLO\n"
	"> 2 send JOIN again with state\n"
	"> 3 send HELLO\n"
	"> 4 send HELLO\n"
	"flow\n"
	"> 2 fences itself\n"
	"wait 200\n";

/*
 * Nodes 1 and 2 are cut apart, both with quorum. Node 1 leaves, and opens the log again: one write
 * is left to do. Node 2 has the state all the time.
 */
#define OPENS_AGAIN \
	"nosync\n" \
	ACTIVE_2 \
	"view 2 1 ...\n" \
	"view 2 2 ...\n" \
	"deliver ...\n" \
	"deliver ...\n" \
	"deliver ...\n" \
	"deliver ...\n" \
	"presuspend 1 ...\n" \
	"deliver ...\n" \
	"postsuspend 1 ...\n" \
	"disk 1 2 ...\n" \
	"deliver ...\n" \
	"resume 1 ...\n" \
	"deliver ...\n" \
	"own 1 ...\n" \
	"disk 1 5 ...\n"

#define IS_ONE_LOG \
	"roles 1\n" \
	"> 1 coordinator 1\n" \
	"roles 2\n" \
	"> 2 coordinator 1\n"

/* They meet, and it has opened the log before it hears of that state. */
static const char open_early[] =
	OPENS_AGAIN
	"view 3 1 2 ...\n"
	"disk 1\n"
	"late 2\n"
	"flow ...\n"
	IS_ONE_LOG;

/* It has said so before they meet, and it is delivered then. */
static const char open_old[] =
	OPENS_AGAIN
	"disk 1\n"
	"> 1 send SLOT 0 for 1\n"
	"view 3 1 2 ...\n"
	"late 1\n"
	"late 2\n"
	"flow ...\n"
	IS_ONE_LOG;

/*
 * Node 3 is the one that opens it again, and node 1 joins. All take node 3 for one with the state,
 * and so does node 1, when node 2, which has it, leaves.
 */
static const char open_void[] =
	START_3
	ACTIVATE(3) ACTIVATE(2)
	"view 2 2 ...\n"
	"view 2 1 3 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"presuspend 3 ...\n"
	"deliver ...\n"
	"postsuspend 3 ...\n"
	"disk 3 2 ...\n"
	"deliver ...\n"
	"resume 3 ...\n"
	"deliver ...\n"
	JOIN(1)
	"own 3 ...\n"
	"disk 3 5 ...\n"
	"disk 3\n"
	"> 3 send SLOT 0 for 3\n"
	"view 3 1 2 3 ...\n"
	"late 3\n"
	"deliver\n"
	"deliver\n"
	"deliver\n"
	"deliver\n"
	"> 3 disown\n"
	"deliver\n"
	"deliver\n"
	"deliver\n"
	"presuspend 2 ...\n"
	"deliver ...\n"
	"postsuspend 2\n"
	"> 2 disown\n"
	"> 2 send LEAVE\n"
	"deliver\n"
	"> 2 reply POSTSUSPEND 0\n"
	"> 3 own\n"
	"flow ...\n"
	"roles 1\n"
	"> 1 coordinator 3\n";

/* Node 2 is refused while the superblock that names its slot hangs; node 3 is let in. */
static const char joiner_left[] =
	"nosync\n"
	START_3
	ACTIVATE(1) JOIN(2)
	"hang 1\n"
	"wait 30000\n"
	"> 2 reply RESUME 0\n"
	"> 2 send LEAVE\n"
	"flow\n"
	"land 1 ...\n"
	"flow ...\n"
	JOIN(3)
	"flow\n"
	"> 1 write sb1\n"
	"> 1 send SLOT 1 for 3\n"
	"> 1 send STATE\n"
	"> 1 send STATE\n"
	"> 3 read slot1\n"
	"> 1 send STATE_DONE\n"
	"> 3 reply RESUME 0\n"
	"> 3 send RESUMED\n";

/* Nodes 2 and 3 wait for the state when nobody is left that has it: node 2 founds, for both. */
static const char founder_died[] =
	"nosync\n"
	START_3
	JOIN(1) JOIN(2) JOIN(3)
	DAEMON_1_DIES
	"view 2 2 3 ...\n"
	"flow ...\n"
	"mark 3 5\n"
	"> 3 write slot1\n"
	"disk 3\n"
	"> 3 reply MARK_REGION 0\n";

static const char last_left[] =
	"nosync\n"
	START_3
	ACTIVATE(1)
	"legs 1\n"
	"mark 1 3 ...\n"
	"flow ...\n"
	"presuspend 1 ...\n"
	"postsuspend 1 ...\n"
	JOIN(2) JOIN(3)
	"flow ...\n"
	"wait 10000 ...\n"
	"flow ...\n"
	"mark 3 5 ...\n"
	"disk 3\n"
	"> 3 reply MARK_REGION 0\n";

/* Node 1 was cut off, and is back in the view in which node 4 has just started. */
static const char newcomer_in_merge[] =
	"nosync\n"
	START_3 ACTIVATE(1) ACTIVATE(2) ACTIVATE(3)
	"view 2 1 noquorum ...\n"
	"view 4 2 3 ...\n"
	"flow ...\n"
	"start 4\n"
	"view 6 1 2 3 4 ...\n"
	"flow\n"
	"> 1 fences itself\n"
	"wait 200\n";

/*
 * A cluster of three is switched off. Node 2 has left, cleanly, and then its corosync: node 1 has
 * no quorum, and a file system to write back. The cluster layer calls that a remainder.
 */
static const char last_one[] =
	"nosync\n"
	ACTIVE_2
	"setsync 1 5 0 ...\n"
	"flow ...\n"
	"presuspend 2 ...\n"
	"postsuspend 2 ...\n"
	"flow ...\n"
	"dtr 2 ...\n"
	"stop 2\n"
	"view 2 1 ...\n"
	"flow ...\n"
	"view 3 1 remainder ...\n"
	"flow ...\n"
	"remote 1 7 ...\n"
	"mark 1 7\n"
	"> 1 write slot0\n"
	"disk 1\n"
	"> 1 reply MARK_REGION 0\n"
	"mark 1 5\n"
	"> 1 reply MARK_REGION 0\n";

/* But not who was cut off, also from a node that has nothing active. */
static const char cut_off[] =
	"nosync\n"
	START_2 ACTIVATE(1)
	"view 2 1 noquorum ...\n"
	"flow ...\n"
	"mark 1 7\n"
	"wait 1000\n";

int main(void)
{
	trace_play("a claim freezes, a mark breaks it", frozen);
	trace_play("a claim is released after a flush", released);
	trace_play("a dead node is merged in order", death);
	trace_play("a daemon returns to its kernel", orphan);
	trace_play("two halves that count alike", partition);
	trace_play("who opens a log hears first whether somebody has the state", open_early);
	trace_play("also if he had said that it is open in another view", open_old);
	trace_play("who is waited for because of that opens it when nobody else can", open_void);
	trace_play("a joiner that has given up keeps nobody out", joiner_left);
	trace_play("a founder dies: all joiners get in", founder_died);
	trace_play("the last member leaves: all joiners get in", last_left);
	trace_play("a node that has just started speaks for no side", newcomer_in_merge);
	trace_play("the last one writes back, also where it is out of sync", last_one);
	trace_play("who was cut off does not", cut_off);
	return tap_done();
}
