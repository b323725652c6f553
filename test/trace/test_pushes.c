/* SPDX-License-Identifier: GPL-2.0-only */
/* test_pushes.c - screenplays of a module that runs: what it is told, and when. */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

/* Node 1 runs with the module, node 2 with the stock client. */
#define BOTH_RUN \
	START_2 \
	"kctr 1 100 ...\n" \
	"klook 1 100 2 2 0 ...\n" \
	"flow ...\n" \
	ACTIVATE(2) \
	"pushes\n"

/* Others may go on without this node: it writes what is marked and in sync, no more (L31). */
static const char quorum[] =
	"nosync\n"
	BOTH_RUN
	"view 2 1 noquorum\n"
	"> 1 send HELLO\n"
	"> 1 send JOIN again with state\n"
	"> 1 push mode none durable\n";

/* A region is out of sync at once, and its mark may go when the disk says so too (L30). */
static const char durable[] =
	"nosync\n"
	BOTH_RUN
	"setsync 2 5 0 ...\n"
	"disk 2 ...\n"
	"deliver\n"
	"> 1 push oos 2000\n"
	"> 1 push mode all\n"
	"> 1 write oos\n"
	"deliver ...\n"
	"disk 1\n"
	"> 1 send OOS_DURABLE\n"
	"deliver\n"
	"> 1 push mode all durable\n";

/* Nor may it go while nobody with us can tell what the disk says (L3). */
static const char orphaned[] =
	START_2
	ACTIVATE(2)
	"kctr 1 100 ...\n"
	"klook 1 100 2 2 0 ...\n"
	"flow ...\n"
	"pushes\n"
	"view 2 1\n"
	"> 1 send HELLO\n"
	"> 1 send JOIN again with state\n"
	"> 1 push mode none\n"
	"> 1 own\n";

/* Writes to a region that has left the claim need not wait (L30). */
static const char left_claim[] =
	BOTH_RUN
	"legs 2 ...\n"
	"wait 1000\n"
	"> 2 send PROPOSE 0 to 16\n"
	"deliver\n"
	"> 1 push freeze\n"
	"suspect 2 8\n"
	"> 2 send OOS_SET 0x8\n"
	"deliver\n"
	"> 1 push out 3\n"
	"> 1 push mode all\n"
	"> 1 write oos\n";

/* A table that is loaded while another node copies keeps away from what that has claimed (L30). */
static const char claimed[] =
	START_2
	ACTIVATE(2)
	"legs 2 ...\n"
	"wait 1000 ...\n"
	"flow ...\n"
	"pushes\n"
	"kctr 1 100 ...\n"
	"klook 1 100 2 2 0\n"
	"> 1 send JOIN\n"
	"flow\n"
	"> 2 write sb1\n"
	"> 2 write sb0\n"
	"> 2 send SLOT 1 for 1\n"
	"> 2 send STATE\n"
	"> 1 read slot1\n"
	"> 2 send STATE\n"
	"> 2 send STATE_DONE\n"
	"> 1 push oos ffff\n"
	"> 1 push legs\n"
	"> 1 push mode all durable\n"
	"> 1 push freeze\n"
	"> 1 reply RESUME 0\n"
	"> 1 send RESUMED\n";

/* It has waited for the writes under way; what it says was written is held (L30). */
static const char frozen[] =
	BOTH_RUN
	"legs 2 ...\n"
	"wait 1000 ...\n"
	"deliver\n"
	"> 1 push freeze\n"
	"kfrozen 1 8\n"
	"> 1 send ACK 0x8\n";

int main(void)
{
	trace_play("without quorum it marks nothing new", quorum);
	trace_play("it hears of a region out of sync before that is durable", durable);
	trace_play("it hears that a coordinator is gone, who knows what is durable", orphaned);
	trace_play("it hears of a region that has left a claim", left_claim);
	trace_play("it hears of the claims there are when it starts", claimed);
	trace_play("what it has written is not copied", frozen);
	return tap_done();
}
