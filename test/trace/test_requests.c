/* SPDX-License-Identifier: GPL-2.0-only */
/* test_requests.c - screenplays of requests: what is told, what waits, what is repeated. */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

#define ONE_NODE \
	"nosync\n" START_1 ACTIVATE(1) \
	"legs 1 ...\n"

/*
 * Plain LVM has left this region out of sync, so leg B is syncing. Only then can an answer be 0, as
 * also after ACTIVE_2 on a blank log.
 */
#define SYNCING(region) "plain " #region "\n" ACTIVE_2

/* A write of node 1 to region 5 has failed, and it is not known yet on which leg. */
#define LEG_FAILS \
	"setsync 1 5 0 ...\n" \
	"flow ...\n"

/* ---- in sync? ---- */

/* 0 would make its kernel write one leg, without a mark. */
static const char good_legs[] =
	ACTIVE_2
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 1\n"
	"reload 2\n"
	"> 2 fits\n";

/* Between two questions of one pass a leg fails: the second gets the answer of the first (L2). */
static const char one_pass[] =
	ACTIVE_2
	"remote 2 3\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 0 0\n"
	LEG_FAILS
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 1\n"
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 1\n"
	"# the next pass\n"
	"work 2 ...\n"
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 0\n"
	"reload 2\n"
	"> 2 needs another table\n";

/* As LEG_FAILS, in a region that was in sync: both know, and its bit is not on disk yet. */
#define BIT_UNDER_WAY(region, last) \
	SYNCING(last) \
	"setsync 1 " #region " 0 ...\n" \
	"disk 1 ...\n" \
	"deliver\n" \
	"> 1 write oos\n" \
	"deliver ...\n"

/* A write that is told 0 is not marked: the bit has to stand for the mark (L27). */
static const char bit_under_way[] =
	BIT_UNDER_WAY(5, 15)
	"# a read is kept from the other leg at once\n"
	"insync 2 5\n"
	"> 2 reply IN_SYNC 0 0\n"
	"remote 2 5\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 0 5\n"
	"insync 2 5\n"
	"> 2 reply IN_SYNC 0 1\n"
	"insync 2 5\n"
	"> 2 reply IN_SYNC 0 1\n"
	"flow ...\n"
	"insync 2 5\n"
	"> 2 reply IN_SYNC 0 1\n"
	"# the next pass\n"
	"work 2 ...\n"
	"remote 2 5 ...\n"
	"insync 2 5 ...\n"
	"insync 2 5\n"
	"> 2 reply IN_SYNC 0 0\n";

/* Nor does a bit that the other half of a cluster of two may clear (L3). */
static const char bit_is_orphan[] =
	ACTIVE_2
	"setsync 2 5 0 ...\n"
	"flow ...\n"
	"view 2 2 ...\n"
	"flow ...\n"
	"remote 2 3\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 0 0\n"
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 1\n"
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 1\n";

/* A region that was never copied: with a write told 1, its reads could go to the other leg. */
static const char old_bit[] =
	ACTIVE_2
	"setsync 1 5 0 ...\n"
	"disk 1 ...\n"
	"deliver\n"
	"> 1 write oos\n"
	"deliver ...\n"
	"remote 2 3 ...\n"
	"insync 2 3 ...\n"
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 0\n";

/* A write to the first leg alone would get that leg's error (G5). */
static const char routed[] =
	ACTIVE_2
	LEG_FAILS
	"remote 2 3 ...\n"
	"count 2 ...\n"
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 1\n"
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 0\n"
	"# a write finds a hash entry and does not ask; the entry is freed, and a read asks\n"
	"remote 2 4 ...\n"
	"clear 2 4 ...\n"
	"insync 2 4\n"
	"> 2 reply IN_SYNC 0 0\n"
	"# a read of another region\n"
	"remote 2 3 ...\n"
	"insync 2 6\n"
	"> 2 reply IN_SYNC 0 0\n";

#define ASKS_5(what, a, b, c, d, e) \
	what #a " ...\n" what #b " ...\n" what #c " ...\n" what #d " ...\n" what #e " ...\n"
