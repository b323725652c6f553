/* SPDX-License-Identifier: GPL-2.0-only */
/* An array that returns as a snapshot of any moment gets all that it lacks. */
#include "test/lib/tap.h"
#include "test/trace/legs_script.h"
#include "test/trace/trace.h"

#define ONE_STOCK IN_SYNC(mirrored) START_1 ACTIVATE(1) DO("legs 1")
#define WRITE(region) DO("mark 1 " #region) DO("clear 1 " #region)
#define BATCH DO("wait 5000")
#define RELOAD "hold 1 ...\n" SUSPEND(1) DO("pin 1")
#define RESTORE DO("error 1 2") RELOAD "restore 1\n" DO("wait 2000") DO("reach 1 2")
#define COPY(region) \
	IS("work 1", "1 reply GET_RESYNC_WORK 0 1 " #region) "setsync 1 " #region " 1 ...\n"
#define RESYNCING(regions) \
	"short 1\n" ONE_STOCK DO("suspect 1 " #regions) SUSPEND(1) DO("resume 1") DO("legs 1") \
	DO("wait 1000")

static const char cleared_bit[] =
	ONE_STOCK "snapshot 1\n" WRITE(3) BATCH BATCH BATCH BATCH
	IS("show 1", "slot0\n> oos")
	RESTORE IS("states 1", "current rebuilding, missed 16, waits for 1");

static const char set_bit[] =
	ONE_STOCK "snapshot 1\n" WRITE(3)
	RESTORE IS("states 1", "current rebuilding, missed 1, waits for 1");

static const char idle[] =
	ONE_STOCK WRITE(3) BATCH BATCH BATCH BATCH "wait 3600000\n";

static const char slow_tick[] =
	ONE_STOCK WRITE(3) BATCH BATCH
	IS("wait 5000", "1 send LEG_CHANGE")
	"deliver ...\ndeliver ...\nhang 1\n" BATCH BATCH
	IS("show 1", "slot0 3\n> oos")
	IS("states 1", "current current")
	WRITE(4)
	DO("land 1") BATCH
	IS("show 1", "slot0 4\n> oos");

static const char leave_without_tick[] =
	ONE_STOCK WRITE(3) DO("presuspend 1") "postsuspend 1 ...\nflushed 1 ...\n"
	"deliver ...\ndeliver ...\nhang 1\n" BATCH
	IS("show 1", "slot0\n> oos 3");

#define HOT_BATCH WRITE(3) "wait 5000\n"

static const char hot[] =
	ONE_STOCK HOT_BATCH HOT_BATCH HOT_BATCH HOT_BATCH HOT_BATCH HOT_BATCH HOT_BATCH HOT_BATCH
	"> 1 send LEG_CHANGE\n";

/* The snapshot has the record of the TICK, but not the write that came before its commit. */
static const char write_during_tick[] =
	ONE_STOCK WRITE(3) BATCH BATCH
	"wait 5000 ...\ndeliver ...\ndeliver ...\nhang 1\nflow ...\nsnapshot 1\n"
	WRITE(4) SUSPEND(1) DO("land 1")
	"stop 1\n" REBOOT_1 "ctr 1 ...\nrestore 1\n" DO("pin 1 1")
	IS("states 1", "current failed, missed 16");

static const char copy_is_missed[] =
	RESYNCING(5) COPY(0) "flow ...\n"
	IS("show 1", "slot0\n> oos 0 2")
	DO("error 1 2") RELOAD
	IS("states 1", "current failed, missed 2");

static const char copy_during_tick[] =
	RESYNCING(85) COPY(0) "flow ...\n"
	IS("wait 3000", "1 send LEG_CHANGE")
	"deliver ...\ndeliver ...\nhang 1\nflow ...\n"
	COPY(4) "flow ...\n" COPY(6) "flow ...\n" DO("land 1")
	IS("show 1", "slot0\n> oos 2 4 6")
	COPY(2) "flow ...\n"
	IS("show 1", "slot0\n> oos");

static const char copy_before_pause[] =
	"poses 1\n" RESYNCING(5) COPY(0) "flow ...\n"
	IS("show 1", "slot0\n> oos 0 2")
	DO("pause 1 1")
	IS("show 1", "slot0\n> oos 2");

#define COMPARING \
	TWO_MODULES DO("ksays 2 2") DO("wait 2000") DO("reach 1 2 2") DO("reach 2 2 2") \
	DO("compared 1 0 8") IS("states 1", "current failed, missed 1, compares from 8")

static const char compared[] =
	COMPARING IS("states 2", "current failed, missed 1")
	DO("compared 1 8 16")
	IS("states 2", "current rebuilding, missed 2");

static const char comparison_interrupted[] =
	COMPARING DO("reach 1 0") DO("reach 1 2 2") DO("compared 1 8 16")
	IS("states 1", "current failed, missed 1, compares from 0");

static const char comparer_fails[] =
	COMPARING "stop 1\nlock free\n" DO("view 2 2") DO("dead 2 1")
	IS("states 2", "current failed, missed 1, compares from 0");

int main(void)
{
	trace_play("a snapshot from before a cleared dirty bit gets a full copy", cleared_bit);
	trace_play("while the bit is set, that region is enough", set_bit);
	trace_play("an idle mirror sends and writes nothing", idle);
	trace_play("a slow TICK holds dirty bits, but no write", slow_tick);
	trace_play("a deactivation without its TICK leaves the region to copy", leave_without_tick);
	trace_play("a region that stays dirty gets a TICK every six batches", hot);
	trace_play("a deactivation needs a TICK that began after its writes", write_during_tick);
	trace_play("a failed leg has missed the copies of its last generation", copy_is_missed);
	trace_play("a resync continues during a TICK, and ends with another", copy_during_tick);
	trace_play("a pause stores the progress at once", copy_before_pause);
	trace_play("a leg returns after its comparison, and gets what differs", compared);
	trace_play("the comparison begins again if the leg was away", comparison_interrupted);
	trace_play("or if there is a new coordinator", comparer_fails);
	return tap_done();
}
