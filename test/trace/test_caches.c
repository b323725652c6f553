/* SPDX-License-Identifier: GPL-2.0-only */
/* An array that has lost its cache says so once, to any node. */
#include "test/lib/tap.h"
#include "test/trace/legs_script.h"
#include "test/trace/trace.h"

#define PLACED_ON(shape) TWO_MODULES_ON(shape) DO("pvs 1") DO("pvs 2")
#define PLACED PLACED_ON(mirrored)

static const char other_flush[] =
	PLACED "kmarks 2 8\n" DO("pverror 1 7")
	IS("states 1", "current failed");

static const char idle_mirror[] =
	PLACED DO("pverror 1 7")
	IS("states 1", "current current")
	IS("klegs 2", "writes 3, reads 3");

static const char same_array[] =
	PLACED "kmarks 2 8\n" DO("pverror 1 70")
	IS("states 1", "current failed");

static const char other_pv[] =
	PLACED "kmarks 2 8\n" DO("pverror 1 9")
	IS("states 1", "current current");

static const char array_answers[] =
	PLACED "ksays 2 2 ...\n"
	IS("disk 2", "2 send LEG_REPORT")
	IS("disk 2", "2 send PV_TESTED\n> 2 send PV_TESTED");

static const char path_lost[] =
	PLACED "cut 2 2\nksays 2 2 ...\n"
	IS("disk 2 2", "2 send LEG_REPORT");

/* A leg without a log copy takes no test write, so node 2 reads its PV. */
#define PV_IS_READ(cut) \
	PLACED_ON(logapart) "cut 2 " #cut "\nerror 2 4 ...\ndeliver ...\npvread 2 ...\n"

static const char pv_answers[] =
	PV_IS_READ(0) IS("deliver\nwait 1", "2 send PV_TESTED\n> 2 send PV_TESTED");
static const char pv_is_away[] = PV_IS_READ(4) "deliver\nwait 1\n";

static const char no_leg_can_fail[] =
	TWO_MODULES "kmarks 1 8\n" DO("ksays 2 3")
	IS("show 1", "slot0\n> oos 3");

/* Node 2 has written region 3, and leaves. Node 1 gets the error, but has yet to report it. */
#define LEAVING_ON(shape) TWO_STOCK_ON(shape) DO("legs 2") DO("mark 2 3") DO("clear 2 3")
#define LEAVING LEAVING_ON(mirrored)

static const char error_unreported[] =
	LEAVING "error 1 2 ...\nhang 1\n" SUSPEND(2) DO("land 1") DO("wait 5000")
	IS("states 1", "current failed, missed 1, waits for 1, needs a table");

/* The same, but node 1 has not got the error yet: its write of a dirty bit is still in flight. */
static const char log_write_in_flight[] =
	LEAVING "mark 1 5 ...\nhang 1\nflow ...\n" SUSPEND(2) DO("wait 5000")
	IS("states 1", "current current")
	IS("show 1", "slot0\n> oos 3");

/* Dirty bits are still cleared while only a log copy is away. */
static const char log_copy_away[] =
	TWO_STOCK_ON(logapart) DO("error 1 2") SUSPEND(1) SUSPEND(2) DO("dtr 1") DO("dtr 2")
	DO("pin 1") ACTIVATE(1) DO("pin 2") ACTIVATE(2) IS("states 1", "current failed")
	DO("legs 2") DO("mark 2 3") DO("clear 2 3")
	"error 1 4 ...\nhang 1\n" SUSPEND(2) DO("land 1") DO("wait 5000")
	IS("show 1", "slot0\n> oos 3");

/* That copy fails while the TICK awaits node 1's log write, and its commit awaits nothing. */
static const char log_copy_fails_in_tick[] =
	LEAVING_ON(logapart) "mark 1 5 ...\nhang 1\nflow ...\n" SUSPEND(2) DO("error 1 2")
	DO("wait 1000") IS("states 1", "current failed") DO("wait 4000")
	IS("show 1", "slot0\n> oos 3");

/* Node 2's flush takes 4 s, and node 1's older log write 2 s more. */
static const char slow_flush[] =
	LEAVING "mark 1 5 ...\nhang 1\nflow ...\n" DO("presuspend 2")
	"postsuspend 2 ...\nwait 4000 ...\n" DO("flushed 2") DO("wait 2000") DO("land 1")
	IS("show 1", "slot0 5\n> oos");

/* The first leg's array restarts, and would give its error to this flush. */
#define LEAVE_FLUSH LEAVING DO("presuspend 2") "postsuspend 2 ...\n"

