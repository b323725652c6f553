/* SPDX-License-Identifier: GPL-2.0-only */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/scrub_summary.h"
#include "test/lib/tap.h"

#define NOW_S	1800000000ULL
#define ZONE	8192ULL
#define GOLDEN \
	"1,5,1,3,2,4,5,6,7,8,,a,b,c,d,e,f,10,11,12,13,14,15,16,17,18,19,,,,,,,,,,,,,,,28,29," \
	"2a,2b,2c"

static void test_format(void)
{
	static const char *const bad[] = { "", "1", "2,5", "1,-1", (GOLDEN ","), (GOLDEN "x"),
					   (GOLDEN "000000000000") };
	struct scrub_record decoded, record = {
		.request = { .id = 5, .is_manual = 1, .time_s = 3, .source_id = 2 },
		.state = { .serial = 4, .started_id = 5, .finished_id = 6, .nodeid = 7,
			   .updated_s = 8, .done_sect = 10, .size_sect = 11,
			   .found = { 12, 13, 14, 15, 16 }, .finished_s = 17,
			   .last = { .differing_sect = 18, .unreadable_sect = 19,
				     .repaired_sect = 20, .unused_sect = 21, .skipped_sect = 22 },
			   .zone_sect = 23, .zone_found_sect = 24,
			   .unwritten_sect = { 25, [15] = 40 }, .legs_id = 41,
			   .begun_stamp = 42, .equal_stamp = 43 },
		.discard_stamp = 44,
	};
	char text[SCRUB_TEXT_BYTES];

	IS_INT(scrub_record_encode(&record, text), 0, "a record is encoded");
	IS_STR(text, GOLDEN, "as version 1");
	OK(!scrub_record_decode(text, &decoded) && !memcmp(&record, &decoded, sizeof(record)),
	   "and decoded");
	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++)
		IS_INT(scrub_record_decode(bad[i], &decoded), -EBADMSG, "bad text %zu", i);
	memset(&record, 0xff, sizeof(record));
	IS_INT(scrub_record_encode(&record, text), -E2BIG, "too long");
}

static const char *text_of(const struct scrub_record *record)
{
	static struct scrub_summary summary;

	scrub_summarize(record, NOW_S, &summary);
	return summary.text;
}

static void test_requests(void)
{
	struct scrub_record record = { 0 }, late = { 0 };

	OK(scrub_is_due(&record, 30, NOW_S), "a new mirror is due");
	scrub_request_set(&record, SCRUB_CHECK, false, 0, NOW_S);
	scrub_begin(&record, 100);
	scrub_advance(&record, 40, 0, NOW_S);
	scrub_request_set(&record, SCRUB_CHECK, true, 0, NOW_S);
	scrub_begin(&record, 200);
	IS_STR(text_of(&record), "check waiting at 20%", "a request or a resize keeps progress");
	record.state.found.differing_sect = 1;
	scrub_advance(&record, 200, 0, NOW_S);
	scrub_request_set(&late, SCRUB_CHECK, false, 0, NOW_S + 1);
	OK(scrub_record_merge(&late, &record) && !scrub_pending(&late),
	   "the timer of a node that was away starts no second scrub");
	OK(!scrub_record_merge(&record, &late), "the replicas are equal");
	OK(!scrub_is_due(&record, 30, NOW_S + 29ULL * SCRUB_DAY_S), "not due after 29 days");
	OK(scrub_is_due(&record, 30, NOW_S + 30ULL * SCRUB_DAY_S - 7200), "but in the 30th night");
	OK(scrub_is_due(&record, 30, NOW_S / 2), "and if its date lies in the future");
	scrub_request_set(&record, SCRUB_REPAIR, true, 0, NOW_S);
	scrub_begin(&record, 200);
	scrub_request_set(&record, SCRUB_CANCEL, true, 0, NOW_S);
	IS_STR(text_of(&record), "differs on 2027-01-15 (1 differing sector)",
	       "a cancelled scrub keeps the last result");
}

static void test_alarm_lasts(void)
{
	struct scrub_record record = { .state.found.differing_sect = 8 };

	scrub_request_set(&record, SCRUB_REPAIR, true, 1, NOW_S);
	scrub_begin(&record, 100);
	IS_INT(record.state.last.differing_sect, 8, "a new scrub keeps the damage of a cut one");
	record.state.found.skipped_sect = 50;
	scrub_advance(&record, 100, 0, NOW_S);
	IS_INT(record.state.last.differing_sect, 8, "and so does one that skips regions");
	record.state.last.differing_sect = 0;
	IS_STR(text_of(&record), "partial on 2027-01-15 (50 skipped sectors)", "it is not clean");
	OK(scrub_is_due(&record, 30, NOW_S + 7ULL * SCRUB_DAY_S), "and is repeated after a week");
}

static void test_unwritten(void)
{
	struct scrub_record record = { 0 };
	struct scrub_state *state = &record.state;

	scrub_unwritten_init(state, 2 * ZONE, 128);
	scrub_request_set(&record, SCRUB_CHECK, true, 0, NOW_S);
	scrub_begin(&record, 3 * ZONE);
	IS_INT(scrub_unwritten_left(state), ZONE, "at first everything may differ");
	scrub_advance(&record, scrub_zone_end_sect(state), 70, NOW_S);
	scrub_advance(&record, scrub_zone_end_sect(state), 0, NOW_S);
	IS_INT(scrub_unwritten_left(state), 0, "except an extension");
	scrub_advance(&record, scrub_zone_end_sect(state), 0, NOW_S);
	scrub_request_set(&record, SCRUB_CHECK, true, 0, NOW_S);
	scrub_begin(&record, 3 * ZONE);
	scrub_advance(&record, 128, 30, NOW_S);
	IS_INT(scrub_unwritten_left(state), 40, "then only as much as before");
	scrub_advance(&record, ZONE, 50, NOW_S);
	IS_INT(state->unwritten_sect[0], 70, "damage is not excused the next time");
	IS_INT(scrub_unwritten_left(state), 0, "a zone that was equal must stay so");
}

