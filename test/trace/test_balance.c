/* SPDX-License-Identifier: GPL-2.0-only */
/* When the module may read from any leg. */
#include "test/lib/tap.h"
#include "test/trace/prologue.h"
#include "test/trace/trace.h"

#define MODULE(n) "kctr " #n " 100 ...\nklook " #n " 100 2 2 0 ...\nflow ...\n"
#define READS(n, legs) "kreads " #n "\n> " #n " reads " #legs "\n"
#define BOTH_BALANCE "nosync\n" START_2 MODULE(1) MODULE(2) READS(1, any) READS(2, any)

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
	"nosync\n" START_2 MODULE(1) READS(1, any) ACTIVATE(2) READS(1, first);

static const char leg_fails[] =
	BOTH_BALANCE
	"klook 2 100 3 0 0 3 ...\n"
	"flow ...\n"
	READS(1, first);

static const char no_quorum[] = BOTH_BALANCE "view 2 1 2 noquorum ...\n" READS(1, first);

int main(void)
{
	trace_play("not until a failed node's dirty bits are merged", node_fails);
	trace_play("not beside a node without the module", without_module);
	trace_play("not while a leg has failed on another node", leg_fails);
	trace_play("not without quorum", no_quorum);
	return tap_done();
}
