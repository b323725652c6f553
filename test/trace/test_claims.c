/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_claims.c - screenplays of claims: what keeps a region out of one, when there is none, and
 * what its release may call in sync.
 */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

/* Node 2's table ends, its marks cannot be flushed: region 3 is out of sync, no leg has failed. */
#define LEAVES_3_OUT_OF_SYNC \
	"mark 2 3 ...\n" \
	"flow ...\n" \
	"clear 2 3 ...\n" \
	"presuspend 2 ...\n" \
	"deliver ...\n" \
	"postsuspend 2 ...\n" \
	"flow ...\n"

/* All regions are out of sync; a claim of node 1 comes next. */
#define CLAIM_IS_DUE \
	"legs 1 ...\n" \
	"wait 1000\n" \
	"> 1 send PROPOSE 0 to 16\n" \
	"deliver\n"

/* ---- the first claim ---- */

static const char all_joined[] =
	ACTIVE_2
	"legs 1 ...\n"
	"wait 100\n"
	"> 1 send PROPOSE 0 to 16\n";

static const char one_may_join[] =
	START_3 ACTIVATE(1) ACTIVATE(2)
	"legs 1 ...\n"
	"wait 900\n"
	"wait 100\n"
	"> 1 send PROPOSE 0 to 16\n";

/* A node has room for two claims. */
static const char third_claim[] =
	ACTIVE_2
	"legs 1 ...\n"
	"forge 1 1 ...\n"
	"forge 1 2 ...\n"
	"forge 1 3 ...\n"
	"deliver ...\n" "deliver ...\n" "deliver ...\n"	/* node 2 acknowledges each */
	"deliver ...\n" "deliver ...\n"
	"deliver\n"
	"> 1 send RELEASE 0x0\n";

/* ---- what is held ---- */

/* Its kernel may write what it was told it may, as long as its pass goes on (L2). */
static const char told[] =
	ACTIVE_2
	"remote 2 3\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 0 0\n"
	CLAIM_IS_DUE
	"> 2 send ACK 0x8\n";

