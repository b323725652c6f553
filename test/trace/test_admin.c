/* SPDX-License-Identifier: GPL-2.0-only */
/* test_admin.c - screenplays of what an administrator asks, and of what he is told. */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

#define MODULE_2 "poses 1\nposes 2\n" ACTIVE_2
#define PAUSED MODULE_2 "pause 2 1\n> 2 send THROTTLE pause 1\nflow\n"

/* Node 1 has copied the claim of these two regions, and released it. */
#define COPY_2(a, b) \
	"flow ...\n" \
	"work 1 ...\nsetsync 1 " #a " 1 ...\nwork 1 ...\nsetsync 1 " #b " 1 ...\n"

static const char pauses[] =
	PAUSED
	"legs 1\n"
	"wait 5000\n"
	"pause 1 0\n"
	"> 1 send THROTTLE pause 0\n"
	"deliver\n"
	"> 1 send PROPOSE 0 to 16\n";

static const char joiner[] =
	"poses 1\nposes 2\nposes 3\n" START_3 ACTIVATE(1) ACTIVATE(2)
	"pause 2 1 ...\nrate 1 100 ...\nflow ...\n"
	ACTIVATE(3)
	"throttle 3\n"
	"> 3 pause 1, rate 100\n";

static const char both_at_once[] =
	MODULE_2
	"rate 2 200 ...\nrate 1 100 ...\npause 1 1 ...\nflow ...\n"
	"throttle 1\n> 1 pause 1, rate 200\n"
	"throttle 2\n> 2 pause 1, rate 200\n";

static const char second_word[] =
	MODULE_2
	"rate 1 200 ...\nrate 1 100 ...\nflow ...\n"
	"throttle 2\n> 2 pause 0, rate 100\n";

/* As in a change: nobody is a member for a moment. */
static const char all_suspend[] =
	PAUSED
	"presuspend 1 ...\npresuspend 2 ...\nflow ...\n"
	"postsuspend 1 ...\nflow ...\npostsuspend 2 ...\nflow ...\n"
	"pause 1 0\n> 1 refuses: not now\n"
	"resume 1 ...\nflow ...\n"
	"legs 1\nwait 2000\n"
	"throttle 1\n> 1 pause 1, rate 0\n";

/* Node 1 hears it in the old view, node 2 in the new one. */
static const char overtaken[] =
	MODULE_2
	"pause 1 1 ...\n"
	"deliver 1\n"
	"miss 2\n"
	"view 2 1 2 ...\n"
	"flow ...\n"
	"throttle 2\n> 2 pause 1, rate 0\n";

static const char stock[] =
	"poses 1\nposes 2\n" START_3 ACTIVATE(1) ACTIVATE(2)
	"pause 2 1 ...\nrate 1 100 ...\nflow ...\n"
	ACTIVATE(3)
	"throttle 1\n> 1 pause 0, rate 0\n"
	"throttle 3\n> 3 pause 0, rate 0\n"
	"pause 1 1\n> 1 refuses: stock client\n";

/* Node 1 is suspended, and has the pause; node 2 has forgotten it, and is asked later. */
static const char later_word[] =
	MODULE_2
	"pause 1 1 1000 ...\nflow ...\n"
	"presuspend 1 ...\nflow ...\npostsuspend 1 ...\nflow ...\n"
	DAEMON_2_RESTARTS ACTIVATE(2)
	"pause 2 0 2000 ...\nflow ...\n"
	"resume 1 ...\nflow ...\n"
	"throttle 2\n> 2 pause 0, rate 0\n";

static const char older_word[] =
	MODULE_2
	"pause 1 1 1000 ...\npause 2 0 ...\n"
	"deliver\ndeliver 1\n"
	"> 1 send THROTTLE pause 1\n";

static const char crossed[] =
	"regions 256\nshort 2\n" MODULE_2
	"legs 1 ...\nwait 1000 ...\nflow ...\n"
	"rate 2 8 ...\n"
	"work 1\n> 1 reply GET_RESYNC_WORK 0 1 0\n> 1 send PROPOSE 2 to 6\n"
	"flow ...\nsetsync 1 0 1 ...\nwork 1 ...\nsetsync 1 1 1 ...\nflow ...\n"
	"wait 1000\n"
	"> 1 send PROPOSE 2 to 3\n";

