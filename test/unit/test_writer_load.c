/* SPDX-License-Identifier: GPL-2.0-only */
/* test_writer_load.c - for which writers a resync rests. */
#include "lib/core/writer_load.h"
#include "test/lib/tap.h"

/* In one second. */
struct writers {
	uint64_t writes, wait_ms;
};

/* Of 100 s, in which the writers behave as @rested during a rest and as @copied otherwise. */
static unsigned int rest_s(struct writers rested, struct writers copied)
{
	struct write_counts counts = { .wait_ms = 1 };
	struct writer_load load = { .needs_rest = false };
	unsigned int count = 0;
	bool rests = false;

	while (counts.at_ms < 100000) {
		counts.at_ms += 1000;
		counts.writes += (rests ? rested : copied).writes;
		counts.wait_ms += (rests ? rested : copied).wait_ms;
		rests = writer_load_needs_rest(&load, counts);
		count += rests;
	}
	return count;
}

#define WRITERS(writes, wait_ms) (struct writers){ writes, wait_ms }

int main(void)
{
	struct writer_load load = { .needs_rest = false };

	IS_U64(rest_s(WRITERS(20, 40), WRITERS(15, 500)), 0, "not for light writers");
	IS_U64(rest_s(WRITERS(45, 900), WRITERS(10, 990)), 100, "unless their disks are slow");
	IS_U64(rest_s(WRITERS(800, 950), WRITERS(100, 990)), 100, "always for saturating ones");
	IS_U64(rest_s(WRITERS(9000, 100), WRITERS(5000, 200)), 100, "also on very fast disks");
	IS_U64(rest_s(WRITERS(200, 400), WRITERS(200, 900)), 4,
	       "only to measure those that keep their rate");
	OK(rest_s(WRITERS(200, 400), WRITERS(100, 700)) >= 85, "mostly for those that lose it");
	OK(writer_load_needs_rest(&load, (struct write_counts){ 1000, 20, 0 }),
	   "for all writers of an older module");
	return tap_done();
}
