/* SPDX-License-Identifier: GPL-2.0-only */
/* When the module may read from any leg. */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

#define READS(n, legs) "kreads " #n "\n> " #n " reads " #legs "\n"
#define BOTH_BALANCE \
	"mirrored\nnosync\n" START_2 TARGET(1) TARGET(2) READS(1, any) READS(2, any)

static const char node_fails[] =
	BOTH_BALANCE
	"stop 2\n"
	"view 2 1 ...\n"
	"deliver ...\n"
	"deliver ...\n"
	"waits 1\n"
	"> 1 waits: fencing 2\n"
	READS(1, first)
	"dead 1 2 ...\n"
	READS(1, first)
	"flow ...\n"
	READS(1, any);

static const char without_module[] =
	"mirrored\nnosync\n" START_2 TARGET(1) ACTIVATE(2)
	READS(1, any)
	"setsync 2 3 0 ...\n"
	"flow ...\n"
	READS(1, first)
	"insync 2 3\n"
	"> 2 reply IN_SYNC 0 1\n";

static const char no_quorum[] = BOTH_BALANCE "view 2 1 2 noquorum ...\n" READS(1, first);

int main(void)
{
	trace_play("not until a failed node's dirty bits are merged", node_fails);
	trace_play("also beside dm-mirror, until it has a leg error", without_module);
	trace_play("not without quorum", no_quorum);
	return tap_done();
}
