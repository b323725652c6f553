/* SPDX-License-Identifier: GPL-2.0-only */
/* The leg states of a core log, whose record is the stale marks. Masks: A is 1, B is 2, C is 4. */
#include "test/lib/tap.h"
#include "test/trace/legs_script.h"
#include "test/trace/trace.h"

#define ASKS(n, what) IS("asks " #n, #what)
#define ANSWER(n, what, legs) ASKS(n, what) DO("marked " #n " " #legs)
#define STATES(states) IS("states 1", states)
#define LAYOUT(legs, source) IS("pinned 1", "layout " #legs ", source " #source ", write-only 0")

/* Two nodes run the mirror in sync. From here on, the script answers in clvmd's place. */
#define RUNS(shape) IN_SYNC(shape) START_2 TARGET(1) TARGET(2) "noclvmd\n"
#define FAILS(legs) DO("ksays 2 " #legs)

/* Node 1 has loaded a table of a mirror that is not known to be in sync. */
#define LOADED(shape) #shape "\n" START_2 "ctr 1 ...\n"

/* ---- commits ---- */

static const char commit[] =
	RUNS(core) "ksays 2 1 ...\ndeliver ...\nwitnessed 1 ...\ndeliver ...\n"
	STATES("failed current, waits for 2")
	ASKS(1, no)
	"flow ...\n"
	ASKS(2, no)
	IS("klegs 2", "writes 3, reads 2, keeps marks")
	ANSWER(1, to commit, 1)
	ASKS(1, no)
	IS("klegs 2", "writes 2, reads 2, keeps marks");

static const char awaits_fencing[] =
	RUNS(core) "stop 2\n" DO("view 2 1") DO("ksays 1 1")
	ASKS(1, no)
	DO("dead 1 2")
	ASKS(1, to commit);

static const char failed_leg_unmarked[] =
	RUNS(core) FAILS(2)
	ANSWER(1, to commit, 0)
	IS("klegs 1", "writes 3, reads 1, keeps marks")
	ANSWER(1, to commit, 2)
	IS("klegs 1", "writes 1, reads 1, keeps marks");

static const char all_marked[] =
	RUNS(core) FAILS(2) ANSWER(1, to commit, 3) ASKS(1, to commit);

/* B has returned and lacks region 0 when A fails. The next start would copy from B. */
static const char source_rebuilds[] =
	RUNS(core3) "kmarks 1 1\n" FAILS(2) ANSWER(1, to commit, 2)
	DO("wait 2000") REACH(2) JOINED(2) FAILS(1)
	ANSWER(1, to commit, 1)
	IS("klegs 1", "writes 7, reads 4, keeps marks")
	ANSWER(1, to commit, 3)
	IS("klegs 1", "writes 6, reads 4");

static const char older_question[] =
	RUNS(core3) FAILS(1) ASKS(1, to commit) FAILS(2) DO("marked 1 3")
	IS("klegs 1", "writes 7, reads 4, keeps marks")
	ANSWER(1, to commit, 3)
	IS("klegs 1", "writes 4, reads 4, keeps marks");

/* The first answer would suffice, but B may have been unmarked since. */
static const char answer_used_up[] =
	RUNS(core) FAILS(2) ANSWER(1, to commit, 2)
	DO("wait 2000") REACH(2) JOINED(2) FAILS(2) DO("marked 1 2")
	ASKS(1, to commit);

static const char next_coordinator[] =
	RUNS(core) FAILS(1) ASKS(1, to commit)
	DAEMON_1_DIES DO("view 2 2") DO("dead 2 1")
	ANSWER(2, to commit, 1)
	IS("klegs 2", "writes 2, reads 2, keeps marks");

static const char offline[] =
	RUNS(core) DO("offline 2 1")
	STATES("offline current, waits for 1")
	ANSWER(1, to commit, 1)
	STATES("offline current");

static const char temporary_leg[] =
	"move\nnoclvmd\n" START_2 TARGET(1) TARGET(2) FAILS(2)
	ANSWER(1, to commit, 0)
	IS("klegs 1", "writes 3, reads 1, keeps marks")
	ANSWER(1, to commit, 2)
	IS("klegs 1", "writes 1, reads 1, keeps marks");