static void scrub_with_legs(struct scrub_record *record, uint32_t count, uint32_t hash)
{
	scrub_legs_set(&record->state, count, hash);
	scrub_begin(record, ZONE);
	scrub_advance(record, record->state.done_sect + 128, 0, NOW_S);
}

static void test_other_legs(void)
{
	struct scrub_record record = { 0 };
	struct scrub_state *state = &record.state;

	scrub_unwritten_init(state, ZONE, 128);
	scrub_request_set(&record, SCRUB_CHECK, true, 0, NOW_S);
	scrub_with_legs(&record, 3, 1);
	scrub_with_legs(&record, 3, 1);
	IS_INT(state->done_sect, 256, "a scrub resumes on the same legs");
	state->found.differing_sect = 8;
	scrub_with_legs(&record, 2, 2);
	IS_INT(state->done_sect, 128, "and starts again on others");
	IS_INT(scrub_unwritten_left(state), ZONE, "removing a leg copies nothing");
	scrub_with_legs(&record, 2, 3);
	IS_INT(scrub_unwritten_left(state), 0, "replacing one of two makes them equal");
	IS_INT(state->last.differing_sect, 8, "the alarm lasts");
	scrub_advance(&record, ZONE, 0, NOW_S);
	IS_STR(text_of(&record), "clean on 2027-01-15", "until the new legs have been compared");
}

static void test_unreadable_note(void)
{
	struct scrub_record record = { 0 }, replica = { 0 };

	scrub_unreadable_note(&record, 300, NOW_S);
	IS_INT(scrub_record_merge(&replica, &record), true, "a failed rewrite reaches all nodes");
	IS_STR(text_of(&replica), "unreadable (1 unreadable sector); check waiting at 0%",
	       "with an alarm and a request");
	scrub_with_legs(&record, 2, 1);
	scrub_unreadable_note(&record, 300, NOW_S);
	scrub_with_legs(&record, 2, 1);
	IS_INT(record.state.done_sect, 256, "further reads of it do not restart that scrub");
	record.state.last.unreadable_sect = 0;
	scrub_unreadable_note(&record, 300, NOW_S);
	scrub_with_legs(&record, 2, 1);
	IS_INT(record.state.done_sect, 128, "one that began before the damage starts again");
	scrub_unreadable_note(&record, 127, NOW_S);
	scrub_with_legs(&record, 2, 1);
	IS_INT(record.state.done_sect, 128, "so does one that has passed new damage in an alarm");

	record.state.nodeid = record.state.serial = 1;
	replica = record;
	scrub_unreadable_note(&replica, 130, NOW_S);
	scrub_advance(&record, record.state.size_sect, 0, NOW_S);
	record.state.serial++;
	(void)scrub_record_merge(&record, &replica);
	OK(record.state.last.unreadable_sect && record.state.done_sect == 128,
	   "a window that may have passed it cannot end the alarm, and is repeated");
}

static bool excuses_after(struct scrub_record *record, uint64_t unused_sect)
{
	scrub_request_set(record, SCRUB_CHECK, true, 0, NOW_S);
	scrub_begin(record, 100);
	record->state.found.unused_sect = unused_sect;
	scrub_advance(record, 100, 0, NOW_S);
	return scrub_may_have_missed_discards(record);
}

static void test_missed_discards(void)
{
	struct scrub_record record = { .state.serial = 9 }, other = { 0 };

	OK(!scrub_may_have_missed_discards(&record), "zeros are damage at first");
	scrub_request_set(&record, SCRUB_CHECK, true, 0, NOW_S);
	scrub_begin(&record, 100);
	scrub_discards_note(&other, 2 * NOW_S);
	OK(scrub_record_merge(&record, &other), "a node with an old state can report discards");
	OK(excuses_after(&record, 0), "a scrub that began earlier proves nothing");
	OK(excuses_after(&record, 8), "zeros are excused while any remain");
	OK(!excuses_after(&record, 0), "and no longer, although that node's clock is ahead");
	scrub_discards_note(&record, NOW_S / 2);
	OK(scrub_may_have_missed_discards(&record), "a clock that is behind can report them, too");
}

/* 64 TiB with --nosync, two kinds of findings everywhere, and years of checkpoints. */
static void test_large_record(void)
{
	const uint64_t size = 1ULL << 37;
	struct scrub_record record = {
		.request = { 4001, 1, NOW_S, UINT32_MAX },
		.state = { .serial = 10000000, .started_id = 4001, .finished_id = 3997,
			   .nodeid = 31, .updated_s = NOW_S, .done_sect = size, .size_sect = size,
			   .found = { size, 255, 255, size, 0 }, .finished_s = NOW_S,
			   .last = { size, 255, 255, size, 0 },
			   .zone_found_sect = size / SCRUB_ZONES,
			   .begun_stamp = NOW_S, .equal_stamp = NOW_S, .legs_id = 8ULL << 32 },
		.discard_stamp = NOW_S,
	};
	char text[SCRUB_TEXT_BYTES];

	scrub_unwritten_init(&record.state, size, 8192);
	IS_INT(scrub_record_encode(&record, text), 0, "the record of a large mirror fits");
}

int main(void)
{
	CM_ASSERT(!setenv("TZ", "UTC", 1));
	test_format();
	test_requests();
	test_alarm_lasts();
	test_unwritten();
	test_other_legs();
	test_unreadable_note();
	test_missed_discards();
	test_large_record();
	return tap_done();
}