#define ASK(r) "remote 2 " #r " ...\n"
#define ASK_10(t) ASK(t##0) ASK(t##1) ASK(t##2) ASK(t##3) ASK(t##4) ASK(t##5) ASK(t##6) ASK(t##7) \
	ASK(t##8) ASK(t##9)

/* More than can be remembered: it may write any region. */
static const char told_too_much[] =
	"regions 100\n"
	ACTIVE_2
	ASK_10(3) ASK_10(4) ASK_10(5) ASK_10(6) ASK_10(7) ASK_10(8) ASK_10(9)
	"legs 1 ...\n"
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 100\n"
	"deliver\n"
	"> 2 send ACK 0xffffffffffffffff\n";

/* The mark waits, for the view is not usable any more when the claim comes. */
static const char asked[] =
	ACTIVE_2
	"legs 1 ...\n"
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 16\n"
	"view 1 1 2 unusable ...\n"
	"mark 2 3\n"
	"deliver\n"
	"> 2 send ACK 0x8\n";

/* Both daemons die while node 2 copies region 0: nobody remembers its claim, its kernel goes on. */
static const char copying[] =
	ACTIVE_2
	"legs 2 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"work 2\n"
	"> 2 reply GET_RESYNC_WORK 0 1 0\n"
	"stop 1\n"
	"stop 2\n"
	"lock free\n"
	"start 1\n"
	"start 2\n"
	"view 2 1 2 ...\n"
	"flow ...\n"
	ACTIVATE(1) ACTIVATE(2)
	"presuspend 1 ...\n"
	"flow ...\n"
	"postsuspend 1 ...\n"
	"flow ...\n"
	"resume 1 ...\n"
	"flow ...\n"
	"# it is past what its former daemon told it\n"
	"mark 2 5 ...\n"
	"flow ...\n"
	"remote 2 6 ...\n"
	CLAIM_IS_DUE
	"> 2 send ACK 0x61\n";

/* A hint above all regions: its kernel asks nothing before it writes them (L1). */
static const char hinted[] =
	"nosync\n"
	ACTIVE_2
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 16\n"
	"legs 1 ...\n"
	LEAVES_3_OUT_OF_SYNC
	"resume 2 ...\n"
	"flow ...\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 15\n"
	"# nor does it ask for work: a claim of it would never end\n"
	"wait 1000\n"
	"wait 1000\n"
	"legs 2\n"
	"> 2 send PROPOSE 3 to 16\n"
	"deliver\n"
	"> 1 send ACK 0x1fff\n";

/* Told "not in sync" while a leg had failed: it writes one leg without a mark, as long as it is. */
static const char one_legged[] =
	ACTIVE_2
	"legs 1 ...\n"
	"setsync 1 5 0 ...\n"
	"flow ...\n"
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 0\n"
	"# no claims while a leg has failed (L29)\n"
	"wait 1000\n"
	"wait 1000\n"
	"presuspend 1 ...\n"
	"flow ...\n"
	"postsuspend 1 ...\n"
	"flow ...\n"
	"ctr 1 101 ...\n"
	"resume 1 101 ...\n"
	"flow ...\n"
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 16\n"
	"deliver\n"
	"> 2 send ACK 0xffff\n";

/* Its daemon was replaced in the middle of a pass, and what that was told is not known (D8). */
static const char replayed[] =
	ACTIVE_2
	DAEMON_2_RESTARTS
	ACTIVATE(2)
	"remote 2 3 ...\n"
	CLAIM_IS_DUE
	"> 2 send ACK 0xffff\n";

/* ---- when there is none ---- */

/* A table with other legs is not admitted at all (L12). */
static const char other_legs[] =
	START_2 ACTIVATE(1)
	"otherlegs\n"
	JOIN(2)
	"flow\n"
	"wait 30000\n"
	"> 2 reply RESUME 0\n"
	"> 2 send LEAVE\n"
	"mark 2 3\n"
	"> 2 reply MARK_REGION -5\n";

static const char suspended[] =
	ACTIVE_2
	"presuspend 2 ...\n"
	"flow ...\n"
	"legs 1 ...\n"
	"wait 1000\n"
	"wait 1000\n";

/* The others' writes must not wait for what a kernel has not begun (D5). */
static const char given_back[] =
	ACTIVE_2
	"legs 1 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"work 1\n"
	"> 1 reply GET_RESYNC_WORK 0 1 0\n"
	"remote 2 3\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 1 0\n"
	"presuspend 2 ...\n"
	"deliver\n"
	"> 1 send GIVEBACK from 1\n"
	"deliver\n"
	"remote 2 3\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 0 0\n";

/* Its daemon is gone, its kernel may be copying for as long as it likes (L5). */
static const char of_the_gone[] =
	ACTIVE_2
	"legs 2 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"work 2 ...\n"
	"stop 2\n"
	"view 2 1 ...\n"
	"flow ...\n"
	"remote 1 3\n"
	"> 1 reply IS_REMOTE_RECOVERING 0 1 0\n";

/* Its daemon is back: the copy that its kernel has ended ends the claim. */
static const char adopted[] =
	"regions 1\n"
	ACTIVE_2
	"legs 2 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"work 2 ...\n"
	"stop 2\n"
	"view 2 1 ...\n"
	"flow ...\n"
	"start 2\n"
	"orphans 2 1\n"
	"view 3 1 2 ...\n"
	"flow ...\n"
	"ctr 2 ...\n"
	"orphans 2 0 ...\n"
	"resume 2 ...\n"
	"flow ...\n"
	"remote 1 0\n"
	"> 1 reply IS_REMOTE_RECOVERING 0 1 0\n"
	"setsync 2 0 1\n"
	"> 2 reply SET_REGION_SYNC 0\n"
	"> 2 flush\n"
	"flushed 2\n"
	"> 2 send RELEASE 0x1\n";

/* ---- releases ---- */

/* One region, which node 1 copies. */
#define ONE_IS_COPIED \
	"regions 1\n" \
	ACTIVE_2 \
	"legs 1 ...\n" \
	"wait 1000 ...\n" \
	"flow ...\n" \
	"work 1\n" \
	"> 1 reply GET_RESYNC_WORK 0 1 0\n"

#define IS_RELEASED \
	"setsync 1 0 1\n" \
	"> 1 reply SET_REGION_SYNC 0\n" \
	"> 1 flush\n" \
	"flushed 1\n" \
	"> 1 send RELEASE 0x1\n" \
	"flow ...\n"

static const char alone[] =
	ONE_IS_COPIED IS_RELEASED
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 1\n";

static const char written[] =
	ONE_IS_COPIED
	"mark 2 0 ...\n"
	"flow ...\n"
	IS_RELEASED
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 0\n";

/* Node 2 has a failed write there: out of sync was set before the release, and stays (L3). */
static const char set_again[] =
	ONE_IS_COPIED
	"setsync 2 0 0 ...\n"
	"flow ...\n"
	IS_RELEASED
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 0\n";

/* What node 2 has marked since nobody knows yet (L3). */
static const char unproven[] =
	ONE_IS_COPIED
	"stop 2\n"
	"view 2 1 ...\n"
	"flow ...\n"
	IS_RELEASED
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 0\n";

/*
 * The nodes are cut apart, both with quorum. Node n writes the region and is suspended before it is
 * proven dead. Its mark would go with the suspend, as a region out of sync needs none.
 */
#define WRITTEN_APART(n) \
	"view 2 1 ...\n" \
	"view 2 2 ...\n" \
	"flow ...\n" \
	"legs " #n " ...\n" \
	"mark " #n " 0 ...\n" \
	"flow ...\n" \
	"clear " #n " 0 ...\n" \
	"presuspend " #n " ...\n" \
	"postsuspend " #n " ...\n" \
	"flow ...\n" \
	"stop " #n "\n"

#define MARK_IS_FOUND \
	"dead 1 2\n" \
	"> 1 read slot1\n" \
	"disk 1\n" \
	"> 1 send MERGE of 2 0x1\n"

/* By node 2, while the copy was under way. */
static const char written_apart[] =
	ONE_IS_COPIED
	WRITTEN_APART(2) MARK_IS_FOUND;

/* By node 2, which has not heard that it is in sync now: so on one leg only. */
static const char released_unheard[] =
	ONE_IS_COPIED
	"setsync 1 0 1 ...\n"
	"flushed 1\n"
	"> 1 send RELEASE 0x1\n"
	"miss 2\n"
	"flow ...\n"
	WRITTEN_APART(2) MARK_IS_FOUND;

/* By node 1, which has the oos lock, while node 2 copies: its mark may go, for the disk says it. */
static const char written_by_owner[] =
	"regions 1\n"
	ACTIVE_2
	"legs 2 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"work 2 ...\n"
	WRITTEN_APART(1)
	"show 1\n"
	"> slot0\n"
	"> oos 0\n"
	"lock free\n"
	"flow ...\n"
	"dead 2 1 ...\n"
	"flow ...\n"
	"setsync 2 0 1 ...\n"
	"flushed 2\n"
	"> 2 send RELEASE 0x1\n"
	"flow ...\n"
	"count 2\n"
	"> 2 reply GET_SYNC_COUNT 0 0\n";

static const char unflushed[] =
	ONE_IS_COPIED
	"setsync 1 0 1 ...\n"
	"unflushed 1\n"
	"> 1 send RELEASE 0x0\n";

static const char failed[] =
	ONE_IS_COPIED
	"setsync 1 0 0\n"
	"> 1 reply SET_REGION_SYNC 0\n"
	"> 1 send OOS_SET 0x1\n"
	"> 1 send HEALTH\n"
	"> 1 send RELEASE 0x0\n";

/* An answer that the kernel repeats, or that is of another time, ends no copy (L4). */
static const char echo[] =
	ACTIVE_2
	"legs 1 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"work 1 ...\n"
	"setsync 1 5 1 ...\n"
	"setsync 1 0 1 ...\n"
	"presuspend 1 ...\n"
	"deliver ...\n"
	"flushed 1\n"
	"> 1 send RELEASE 0x1\n";

int main(void)
{
	trace_play("the copy begins once every node has joined", all_joined);
	trace_play("it waits a second for a node that may join", one_may_join);
	trace_play("a forged third claim is released", third_claim);
	trace_play("what a kernel was told it may write is held", told);
	trace_play("so is all, when that was too much to remember", told_too_much);
	trace_play("so is what it waits to mark", asked);
	trace_play("so is what it copies for a claim that nobody remembers", copying);
	trace_play("a kernel with a high hint holds all, and gets no claim", hinted);
	trace_play("so does a table that may write one leg", one_legged);
	trace_play("so does one whose daemon was replaced", replayed);
	trace_play("no claims between tables of different legs", other_legs);
	trace_play("no claims while somebody suspends", suspended);
	trace_play("what is not begun is given back then", given_back);
	trace_play("the claim of one whose daemon is gone stays closed", of_the_gone);
	trace_play("it ends when he is back", adopted);
	trace_play("a copy is released", alone);
	trace_play("a region written meanwhile stays out of sync", written);
	trace_play("so does one that was set out of sync meanwhile", set_again);
	trace_play("so does all while a slot is unproven", unproven);
	trace_play("so does what was written by a node that was cut off", written_apart);
	trace_play("also if that node had not heard of a release", released_unheard);
	trace_play("also if it had the oos lock", written_by_owner);
	trace_play("so does what could not be flushed", unflushed);
	trace_play("so does what could not be copied", failed);
	trace_play("only what was handed out is copied", echo);
	return tap_done();
}