static const char other_generations[] =
	RUNS(core) FAILS(1) ANSWER(1, to commit, 1)
	DO("kticks 2") ASKS(1, no)
	DO("wait 2000") REACH(1) JOINED(1)
	STATES("current current")
	IS("klegs 2", "writes 3, reads 3");

/* ---- the question at a start ---- */

static const char under_the_lock[] =
	"noclvmd\n" LOADED(core) "resume 1 ...\n"
	IS("deliver", "1 own")
	ASKS(1, no)
	"own 1\nflow\n"
	ASKS(1, to start)
	IS("marked 1 0", "1 send SLOT 0 for 1")
	IS("flow", "1 reply RESUME 0\n> 1 send RESUMED");

static const char joiner[] =
	IN_SYNC(core) START_2 ACTIVATE(1) "noclvmd\nctr 2 ...\n" DO("pin 2")
	IS("pinned 2", "layout 3, source 0, write-only 0");

/* The pin names A, whose mark has since been replaced by one of B. */
static const char pinned[] =
	"noclvmd\nstale 1\n" LOADED(core) DO("pin 1")
	IS("pinned 1", "waiting")
	ANSWER(1, to start, 2) ANSWER(1, to commit, 2)
	LAYOUT(1, 0);

static const char restarted[] =
	IN_SYNC(core) "noclvmd\n" START_1 TARGET(1) ANSWER(1, to start, 0)
	DAEMON_1_DIES "wait 100\nstart 1\n" DO("view 2 1") "kctr 1 100\n" DO("klook 1 100 3 0 0")
	ANSWER(1, to start, 0) DO("klook 1 100 3 0 0")
	STATES("current current")
	IS("count 1", "1 reply GET_SYNC_COUNT 0 0");

static const char move[] =
	"noclvmd\n" LOADED(move) DO("pin 1") LAYOUT(3, 0) STATES("current syncing, missed 16");

/* ---- admission ---- */

static const char unmarked[] =
	LOADED(core) DO("pin 1") STATES("current syncing, missed 16");

static const char first_unmarked[] =
	"stale 1\n" LOADED(core3) DO("pin 1") STATES("failed current syncing, missed 16");

static const char in_sync[] =
	"nosync\nstale 1\n" LOADED(core3) DO("pin 1") STATES("failed current current, missed 16");

static const char marked_leg_returns[] =
	"nosync\nstale 1\n" LOADED(core) DO("pin 1") DO("wait 2000") DO("reach 1 1") DO("pin 1")
	STATES("rebuilding current, missed 16");

static const char stays_offline[] =
	"stale 1 1\n" LOADED(core) DO("pin 1") DO("wait 2000") DO("reach 1 1")
	STATES("offline current, missed 16");

static const char power_cut[] =
	IN_SYNC(core) START_2 TARGET(1) TARGET(2) FAILS(1)
	POWER_CUT(2, 0) DO("pin 1") LAYOUT(2, 1) STATES("failed current, missed 16");

static const char no_unmarked_leg[] =
	"stale 3\n" LOADED(core) DO("pin 1 1") IS("pinned 1", "refused: stale");

static const char source_missing[] =
	"stale 2\ncut 1 1\n" LOADED(core) DO("pin 1 1") IS("pinned 1", "refused: stale");

/* Nothing says that B has ever been in sync. */
static const char first_leg_missing[] =
	"cut 1 1\n" LOADED(core) DO("pin 1 1") IS("pinned 1", "refused: stale");

/* B is not dropped before it is marked. */
static const char needs_witnesses[] =
	"noclvmd\ncut 1 2\n" LOADED(core)
	DO("pin 1") ANSWER(1, to start, 0) IS("pinned 1", "refused: no witness")
	DO("pin 1 1") ANSWER(1, to start, 0) IS("pinned 1", "waiting")
	ANSWER(1, to commit, 2) LAYOUT(1, 0) STATES("current failed, missed 16");

/* B may have newer data, so it does not return by itself. */
static const char waived[] =
	"cut 1 2\n" LOADED(core) DO("pin 1 2") STATES("current diverged, missed 16");

