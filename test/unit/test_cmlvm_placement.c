/* SPDX-License-Identifier: GPL-2.0-only */
/* Placement against scripted answers of LVM. test/shell/520-placement.sh uses the real one. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#define metadata_run scripted_lvm
/* NOLINTNEXTLINE(bugprone-suspicious-include): replaces a callee */
#include "tools/cmlvm/ops/cmlvm_allocator.c"

#include "test/lib/tap.h"
#include "tools/cmlvm/types/mirror/cmlvm_placement.h"

#define AREA(index, pv, count) \
	"Allocating parallel area " #index " on /" #pv " start PE 7 length " #count ".\n"

static const char *const *answers; /* NULL: that command fails */
static char trace[256];

static void trace_add(const char *text)
{
	size_t used = strlen(trace);

	(void)snprintf(trace + used, sizeof(trace) - used, "%s", text);
}

/* Records each command with the PVs that it is offered. */
int scripted_lvm(const char *vg, const struct args *words, const struct opts *opts)
{
	const char *answer = *answers++;

	(void)vg;
	(void)opts;
	trace_add(*words->word);
	for (char **word = words->word; *word; word++)
		if (**word == '/' && (*word)[1])
			trace_add(*word);
	trace_add(" ");
	for (const char *line = answer; line && *line; line = strchr(line, '\n') + 1)
		area_add(0, line);
	return answer ? STOCK_OK : STOCK_FAILED;
}

/* Legs have 10 extents. Returns "COMMANDS =LEG =LOG". */
static const char *place(struct vg_lv lv, unsigned int leg_count, uint64_t log_extent_count,
			 const char *const *script)
{
	struct placement_pv pv[] = {
		{ "/leg", "", "/leg", 100, true, false },
		{ "/log", "", "/log", 20, false, !lv.is_core_log },
		{ "/small", "", "/small", 5, false, false },
		{ "/large", "", "/large:0-9", 10, false, false },
		{ "/unnamed", "", NULL, 0, false, false },
	};
	struct legs legs = { .extent_count = 10 };
	struct opts opts = { 0 };
	struct placement p = {
		.lv = &lv, .legs = &legs, .opts = &opts, .alloc = "normal", .pv = pv,
		.pv_count = CM_ARRAY_COUNT(pv), .leg_count = leg_count, .stripe_count = 1,
		.log_extent_count = log_extent_count,
	};

	answers = script;
	trace[0] = '\0';
	if (placement_find(&p) != STOCK_OK)
		trace_add("refused ");
	for (unsigned int i = 0; i <= leg_count; i++) {
		const struct args *on = i < leg_count ? &p.leg[i] : &p.log;

		trace_add("=");
		for (size_t k = 0; k < on->count; k++)
			trace_add(on->word[k]);
	}
	placement_free(&p);
	return trace;
}

#define SCRIPT(...) ((const char *const[8]){ __VA_ARGS__ })

int main(void)
{
	static const struct vg_lv linear = { .is_core_log = true }, disk = { .is_mirror = true },
				  core = { .is_mirror = true, .is_core_log = true };

	IS_STR(place(linear, 1, 1, SCRIPT(AREA(0, large, 6) AREA(1, log, 1) AREA(0, small, 4))),
	       "lvconvert =/large:0-9/small=/log", "a leg on two PVs, with the user's ranges");
	IS_STR(place(core, 1, 1, SCRIPT(AREA(0, small, 1) AREA(0, large, 10))),
	       "lvconvert =/large:0-9=/small", "a mirror gets its log first");
	IS_STR(place(core, 0, 6, SCRIPT(AREA(0, small, 1), AREA(0, log, 6))),
	       "lvconvert lvcreate/log/large:0-9 =/log", "LVM's PV is too small for a cluster log");
	IS_STR(place(disk, 1, 0, SCRIPT(AREA(0, large, 5) AREA(0, leg, 5), AREA(0, large, 10))),
	       "lvconvert lvcreate/small/large:0-9 =/large:0-9=", "two legs never share a PV");
	IS_STR(place(disk, 2, 0, SCRIPT(NULL, AREA(0, large, 10), NULL, AREA(0, log, 10))),
	       "lvconvert lvcreate/small/large:0-9 lvcreate/small lvcreate/log/small "
	       "=/large:0-9=/log=", "a leg goes beside the log only if there is no other room");
	IS_STR(place(disk, 0, 20, SCRIPT(NULL)), "=/log", "a log grows on its PV");
	IS_STR(place(disk, 0, 21, SCRIPT(AREA(0, leg, 21))), "lvcreate/leg =/leg",
	       "or at last beside a leg");
	IS_STR(place(disk, 0, 101, SCRIPT(NULL)), "refused =", "no room");
	return tap_done();
}
