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
	struct writer_load load = { .setbacks = 0 };
	unsigned int count = 0;
	bool rests = false;

	while (counts.at_ms < 100000) {
		counts.at_ms += 1000;
		counts.writes += (rests ? rested : copied).writes;
		counts.wait_ms += (rests ? rested : copied).wait_ms;
		writer_load_look(&load, counts);
		rests = counts.at_ms < load.rested_until_ms;
		count += rests;
	}
	return count;
}

#define WRITERS(writes, wait_ms) (struct writers){ writes, wait_ms }

/* Half a second passes. */
static bool window(struct writer_load *load, uint64_t writes, uint64_t wait_ms)
{
	return writer_load_look(load, (struct write_counts){ load->last.at_ms + 500,
				load->last.writes + writes, load->last.wait_ms + wait_ms, 0 });
}

static void test_backlog(void)
{
	struct writer_load load = { .setbacks = 0 };

	OK(!window(&load, 100, 300) && !window(&load, 100, 20), "no rest for a single delay");
	OK(!window(&load, 40, 490) && window(&load, 40, 490), "a rest to learn the rate");
	OK(!window(&load, 160, 250) && !window(&load, 100, 160) && !window(&load, 100, 160) &&
	   !window(&load, 100, 160), "in which the writers catch up");
	OK(!window(&load, 100, 450) && !window(&load, 100, 450), "their backlog is not their rate");
	OK(!window(&load, 50, 490) && !window(&load, 150, 490) && !window(&load, 50, 490),
	   "no rest for a delay that they make up for");
	OK(window(&load, 50, 490), "but for one that grows");
}

static void test_short_copy(void)
{
	struct writer_load load = { .setbacks = 0 };
	unsigned int windows = 0;

	while (windows < 100 && !window(&load, 100, 250))
		windows++;
	IS_U64(windows, 20, "writers that wait half of the time are first measured after 10 s");
}

int main(void)
{
	struct writer_load load = { .setbacks = 0 };

	IS_U64(rest_s(WRITERS(20, 40), WRITERS(15, 500)), 0, "not for light writers");
	IS_U64(rest_s(WRITERS(45, 900), WRITERS(10, 990)), 100, "unless their disks are slow");
	IS_U64(rest_s(WRITERS(800, 950), WRITERS(100, 990)), 100, "always for saturating ones");
	IS_U64(rest_s(WRITERS(9000, 100), WRITERS(5000, 200)), 100, "also on very fast disks");
	IS_U64(rest_s(WRITERS(200, 400), WRITERS(200, 900)), 7,
	       "only to measure those that keep their rate");
	OK(rest_s(WRITERS(200, 400), WRITERS(100, 700)) >= 85, "mostly for those that lose it");
	OK(writer_load_look(&load, (struct write_counts){ 1000, 20, 0, 0 }),
	   "for all writers of an older module");
	test_backlog();
	test_short_copy();
	return tap_done();
}