#define ASKS_10(what, n) \
	ASKS_5(what, n##0, n##1, n##2, n##3, n##4) ASKS_5(what, n##5, n##6, n##7, n##8, n##9)
#define ASKS_70(what) \
	ASKS_10(what, 1) ASKS_10(what, 2) ASKS_10(what, 3) ASKS_10(what, 4) ASKS_10(what, 5) \
	ASKS_10(what, 6) ASKS_10(what, 7)

/* Reads below the hint use up the tokens, too: the next one is a read all the same. */
static const char bit_and_reads[] =
	"regions 90\n"
	BIT_UNDER_WAY(85, 89)
	"remote 2 0 ...\n"
	ASKS_70("insync 2 ")
	"insync 2 85\n"
	"> 2 reply IN_SYNC 0 0\n"
	"# until there are writes in this pass, even if the one that asks has to wait\n"
	"view 2 1 2 unusable ...\n"
	"remote 2 85\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 1 85\n"
	"insync 2 85\n"
	"> 2 reply IN_SYNC 0 1\n";

/* More writes in one pass than there are tokens: any question may be of one. */
static const char bit_and_many[] =
	"regions 80\n"
	BIT_UNDER_WAY(5, 79)
	ASKS_70("remote 2 ")
	"remote 2 5 ...\n"
	"insync 2 5 ...\n"
	"insync 2 5\n"
	"> 2 reply IN_SYNC 0 1\n";

/* What it has copied is written to both legs, though nobody has heard that it is in sync (L1). */
static const char copied[] =
	START_1 ACTIVATE(1)
	"legs 1 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"work 1 ...\n"
	"setsync 1 0 1 ...\n"
	LEG_FAILS
	"insync 1 0\n"
	"> 1 reply IN_SYNC 0 1\n"
	"insync 1 1\n"
	"> 1 reply IN_SYNC 0 0\n";

/* Its kernel takes all below its hint for in sync, and does not ask before it writes (L1). */
static const char hinted[] =
	SYNCING(15)
	"remote 2 0\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 0 15\n"
	LEG_FAILS
	"insync 2 5\n"
	"> 2 reply IN_SYNC 0 1\n"
	"reload 2\n"
	"> 2 needs a resume\n";

/* So it may be with one that a former daemon has told. */
static const char replayed[] =
	SYNCING(15)
	DAEMON_2_RESTARTS
	ACTIVATE(2)
	LEG_FAILS
	"insync 2 5\n"
	"> 2 reply IN_SYNC 0 1\n";

/* A table that is loaded and not resumed: its hint would stay through the RESUME (L1). */
static const char loaded[] =
	ONE_NODE
	"ctr 1 101 ...\n"
	"count 1 101\n"
	"> 1 reply GET_SYNC_COUNT 0 0\n"
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 16\n";

/* ---- without quorum ---- */

/* Only what changes nothing, for others may go on without this node. */
static const char inquorate[] =
	ACTIVE_2
	"mark 1 3 ...\n"
	"flow ...\n"
	"view 2 1 noquorum ...\n"
	"flow ...\n"
	"# region 3 is marked, and out of sync; region 4 is not marked\n"
	"mark 1 3\n"
	"mark 1 4\n"
	"remote 1 4\n"
	"> 1 reply IS_REMOTE_RECOVERING 0 1 0\n"
	"view 3 1 ...\n"
	"flow\n"
	"> 1 reply MARK_REGION 0\n"
	"> 1 write slot0\n"
	"> 1 prove 2\n"
	"> 1 reply MARK_REGION 0\n";

static const char inquorate_in_sync[] =
	"nosync\n"
	ACTIVE_2
	"mark 1 3 ...\n"
	"flow ...\n"
	"view 2 1 noquorum ...\n"
	"flow ...\n"
	"mark 1 3\n"
	"> 1 reply MARK_REGION 0\n"
	"mark 1 4\n";

/* ---- asked again ---- */

/* The kernel gives up after 15 s, and waits for the answer to its new number only (D9). */
static const char again[] =
	ONE_NODE
	"mark 1 3\n"
	"> 1 write slot0\n"
	"wait 15000\n"
	"mark 1 3\n"
	"disk 1\n"
	"> 1 reply MARK_REGION 0\n";

/* Several threads of one device replay at once. */
static const char resumed_twice[] =
	ONE_NODE
	"resume 1\n"
	"> 1 reply RESUME 0\n";

/* ---- a write that failed ---- */

/* Its own mark says so until all know it; the answer does not wait for that (D13). */
static const char failed[] =
	ONE_NODE
	"setsync 1 5 0\n"
	"> 1 write slot0\n"
	"disk 1\n"
	"> 1 send OOS_SET 0x20\n"
	"> 1 send HEALTH\n"
	"> 1 reply SET_REGION_SYNC 0\n";

/* A full count would make dm-mirror forget the error, and acknowledge writes to one leg. */
static const char failed_count[] =
	ONE_NODE
	"setsync 1 5 0 ...\n"
	"disk 1 ...\n"
	"count 1\n"
	"> 1 reply GET_SYNC_COUNT 0 15\n"
	"# also in the next table\n"
	"hold 1\n"
	"presuspend 1 ...\n"
	"postsuspend 1 ...\n"
	"ctr 1 101 ...\n"
	"resume 1 101 ...\n"
	"count 1 101\n"
	"> 1 reply GET_SYNC_COUNT 0 15\n";

/* clvmd removes a lost first leg by itself only if no write can have reached that leg alone. */
static const char only_read[] =
	ACTIVE_2
	LEG_FAILS
	"insync 2 5\n"
	"> 2 reply IN_SYNC 0 0\n"
	"bypassed 2\n"
	"> 2 bypassed 0\n"
	"remote 2 5 ...\n"
	"insync 2 5 ...\n"
	"bypassed 2\n"
	"> 2 bypassed 1\n";

int main(void)
{
	trace_play("while all legs are good everything is in sync", good_legs);
	trace_play("an answer holds for a pass", one_pass);
	trace_play("a write is marked until its region is out of sync on disk", bit_under_way);
	trace_play("and while a lost coordinator may call it in sync", bit_is_orphan);
	trace_play("also as one of very many", bit_and_many);
	trace_play("a read is none, however many there are", bit_and_reads);
	trace_play("what is long out of sync waits for no other bit", old_bit);
	trace_play("what was copied and not released is in sync", copied);
	trace_play("under its hint a kernel is told that all is in sync", hinted);
	trace_play("a hint of a former daemon's time counts as the highest", replayed);
	trace_play("a table that is not resumed is told of nothing in sync", loaded);
	trace_play("without quorum nothing new is marked, or out of sync", inquorate);
	trace_play("without quorum what is marked and in sync may be written", inquorate_in_sync);
	trace_play("a request that is repeated is answered once", again);
	trace_play("a table that runs may be resumed again", resumed_twice);
	trace_play("a failed write is marked before it is answered", failed);
	trace_play("and lowers the sync count before its report is delivered", failed_count);
	trace_play("the first write of an out-of-sync region goes to all legs", routed);
	trace_play("a read of such a region bypasses no leg", only_read);
	return tap_done();
}
