/* SPDX-License-Identifier: GPL-2.0-only */
/* Leg states: failure, return, and the start with a leg missing. Masks: 1 is leg A, 2 is leg B. */
#include "test/lib/tap.h"
#include "test/trace/legs_script.h"
#include "test/trace/trace.h"

static const char three_steps[] =
	TWO_MODULES
	"cut 1 1\n"
	IS("ksays 2 1", "2 write slot32\n> 2 write slot32")	/* the tests of both legs */
	IS("disk 2 2", "2 send LEG_REPORT")
	"deliver 2 ...\n"
	IS("klegs 2", "writes 3, reads 2, keeps marks")
	IS("states 2", "failed current, waits for 1")
	"flow ...\n"
	IS("klegs 1", "writes 2, reads 2, keeps marks")
	IS("states 2", "failed current");

static const char returns[] =
	TWO_MODULES LOSE(1) DO("wait 2000")
	IS("copies 1", "differ")
	DO("reach 1 1")
	IS("states 1", "failed current")
	REACH(1)
	IS("klegs 2", "writes 3, reads 2, keeps marks")
	DO("ksays 1 0 1")
	IS("states 1", "rebuilding current")
	DO("ksays 2 0 1")
	IS("states 1", "current current")
	IS("klegs 2", "writes 3, reads 3")
	IS("copies 1", "equal");

static const char missed[] =
	TWO_MODULES "kmarks 1 3\n" LOSE(2)
	IS("states 2", "current failed, missed 2")
	DO("wait 2000") REACH(2) "kmarks 2 6\n" JOINED(2)
	IS("states 1", "current rebuilding, missed 3")
	IS("klegs 1", "writes 3, reads 1");

/* Node 2 still flushes only leg A when node 1 writes region 2 to both legs. */
static const char missed_flush[] =
	NEW TARGET(1) DO("ksays 1 2") "ctr 2 ...\n" DO("pin 2") DO("wait 2000") REACH(2)
	DO("ksays 1 0 2")
	IS("states 1", "current rebuilding, waits for 2")
	"kmarks 1 4\n" DO("pin 2")
	IS("states 1", "current rebuilding, missed 1");

static const char flaps[] =
	TWO_MODULES LOSE(2) DO("wait 2000") REACH(2) LOSE(2) REACH(2) DO("wait 3000")
	IS("states 1", "current failed")
	DO("wait 1000")
	IS("states 1", "current rebuilding");

static const char split[] =
	TWO_MODULES
	"cut 1 2\ncut 2 1\n"
	"ksays 2 1 ...\ndisk 2 2 ...\n" DO("ksays 1 2")
	IS("states 2", "failed current, 1 cut off")
	IS("roles 2", "2 coordinator 2, log failed on 1")
	IS("klegs 2", "writes 2, reads 2, keeps marks");

static const char site_lost[] =
	TWO_MODULES
	"stop 1\nlock free\ncut 2 1\n" DO("view 2 2")
	IS("states 2", "failed current, waits for 1")
	IS("klegs 2", "writes 3, reads 2, keeps marks")
	DO("dead 2 1")
	IS("klegs 2", "writes 2, reads 2, keeps marks")
	"waits 2\n";

static const char daemon_away[] =
	TWO_MODULES
	"stop 1\nlock free\ncut 1 1\ncut 2 1\n" DO("view 2 2")
	"start 1\norphans 1 1 ...\n" DO("view 3 1 2")
	IS("states 2", "failed current, waits for 1")
	"kctr 1 100 ...\n" DO("klook 1 100 3 0 0")
	IS("klegs 1", "writes 2, reads 2, keeps marks");

#define OLD_SNAPSHOT TWO_MODULES "snapshot 1\n" DO("kticks 2")

static const char restored[] =
	OLD_SNAPSHOT LOSE(2) "restore 1\n" DO("wait 2000") REACH(2)
	IS("states 1", "current rebuilding, missed 16");

static const char restored_while_stopped[] =
	OLD_SNAPSHOT POWER_CUT(2, 0) "restore 1\n" DO("pin 1 1")
	IS("states 1", "current failed, missed 16");