static const char flush_hangs_on_source[] =
	LEAVE_FLUSH "lag 2 1 ...\nwait 4000 ...\ndeliver ...\n" IS("states 1", "current current")
	"wait 1000 ...\n" DO("wait 1000") DO("wait 5000")
	IS("states 1", "failed current, missed 1, waits for 1, needs a table");

static const char flush_slow_on_all[] =
	LEAVE_FLUSH "wait 4900 ...\nlag 2 1 ...\nwait 100 ...\n" DO("wait 1000") DO("wait 5000")
	IS("states 1", "current current");

static const char flush_hangs_on_all[] =
	LEAVE_FLUSH "wait 5000 ...\n" DO("wait 1000") DO("wait 5000")
	IS("states 1", "current current");

/* A second later, node 1 sends a TICK for its own dirty bit. */
#define BEFORE_TICK \
	TWO_STOCK DO("legs 1") DO("legs 2") DO("mark 1 5") DO("clear 1 5") DO("wait 5000") \
	DO("wait 5000") DO("wait 4000") DO("mark 2 3") DO("clear 2 3") DO("presuspend 2")
#define TICK_SENT IS("wait 1000", "1 send LEG_CHANGE")
#define SLOW_REPORT "error 1 2 ...\nhang 1\n"
#define REGION_3_IS_MISSED \
	"flow ...\n" DO("land 1") DO("wait 5000") \
	IS("states 1", "current failed, missed 1, waits for 1, needs a table")

/* Node 1 acknowledges that TICK before its error, and node 2 gets it only after its flush. */
static const char tick_before_flush[] =
	BEFORE_TICK TICK_SENT IS("deliver 1", "1 send LEG_ACK") SLOW_REPORT
	"postsuspend 2 ...\nflushed 2 ...\n" REGION_3_IS_MISSED;

static const char tick_during_flush[] =
	BEFORE_TICK "postsuspend 2 ...\ndeliver ...\n" TICK_SENT IS("deliver", "1 send LEG_ACK")
	SLOW_REPORT "flushed 2 ...\n" REGION_3_IS_MISSED;

/* The module asks after its flush, so only a TICK that follows a message of its node serves it. */
static const char tick_before_module[] =
	TWO_MODULES "legtraffic\n" IS("kticks 1", "1 send LEG_ACK\n> 1 send LEG_CHANGE");

/* Without the module, the flush is still to come, so no message has to follow the write. */
static const char write_sends_nothing[] =
	TWO_STOCK DO("legs 2") DO("mark 2 3") DO("clear 2 3") "legtraffic\nwait 5000\nwait 5000\n";

/* Only the module awaits the errors of other nodes between its flush and the clearing. */
static const char long_reload[] =
	TWO_MODULES DO("legs 1") "kwrite 1 8\n" DO("hold 1 1") DO("klook 1 100 5 4 8")
	DO("wait 5000") DO("wait 5000") DO("wait 5000") DO("wait 5000")
	IS("show 1", "slot0 3\n> oos");

static const char crash_before_commit[] =
	TWO_MODULES "ksays 2 1 ...\ndisk 2 2 ...\ndeliver ...\nwitnessed 1 ...\n"
	POWER_CUT(2, 0) DO("pin 1")
	IS("states 1", "failed current");

int main(void)
{
	trace_play("the failed flush of another program fails a leg with dirty bits", other_flush);
	trace_play("so does an error of another PV of its array", same_array);
	trace_play("an idle mirror keeps that leg", idle_mirror);
	trace_play("and so does a mirror on other PVs", other_pv);
	trace_play("an error of an array that answers is announced for its PV", array_answers);
	trace_play("that of a lost path is not", path_lost);
	trace_play("a leg without a log copy is announced if its PV can be read", pv_answers);
	trace_play("and not otherwise", pv_is_away);
	trace_play("if no leg can fail, all nodes' dirty regions are copied", no_leg_can_fail);
	trace_play("a node that leaves awaits the errors of the others", error_unreported);
	trace_play("and the end of their log writes", log_write_in_flight);
	trace_play("also while a log copy has failed", log_copy_away);
	trace_play("or fails meanwhile", log_copy_fails_in_tick);
	trace_play("its own flush does not shorten that wait", slow_flush);
	trace_play("a leg that does not answer that flush fails", flush_hangs_on_source);
	trace_play("unless no leg answers", flush_hangs_on_all);
	trace_play("or another has only just answered", flush_slow_on_all);
	trace_play("a TICK from before its flush does not serve it", tick_before_flush);
	trace_play("nor does one during the flush", tick_during_flush);
	trace_play("nor does one from before the module's request", tick_before_module);
	trace_play("a write without the module sends no message", write_sends_nothing);
	trace_play("the module's dirty bits outlast a long reload", long_reload);
	trace_play("a witnessed failure outlives a crash before its commit", crash_before_commit);
	return tap_done();
}
