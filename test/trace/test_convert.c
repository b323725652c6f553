/* SPDX-License-Identifier: GPL-2.0-only */
/* A log of format 1 is converted by the first table with format 2, also after a power cut. */
#include <stdio.h>

#include "test/lib/tap.h"
#include "test/trace/legs_script.h"
#include "test/trace/trace.h"

#define CUTS 16	/* more than the writes of the conversion and the merges */

/* Node 1 had region 3 dirty, and node 2 region 5. */
#define DIRTY "legtraffic\nformat1 0x8 0x20\n"
#define OPEN(boot) POWER_CUT(boot, 0) DO("pin 1") DO("resume 1") DO("legs 1")

/* Each of these regions may differ between the legs, and only the first leg is sure to be right. */
#define ONLY_DIRTY_REGIONS_ARE_COPIED \
	IS("show 1", "slot0\n> oos 3 5") IS("states 1", "current syncing, missed 2")

static const char clean[] =
	"format1 0 0\n" POWER_CUT(2, 0) DO("pin 1") IS("states 1", "current current");

/* The last cut of interrupted() comes too late to change anything. */
static const char dirty[] = DIRTY "writes 16\n" OPEN(2) ONLY_DIRTY_REGIONS_ARE_COPIED;

static const char first_leg_missing[] =
	DIRTY POWER_CUT(2, 1) DO("pin 1 1") IS("pinned 1", "refused: stale");

static const char second_leg_missing[] =
	DIRTY POWER_CUT(2, 2) DO("pin 1 1") DO("resume 1") DO("legs 1")
	IS("states 1", "current failed, missed 2, needs a table");

static void interrupted(unsigned int first_lost)
{
	char name[64], script[2048];

	(void)snprintf(name, sizeof(name), "a power cut before write %u of it", first_lost);
	(void)snprintf(script, sizeof(script), DIRTY "writes %u\n" OPEN(2) "writes 0\n"
		       OPEN(3) ONLY_DIRTY_REGIONS_ARE_COPIED, first_lost);
	trace_play(name, script);
}

int main(void)
{
	trace_play("a clean log needs no copy", clean);
	trace_play("after a power cut, the dirty regions are copied from the first leg", dirty);
	for (unsigned int write = 1; write <= CUTS; write++)
		interrupted(write);
	trace_play("that log does not start without its first leg", first_leg_missing);
	trace_play("it starts without the second one", second_leg_missing);
	return tap_done();
}
