/* SPDX-License-Identifier: GPL-2.0-only */
/* test_long.c - screenplays of long claims: they grow while nobody writes, and yield to a write. */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

/* Node 1 copies that region; whatever comes of it is pending. */
#define COPY(r) \
	"work 1\n" \
	"> 1 reply GET_RESYNC_WORK 0 1 " #r "\n" \
	"setsync 1 " #r " 1 ...\n"

/* Node 1 has been handed region 0 of a short claim, and proposes the next. Node 2 has no legs. */
#define FIRST_CLAIM(regions) \
	"regions " #regions "\n" \
	"short 2\n" \
	ACTIVE_2 \
	"legs 1 ...\n" \
	"wait 1000\n" \
	"> 1 send PROPOSE 0 to 2\n" \
	"flow ...\n" \
	"work 1\n" \
	"> 1 reply GET_RESYNC_WORK 0 1 0\n"

/* Of 64 regions node 1 has copied four, and been handed the fifth; 6 to 14 are granted, too. */
#define TWO_LONG \
	FIRST_CLAIM(64) \
	"> 1 send PROPOSE 2 to 6\n" \
	"setsync 1 0 1 ...\n" \
	COPY(1) \
	"flow ...\n" \
	COPY(2) \
	"work 1\n" \
	"> 1 reply GET_RESYNC_WORK 0 1 3\n" \
	"> 1 send PROPOSE 6 to 14\n" \
	"setsync 1 3 1 ...\n" \
	"flow ...\n" \
	"# the older claim first, though the newer one has taken the first place\n" \
	"work 1\n" \
	"> 1 reply GET_RESYNC_WORK 0 1 4\n"

static const char grows[] =
	TWO_LONG;

static const char share[] =
	FIRST_CLAIM(8)
	"> 1 send PROPOSE 2 to 5\n";

/* Nodes 1 and 2 go on with regions 0 to 4 and 6 to 15 out of sync. */
static const char in_sync[] =
	"short 2\n"
	"nosync\n"
	START_3 ACTIVATE(1) ACTIVATE(2) ACTIVATE(3)
	"mark 3 0 1 2 3 4 ...\n"
	"mark 3 6 7 8 9 10 ...\n"
	"mark 3 11 12 13 14 15 ...\n"
	"flow ...\n"
	"stop 3\n"
	"view 2 1 2 ...\n"
	"flow ...\n"
	"dead 1 3 ...\n"
	"flow ...\n"
	"legs 1 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"work 1\n"
	"> 1 reply GET_RESYNC_WORK 0 1 0\n"
	"> 1 send PROPOSE 2 to 5\n";

static const char short_holds[] =
	FIRST_CLAIM(64)
	"> 1 send PROPOSE 2 to 6\n"
	"remote 2 1\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 1 0\n";

static const char yields[] =
	TWO_LONG
	"remote 2 2\n"
	"> 2 send VOID 2\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 1 2\n"
	"# once, and the write waits until all know\n"
	"remote 2 2\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 1 2\n"
	"deliver\n"
	"# both yield, though only one has lost a region\n"
	"> 1 send GIVEBACK from 5\n"
	"> 1 send RELEASE 0x0\n"
	"remote 2 2\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 0 2\n"
	"deliver\n"
	"remote 2 5\n"
	"> 2 reply IS_REMOTE_RECOVERING 0 0 2\n"
	"deliver\n"
	"> 1 send PROPOSE 6 to 8\n";

/* What has yielded comes next but one: a PROPOSE is on its way beside the RELEASE. */
static const char turns_back[] =
	FIRST_CLAIM(64)
	"> 1 send PROPOSE 2 to 6\n"
	"setsync 1 0 1 ...\n"
	COPY(1)
	"flow ...\n"
	"remote 2 3 ...\n"
	"deliver\n"
	"> 1 send RELEASE 0x0\n"
	"> 1 send PROPOSE 6 to 8\n"
	"flow ...\n"
	"work 1\n"
	"> 1 reply GET_RESYNC_WORK 0 1 6\n"
	"> 1 send PROPOSE 2 to 4\n";

/* The flush for the RELEASE is slow, and does not cover the write; the one that would, fails. */
static const char written_behind_flush[] =
	"regions 1\n"
	START_1 ACTIVATE(1)
	"legs 1 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	COPY(0)
	"mark 1 0 ...\n"
	"disk 1 ...\n"
	"clear 1 0 ...\n"
	"presuspend 1 ...\n"
	"deliver ...\n"
	"postsuspend 1\n"
	"> 1 flush\n"
	"unflushed 1 1\n"
	"wait 5000\n"
	"> 1 send OOS_SET 0x1\n";

static const char busy[] =
	FIRST_CLAIM(64)
	"> 1 send PROPOSE 2 to 6\n"
	"busy 2\n"
	"deliver\n"
	"> 2 send ACK busy 0x0\n"
	"deliver\n"
	"> 1 wake\n"
	"> 1 send RELEASE 0x0\n";

int main(void)
{
	trace_play("each claim is twice as long as the one before", grows);
	trace_play("but no longer than its share of what is left", share);
	trace_play("nor by what is in sync", in_sync);
	trace_play("a write of the stock client waits for a short claim", short_holds);
	trace_play("a long one yields to it", yields);
	trace_play("and to a node that says that it writes", busy);
	trace_play("claims go on where one has yielded", turns_back);
	trace_play("a region that is copied keeps its mark without a flush", written_behind_flush);
	return tap_done();
}
