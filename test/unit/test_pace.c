/* SPDX-License-Identifier: GPL-2.0-only */
/* test_pace.c - the arithmetic of a resync's pace. (What comes of it: test/trace/test_pace.c.) */
#include "lib/core/cml_pace.h"
#include "lib/core/cmn.h"
#include "lib/format/wire.h"
#include "test/lib/tap.h"

#define NOW 1000000u

static void test_sizes(void)
{
	struct cml_pace pace = { .regions = 0 };
	struct cmn_config config;

	cmn_config_defaults(&config);
	IS_U64(cml_pace_short_max(config.claim_sect, 1024), 32, "as it comes: 16 MiB, in 512 KiB");
	IS_U64(cml_pace_short_max(32768, 8), 256, "as many as a message can name");
	IS_U64(cml_pace_short_max(32768, 1u << 30), 1, "at least one");
	cml_pace_copied(&pace, NOW, 32, NOW - 300, NOW - 101);
	IS_U64(cml_pace_regions(&pace, 32), 32, "not longer than agreeing on it");
	cml_pace_copied(&pace, NOW, 32, NOW - 61, NOW - 61);
	IS_U64(cml_pace_regions(&pace, 32), 16, "longer than it should be: half");
	cml_pace_copied(&pace, NOW, 16, NOW - 30, NOW - 30);
	IS_U64(cml_pace_regions(&pace, 32), 16, "half of what it may be");
	cml_pace_copied(&pace, NOW, 16, NOW - 29, NOW - 29);
	IS_U64(cml_pace_regions(&pace, 32), 19, "less: an eighth and one more");
	cml_pace_copied(&pace, NOW, 16, NOW - 349, NOW - 99);
	IS_U64(cml_pace_regions(&pace, 32), 22, "less than half of agreeing on it");
	cml_pace_copied(&pace, NOW, 1, NOW - 900, NOW - 900);
	IS_U64(cml_pace_regions(&pace, 32), 1, "one is the least");
	cml_pace_released(&pace, NOW, NOW - 100, 3, false);
	IS_U64(cml_pace_regions(&pace, 32), 32, "nobody writes: all there may be");
}

static void test_long(void)
{
	static const uint32_t of_32[] = { 0, 64, 128, 256, 256, 256, 256 };
	struct cml_pace pace = { .regions = 0 };
	uint32_t i;

	for (i = 0; i < CM_ARRAY_COUNT(of_32); i++) {
		IS_U64(cml_pace_long_regions(&pace, NOW, 32), of_32[i], "after %u grants", i);
		cml_pace_granted(&pace);
	}
	IS_U64(cml_pace_long_regions(&pace, NOW, 2), 64, "32 short ones at most");
	cml_pace_busy(&pace, NOW);
	IS_U64(cml_pace_long_regions(&pace, NOW, 32), 0, "none while somebody writes");
	for (i = 0; i < 3; i++)
		cml_pace_released(&pace, NOW + 5000, NOW + 5000, 3, true);
	IS_U64(cml_pace_long_regions(&pace, NOW + 5000, 32), 0, "nor after three in vain");
	cml_pace_released(&pace, NOW + 5000, NOW + 5000, 3, false);
	cml_pace_disturbed(&pace);
	cml_pace_granted(&pace);
	IS_U64(cml_pace_long_regions(&pace, NOW + 5000, 32), 64, "disturbed, it begins anew");
}

static void test_looks(void)
{
	struct cml_pace pace = { .regions = 0 };

	cml_pace_look(&pace, (struct write_counts){ NOW, 5, 0, 0 });
	OK(!cml_pace_is_written(&pace, NOW), "5 writes since ever");
	cml_pace_look(&pace, (struct write_counts){ NOW + 99, 1000, 0, 0 });
	OK(!cml_pace_is_written(&pace, NOW + 99), "too soon to say");
	cml_pace_look(&pace, (struct write_counts){ NOW + 1000, 14, 0, 0 });
	OK(!cml_pace_is_written(&pace, NOW + 1000), "9 a second are few");
	cml_pace_look(&pace, (struct write_counts){ NOW + 2000, 24, 0, 0 });
	OK(cml_pace_is_written(&pace, NOW + 2000), "10 are not");
	OK(cml_pace_is_written(&pace, NOW + 3999) && !cml_pace_is_written(&pace, NOW + 4000),
	   "for two seconds");
	OK(!cml_pace_allows(&pace, NOW + 3999, true) && cml_pace_allows(&pace, NOW + 4000, true),
	   "so long there is one claim at a time");
	cml_pace_look(&pace, (struct write_counts){ NOW + 5000, 3, 0, 0 });
	OK(!cml_pace_is_written(&pace, NOW + 5000), "another table counts from 0");
	cml_pace_look(&pace, (struct write_counts){ NOW + 5100, 4, 0, 0 });
	OK(cml_pace_is_written(&pace, NOW + 5100), "1 in 100 ms");
	cml_pace_look(&pace, (struct write_counts){ NOW + 20000, 5, 0, 0 });
	cml_pace_look(&pace, (struct write_counts){ NOW + 20050, 0, 0, 0 });
	OK(!cml_pace_is_written(&pace, NOW + 20050), "another one, soon after a look");
	cml_pace_look(&pace, (struct write_counts){ NOW + 20150, 1, 0, 0 });
	OK(cml_pace_is_written(&pace, NOW + 20150), "is counted from then on");
}