/* Node 2 runs on alone. That is undone, node 1 starts, and B returns to node 2's last state. */
#define UNDONE(clock) \
	SUSPEND(1) DO("kticks 2") DO("kticks 2") DO("kticks 2") "snapshot 1\n" \
	POWER_CUT(2, 0) "undo 1\n" DO("clock 1 " #clock) DO("pin 1") \
	IS("states 1", "current current") \
	POWER_CUT(3, 0) "restore 1\n" DO("pin 1 1") IS("states 1", "current failed, missed 16")
#define BACKED_UP NEW ACTIVATE(1) TARGET(2) "backup 1\n"

static const char undone_unseen[] = BACKED_UP UNDONE(900);
static const char undone_in_part_seen[] = BACKED_UP DO("kticks 2") UNDONE(0);

static const char restored_during_return[] =
	OLD_SNAPSHOT DO("ksays 2 2") DO("wait 2000") DO("reach 1 2")
	"reach 2 2 ...\ndeliver ...\n"
	IS("disk 1", "1 send LEG_CHANGE")
	DO("restore 1")
	IS("states 1", "current failed")
	DO("wait 4000") REACH(2)
	IS("states 1", "current rebuilding, missed 16");

static const char maintenance[] =
	TWO_MODULES DO("offline 2 1") REACH(1) DO("wait 60000")
	IS("states 1", "offline current")
	IS("offline 1 2", "it is the last current leg; wait until another one is current")
	DO("online 1 1") JOINED(1)
	IS("states 2", "current current");

static const char ran_on_b[] =
	TWO_MODULES LOSE(1)
	POWER_CUT(2, 2) DO("pin 1 1") IS("pinned 1", "refused: stale")
	POWER_CUT(3, 1) DO("pin 1") IS("pinned 1", "layout 2, source 1, write-only 0")
	POWER_CUT(4, 0) DO("pin 1") IS("states 1", "failed current");

static const char needs_witnesses[] =
	TWO_MODULES
	POWER_CUT(2, 2) DO("pin 1") IS("pinned 1", "refused: no witness")
	DO("pin 1 1") IS("pinned 1", "layout 1, source 0, write-only 0");

static const char witnesses_expire[] =
	TWO_MODULES POWER_CUT(2, 2) "pin 1 1 ...\n" DO("view 3 1 2")
	IS("pinned 1", "refused: no witness");

/* Node 1 writes the first record of a new log to A and gives up. Node 2 then runs on B. */
static const char abandoned_first_record[] =
	NEW "cut 1 2\ncut 2 1\nctr 1 ...\nctr 2 ...\npin 1 1 ...\npin 2 1 ...\n"
	"deliver ...\ndeliver ...\nown 1 ...\ndisk 1 5 ...\nwitnessed 1 ...\ndisk 1 ...\n"
	DO("cut 1 3") RETRY RETRY RETRY RETRY RETRY RETRY RETRY
	IS("states 2", "failed current")
	POWER_CUT(2, 2) DO("pin 1 1") IS("pinned 1", "refused: stale");

/* The first record, which names A as the source, reaches only B. The rest of B stays blank. */
static const char nosync_after_first_record[] =
	"mirrored\nlegtraffic\n" START_2 "ctr 1 ...\npin 1 1 ...\n"
	"deliver ...\nown 1 ...\ndisk 1 7 ...\ncut 1 1\nwitnessed 1 ...\ndisk 1 ...\n"
	RETRY RETRY RETRY RETRY RETRY RETRY RETRY
	"nosync\n" POWER_CUT(2, 1) DO("pin 1 1") IS("pinned 1", "refused: stale");

#define FORCED_ON_A \
	TWO_MODULES LOSE(1) POWER_CUT(2, 2) DO("pin 1 1 1") IS("states 1", "current failed")

static const char diverged_returns[] =
	FORCED_ON_A "cut 1 0\n" DO("reach 1 2")
	IS("states 1", "current diverged, missed 16")
	DO("online 1 2") DO("pin 1")
	IS("states 1", "current rebuilding, missed 16");

static const char diverged_starts[] =
	FORCED_ON_A
	POWER_CUT(3, 0) DO("pin 1 1") IS("pinned 1", "refused: diverged")
	DO("pin 1 1 2") IS("states 1", "failed current, missed 16")
	POWER_CUT(4, 0) DO("pin 1") IS("states 1", "failed current, missed 16");

static const char reload[] =
	TWO_STOCK
	"cut 1 1\ncut 2 1\n"
	"mark 2 5 ...\ndisk 2 4 ...\n"
	"deliver 2\n> 2 reply MARK_REGION -5\n"
	DO("hold 2") SUSPEND(2) DO("pin 2")
	IS("pinned 2", "waiting")
	IS("states 1", "failed current, missed 1, waits for 1, needs a table")
	"# the POSTSUSPEND of node 1 is lost, and its kernel replays a RESUME\n"
	DO("pin 1")
	IS("resume 1", "1 reply RESUME 0")
	IS("pinned 2", "layout 2, source 1, write-only 0")
	"ctr 2 101 ...\n" DO("resume 2 101")
	IS("states 2", "failed current, missed 1")
	IS("remote 2 9 @101", "2 reply IS_REMOTE_RECOVERING 0 0 16");

static const char resumed_by_hand[] =
	NEW TARGET(1) ACTIVATE(2) SUSPEND(2) DO("ksays 1 1") DO("pin 2")
	IS("resume 2", "2 fences itself\n> 2 reply RESUME 0\n> 2 send RESUMED")
	IS("mark 2 1", "2 reply MARK_REGION -5");

static const char records_lost[] =
	TWO_MODULES LOSE(1) POWER_CUT(2, 0)
	"unrecord 1 2\n" DO("pin 1") IS("pinned 1", "refused: stale")
	"unrecord 1 1\n" DO("pin 1") IS("pinned 1", "refused: diverged");

static const char record_lost[] =
	TWO_MODULES POWER_CUT(2, 0)
	"unrecord 1 2\n" DO("pin 1") IS("pinned 1", "refused: no witness")
	DO("pin 1 1") IS("states 1", "current failed, missed 16");

static const char joins_without_current[] =
	NEW TARGET(1) DO("ksays 1 2") "cut 2 1\nctr 2 ...\n" DO("pin 2")
	IS("pinned 2", "refused: stale")
	IS("states 1", "current failed");

static const char module_refused[] =
	NEW "kctr 1 100 ...\nklook 1 100 2 2 0 ...\n" DO("wait 60000") DO("pin 1")
	IS("pinned 1", "layout 3, source 0, write-only 0");

static const char count_after_error[] =
	TWO_STOCK DO("mark 2 3") "setsync 2 3 0 ...\n"
	IS("count 2", "2 reply GET_SYNC_COUNT 0 15");

/* The flush for region 0 begins while region 1 is written, and ends after the table. */
static const char flush_before_suspend[] =
	TWO_STOCK DO("legs 1") DO("mark 1 0 1") DO("clear 1 0") DO("wait 1000") DO("wait 5000")
	DO("wait 5000") IS("wait 1000", "1 flush")
	"hold 1 ...\n" SUSPEND(1)
	IS("show 1", "slot0 1\n> oos");

/* The only member is told to copy region 0, and its cmirrord restarts. */
#define FORGOTTEN_COPY \
	IN_SYNC(mirrored) START_1 ACTIVATE(1) DO("suspect 1 1") SUSPEND(1) DO("resume 1") \
	DO("legs 1") DO("wait 5000") IS("work 1", "1 reply GET_RESYNC_WORK 0 1 0") \
	DAEMON_1_DIES "start 1\n" DO("view 2 1") ACTIVATE(1) \
	IS("states 1", "current current, waits for 1")

static const char forgotten_copy_fails[] =
	FORGOTTEN_COPY DO("setsync 1 0 0") IS("states 1", "current current");

static const char forgotten_copy_not_begun[] =
	FORGOTTEN_COPY DO("work 1") IS("states 1", "current current");

int main(void)
{
	trace_play("a failed leg is written until all have stopped reading it", three_steps);
	trace_play("a leg returns when all reach it, with its log copy", returns);
	trace_play("dirty regions count as missed, up to the rebuild", missed);
	trace_play("a leg that fails again waits twice as long", flaps);
	trace_play("in a split the first report wins, and the loser hands over", split);
	trace_play("after a site loss the commit waits only for fencing", site_lost);
	trace_play("a restarted cmirrord joins although a log copy has failed", daemon_away);
	trace_play("a restored snapshot gets a full copy", restored);
	trace_play("an offline leg stays out until it is brought online", maintenance);
	trace_play("after a run on B, only B can start", ran_on_b);
	trace_play("a start without a current leg needs the witnesses", needs_witnesses);
	trace_play("their answers expire with the membership", witnesses_expire);
	trace_play("a diverged leg is overwritten only on request", diverged_returns);
	trace_play("diverged legs start only by force", diverged_starts);
	trace_play("dm-mirror gets its new table after the commit", reload);
	trace_play("a node that would read a stale leg fences itself", resumed_by_hand);
	trace_play("lost records do not make a stale leg the source", records_lost);
	trace_play("a copy without a record needs the witnesses, like a missing one", record_lost);
	trace_play("a node that sees only the stale leg does not join", joins_without_current);
	trace_play("dm-mirror is not made to forget a leg error", count_after_error);
	trace_play("a failed copy no longer holds the first commit", forgotten_copy_fails);
	trace_play("nor does a copy that the kernel never heard of", forgotten_copy_not_begun);
	trace_play("a write that another node's flush has missed is copied", missed_flush);
	trace_play("a start recognizes a restore by one generation", restored_while_stopped);
	trace_play("a start outranks an undone history by the clock", undone_unseen);
	trace_play("and by a witness of its beginning", undone_in_part_seen);
	trace_play("a restore during the RETURN gets a full copy", restored_during_return);
	trace_play("a witness overrules the first record of a new log", abandoned_first_record);
	trace_play("nosync does not overrule a first record", nosync_after_first_record);
	trace_play("dm-mirror gets a layout after the module was refused", module_refused);
	trace_play("a flush does not cover a write that ends with its table", flush_before_suspend);
	return tap_done();
}