/* The mirror ran on B. The mark of A is only on B's disk, which is missing. */
#define OLD_METADATA \
	IN_SYNC(core) START_2 TARGET(1) TARGET(2) FAILS(1) "stale 0\n" POWER_CUT(2, 2)

static const char witness_objects[] = OLD_METADATA DO("pin 1 1") IS("pinned 1", "refused: stale");

/* Node 2 has seen only the failure of A. A has returned since, and then B has failed. */
static const char witness_of_older_failure[] =
	IN_SYNC(core) START_2 TARGET(1) DO("ksays 1 1") "ctr 2 ...\n" DO("pin 2") DO("dtr 2")
	DO("wait 2000") DO("reach 1 1") DO("ksays 1 0 1") DO("ksays 1 2")
	POWER_CUT(2, 2) DO("pin 1 1") IS("pinned 1", "refused: stale");

static const char forced[] = OLD_METADATA DO("pin 1 1 1") LAYOUT(1, 0);

static const char forced_marked_leg[] =
	"stale 2\n" LOADED(core) DO("pin 1 1 2") LAYOUT(2, 1) STATES("failed current, missed 16");

/* The only member is suspended, as in an online change, and the log is not clean. */
#define CHANGE IN_SYNC(core) START_1 ACTIVATE(1) DO("suspect 1 1") SUSPEND(1)

static const char kept_active[] = CHANGE DO("pin 1") STATES("current current");

static const char kept_active_without_first[] =
	CHANGE "cut 1 1\n" DO("pin 1") IS("pinned 1", "refused: no witness")
	DO("pin 1 1") LAYOUT(2, 1) STATES("failed current, missed 16");

/* Node 2 starts the log while the suspended node 1 is cut off, and stops after they have met. */
static const char ran_in_partition[] =
	IN_SYNC(core) START_2 ACTIVATE(1) DO("suspect 1 1") SUSPEND(1)
	DO("view 2 1 noquorum") DO("view 3 2") ACTIVATE(2) DO("view 4 1 2") SUSPEND(2) DO("dtr 2")
	DO("pin 1") STATES("current syncing, missed 16");

/* The mirror may have run on B since node 1 saw it fail. */
static const char was_inactive[] =
	IN_SYNC(core) START_2 TARGET(1) TARGET(2) FAILS(2)
	POWER_CUT(2, 2) DO("pin 1") IS("pinned 1", "refused: no witness");

/* A restarted cmirrord would otherwise go by the witness of an earlier run. */
static const char joiner_witnesses[] =
	IN_SYNC(core) START_2 ACTIVATE(1) "ctr 2 ...\nresume 2 ...\n"
	"deliver ...\ndeliver ...\ndeliver ...\ndeliver ...\ndeliver ...\n"
	STATES("current current")
	IS("witnessed 2", "2 reply RESUME 0\n> 2 send RESUMED");

/* ---- kernels that the first member does not know ---- */

static const char unreplayed_table[] =
	LOADED(core) DO("orphans 2 1") DO("pin 1")
	STATES("current syncing, missed 16, waits for 2");

/* Node 2's cmirrord asks to join with a table that runs, and dies before it has a slot. */
static const char joiner_dies[] =
	"noclvmd\n" LOADED(core) DO("pin 1") "kctr 2 100 ...\n" DO("klook 2 100 3 0 0")
	"stop 2\n" DO("view 2 1") ANSWER(1, to start, 0)
	STATES("current syncing, missed 16, waits for 2");

/* ---- dirty bits in memory ---- */

static const char missed[] =
	IN_SYNC(core) START_2 TARGET(1) TARGET(2) "kmarks 1 3\n" FAILS(2)
	DO("wait 2000") REACH(2) "kmarks 2 6\n" JOINED(2)
	STATES("current rebuilding, missed 3");

#define NODE_FAILS(activate) \
	IN_SYNC(core) START_2 TARGET(1) activate(2) "stop 2\n" DO("view 2 1") \
	IS("count 1", "1 reply GET_SYNC_COUNT 0 16") \
	DO("dead 1 2") \
	IS("count 1", "1 reply GET_SYNC_COUNT 0 0") STATES("current current")