static void test_slowed_writers(void)
{
	struct cml_pace slow = { 0 }, held = { 0 };

	cml_pace_look(&slow, (struct write_counts){ 1000, 4, 990, 0 });
	OK(cml_pace_is_written(&slow, 1000), "4 writes a second that take all the time");
	cml_pace_look(&held, (struct write_counts){ 500, 0, 1, 1 });
	OK(!cml_pace_is_written(&held, 500), "a write that has just been held up");
	cml_pace_look(&held, (struct write_counts){ 1000, 0, 1, 6 });
	OK(cml_pace_is_written(&held, 1000), "and still is after half a second");
	cml_pace_look(&held, (struct write_counts){ 3000, 0, 1, 6 });
	OK(!cml_pace_is_written(&held, 3000), "but no longer");
}

static void test_rest(void)
{
	struct cml_pace pace = { .regions = 0 };

	cml_pace_released(&pace, NOW, NOW - 100, 3, false);
	OK(cml_pace_allows(&pace, NOW, true), "nobody writes: no rest");
	cml_pace_busy(&pace, NOW - 100);
	cml_pace_released(&pace, NOW, NOW - 900, 3, false);
	OK(cml_pace_allows(&pace, NOW, false), "nor for a claim from before the writers");
	cml_pace_released(&pace, NOW, NOW - 100, 3, false);
	OK(!cml_pace_allows(&pace, NOW + 1699, false), "17 times as long, of three");
	OK(cml_pace_allows(&pace, NOW + 1700, false), "then one more");
	OK(!cml_pace_allows(&pace, NOW + 3699, true), "somebody is taken to write");
	OK(cml_pace_allows(&pace, NOW + 3700, true), "until two seconds after the rest");
	IS_U64(cml_pace_deadline_ms(&pace, NOW), NOW + 1700, "it ends by a timer");
	OK(cml_pace_deadline_ms(&pace, NOW + 1700) == UINT64_MAX, "once");
	cml_pace_released(&pace, NOW + 1800, NOW + 1700, 1, false);
	OK(cml_pace_allows(&pace, NOW + 1800, true), "not said again: not longer");
	cml_pace_busy(&pace, NOW + 1800);
	cml_pace_busy(&pace, NOW + 3000);
	cml_pace_released(&pace, NOW + 3000, NOW + 1800, 16, false);
	OK(!cml_pace_allows(&pace, NOW + 12999, false), "a rest has an end");
	OK(cml_pace_allows(&pace, NOW + 13000, false), "after ten seconds");
}

static void test_patience(void)
{
	static const uint32_t idle[] = { 0, 0, 0, 1000, 4000, 16000, 60000, 60000 };
	static const uint32_t busy[] = { 1000, 4000, 16000, 60000, 60000 };
	struct cml_pace pace = { .regions = 0 };
	uint32_t i;

	for (i = 0; i < CM_ARRAY_COUNT(idle); i++) {
		IS_U64(cml_pace_patience_ms(&pace, NOW), idle[i], "%u in vain", i);
		cml_pace_released(&pace, NOW, NOW, 3, true);
	}
	cml_pace_released(&pace, NOW, NOW, 3, false);
	IS_U64(cml_pace_patience_ms(&pace, NOW), 0, "one that was not");
	for (i = 0; i < CM_ARRAY_COUNT(busy); i++) {
		cml_pace_busy(&pace, NOW);
		IS_U64(cml_pace_patience_ms(&pace, NOW), busy[i], "busy, %u in vain", i);
		cml_pace_released(&pace, NOW, NOW, 3, true);
	}
	OK(busy[4] <= WIRE_PATIENCE_MAX_MS, "what a message may say");
}

static void test_minimum(void)
{
	struct cml_pace pace = { .regions = 0 };

	cml_pace_busy(&pace, NOW - 100);
	cml_pace_released(&pace, NOW, NOW - 100, 1, false);
	cml_pace_limit_rest(&pace, NOW + 900);
	IS_U64(cml_pace_deadline_ms(&pace, NOW), NOW + 500, "a low minimum rate adds no rest");
	cml_pace_limit_rest(&pace, NOW + 200);
	IS_U64(cml_pace_deadline_ms(&pace, NOW), NOW + 200, "a high one shortens it");
}

int main(void)
{
	test_sizes();
	test_long();
	test_looks();
	test_rest();
	test_minimum();
	test_patience();
	test_slowed_writers();
	return tap_done();
}