/* Regions of 8 KiB. A claim is worth half a second; a quarter is granted in advance. */
static const char limit[] =
	MODULE_2
	"rate 2 32 ...\nflow ...\n"
	"legs 1\n"
	"wait 1000\n"
	"> 1 send PROPOSE 0 to 2\n"
	COPY_2(0, 1) "flow ...\n"
	"legs 2\n"
	"wait 200\n"
	"wait 100\n"
	"> 1 send PROPOSE 2 to 4\n"
	"> 2 send PROPOSE 2 to 4\n"
	COPY_2(2, 3) "flow ...\n"
	"wait 400\n"
	"wait 100\n"
	"> 1 send PROPOSE 4 to 6\n";

static const char long_yields[] =
	"regions 64\nshort 2\n" MODULE_2
	"legs 1 ...\nwait 1000 ...\n"
	COPY_2(0, 1) "flow ...\n"
	"work 1\n> 1 reply GET_RESYNC_WORK 0 1 2\n"
	"pause 2 1 ...\n"
	"deliver\n"
	"> 1 send GIVEBACK from 3\n";

static const char suspect[] =
	"nosync\n" ACTIVE_2
	"legs 2\n"
	"suspect 2 0x24\n"
	"> 2 send OOS_SET 0x24\n"
	"deliver\n"
	"> 1 write oos\n"
	"wait 1000\n"
	"flow ...\n"
	"count 1\n> 1 reply GET_SYNC_COUNT 0 14\n"
	"reload 1\n> 1 needs a resume\n";

static const char suspect_failed[] =
	"nosync\n" ACTIVE_2
	"notices 1\n"
	"error 2 2\n"
	"> 2 send LEG_REPORT\n"
	"deliver 1\n"
	"> 1 notice of 2: leg failed, 0 of 0\n"
	"> 1 notice of 2: leg changed, 1 of 1\n"
	"suspect 1 1\n> 1 refuses: failed\n";

static const char log_failed[] =
	"nosync\n" ACTIVE_2 "notices 2\n"
	"mark 1 3 ...\n" FAILS_IN_VAIN "fail 1 ...\n"
	"deliver 2\n"
	"> 2 notice of 1: log failed, 0 of 0\n"
	"suspect 2 1\n> 2 refuses: failed\n";

static const char copies_told[] =
	"regions 2\n" ACTIVE_2 "notices 2\n"
	"legs 1 ...\nwait 1000 ...\n"
	"deliver ...\n"
	"deliver 2\n"
	"> 2 notice of 1: granted, 0 of 2\n"
	COPY_2(0, 1)
	"flushed 1 ...\n"
	"deliver 2\n"
	"> 2 notice of 1: copied, 2 of 2\n";

#define GONE_2 \
	"nosync\n" ACTIVE_2 "notices 1\n" \
	"stop 2\n" \
	"view 2 1\n" \
	"> 1 notice of 2: gone, 0 of 0\n" \
	"> 1 send HELLO\n" \
	"> 1 send JOIN again with state\n" \
	"flow ...\n"

static const char fenced[] =
	GONE_2
	"dead 1 2 ...\n"
	"disk 1\n"
	"> 1 send MERGED of 2\n"
	"deliver\n"
	"> 1 notice of 2: dead, 0 of 0\n"
	"> 1 send MERGED_ACK\n"
	"> 1 write sb1\n";

/* Its daemon is back, in the same boot, and its kernel runs nothing: merged, and not dead. */
static const char not_fenced[] =
	GONE_2
	"start 2\nview 3 1 2 ...\n"
	"deliver ...\ndeliver ...\ndeliver ...\n"
	"disk 1\n"
	"> 1 send MERGED of 2\n"
	"deliver 1\n"
	"> 1 send MERGED_ACK\n"
	"> 1 write sb1\n";

int main(void)
{
	trace_play("nobody claims in a pause", pauses);
	trace_play("a joiner hears of both", joiner);
	trace_play("asked on two nodes at once", both_at_once);
	trace_play("asked twice, before the first is heard", second_word);
	trace_play("it outlasts a suspend of all", all_suspend);
	trace_play("said again in a new view", overtaken);
	trace_play("and with a stock client", stock);
	trace_play("what was asked later holds", later_word);
	trace_play("who hears an older one says his", older_word);
	trace_play("a long claim that crosses a limit is not paid for", crossed);
	trace_play("the limit counts the claims of all", limit);
	trace_play("a long claim yields to a pause", long_yields);
	trace_play("suspect regions go out of sync, on disk first", suspect);
	trace_play("not after a leg has failed", suspect_failed);
	trace_play("nor the log", log_failed);
	trace_play("copies are told to all", copies_told);
	trace_play("a node is gone, and dead", fenced);
	trace_play("or only its daemon was", not_fenced);
	return tap_done();
}