static const char module_node_fails[] = NODE_FAILS(TARGET);
static const char stock_node_fails[] = NODE_FAILS(ACTIVATE);

#define RESTART_2 \
	"stop 2\n" DO("view 2 1") "start 2\norphans 2 1 ...\n" DO("view 3 1 2") \
	"kctr 2 100 ...\nklook 2 100 3 0 0 ...\n" DO("orphans 2 0")

static const char restart_healthy[] =
	RUNS(core) RESTART_2 IS("count 1", "1 reply GET_SYNC_COUNT 0 16");

static const char restart_degraded[] =
	RUNS(core) FAILS(2) ANSWER(1, to commit, 2) RESTART_2
	STATES("current failed, missed 16");

static const char restart_joining[] =
	RUNS(core) FAILS(2) ANSWER(1, to commit, 2) DO("wait 2000") REACH(2) RESTART_2
	STATES("current rebuilding, missed 16");

static void commits(void)
{
	trace_play("a failed leg is written until all have acknowledged and it is marked", commit);
	trace_play("the question waits for fencing", awaits_fencing);
	trace_play("marks that lack the failed leg leave it open", failed_leg_unmarked);
	trace_play("so do marks on every leg", all_marked);
	trace_play("and marks whose first unmarked leg is not current", source_rebuilds);
	trace_play("an answer to an older question is ignored", older_question);
	trace_play("a leg that fails again needs a new answer", answer_used_up);
	trace_play("the next coordinator asks again", next_coordinator);
	trace_play("a leg that is taken offline needs its mark", offline);
	trace_play("so does the temporary leg of a move", temporary_leg);
	trace_play("a TICK and a return commit without a question", other_generations);
}

static void starts(void)
{
	trace_play("the first member asks while it holds the oos lock", under_the_lock);
	trace_play("a later one does not ask", joiner);
	trace_play("the marks of a pin do not count", pinned);
	trace_play("a restarted cmirrord asks for a table that runs", restarted);
	trace_play("a move of a linear LV does not ask", move);
	trace_play("without marks, the first leg is copied", unmarked);
	trace_play("the first unmarked leg is the source", first_unmarked);
	trace_play("of a log in sync, all unmarked legs are current", in_sync);
	trace_play("a marked leg still gets a full copy", marked_leg_returns);
	trace_play("a leg that is marked offline stays out", stays_offline);
	trace_play("a dropped first leg is not the source after a power cut", power_cut);
	trace_play("a start without an unmarked leg is refused", no_unmarked_leg);
	trace_play("so is one without its source", source_missing);
	trace_play("even if the other leg is unmarked", first_leg_missing);
	trace_play("a start without another leg needs the witnesses", needs_witnesses);
	trace_play("or their waiver", waived);
	trace_play("a witness overrules old metadata", witness_objects);
	trace_play("even if another leg was stale shortly after", witness_of_older_failure);
	trace_play("force overrules the witness", forced);
	trace_play("and the marks", forced_marked_leg);
	trace_play("current legs stay current through an online change", kept_active);
	trace_play("which survives the first leg, with the witnesses", kept_active_without_first);
	trace_play("the states end if another node has run the log meanwhile", ran_in_partition);
	trace_play("a node that was inactive needs them for an old failure too", was_inactive);
	trace_play("a table starts only when its node's witness is stored", joiner_witnesses);
	trace_play("the first member waits for a node with unknown tables", unreplayed_table);
	trace_play("and for one that has tried to join with a running table", joiner_dies);
}

static void dirty_bits(void)
{
	trace_play("a leg that returns gets only what it missed", missed);
	trace_play("a node failure sets all regions out of sync", module_node_fails);
	trace_play("also without the module", stock_node_fails);
	trace_play("a restart of cmirrord does not", restart_healthy);
	trace_play("unless a leg is failed", restart_degraded);
	trace_play("or joining", restart_joining);
}

int main(void)
{
	commits();
	starts();
	dirty_bits();
	return tap_done();
}
