/* SPDX-License-Identifier: GPL-2.0-only */
/* test_log_format.c - which log format a table gets. */
#include "daemons/clvmd/common/format_level.h"
#include "daemons/clvmd/worker/log_format.h"
#include "test/lib/tap.h"

#define ABSENT LOG_FORMAT_UNKNOWN

static const struct leg_set core, single = { 3, 3, 4, { 10, 11, 12 } };
static const struct leg_set mirrored = { 2, 3, 3, { 10, 11 } };
static const struct leg_set repaired = { 3, 3, 4, { 10, 13, 12 } };

static const struct row {
	const char *name;
	const struct leg_set *set;
	uint32_t unclean, live, current, returned;	/* live 0 = no leg record */
	uint32_t wanted, format;
} rows[] = {
	{ "a core log", &core, 0, 0, 0, 0, 2, 1 },
	{ "a mirrored log", &mirrored, 0, 0, 0, 0, 1, 2 },
	{ "all nodes agree", &single, 0, 0, 0, 0, 2, 2 },
	{ "a node objects", &single, 0, 7, 7, 0, 1, 1 },
	{ "an absent node may be old", &single, 0, 0, 0, 0, ABSENT, 1 },
	{ "an absent node undoes no upgrade", &single, 0, 7, 7, 0, ABSENT, 2 },
	{ "an unknown node keeps its mirrors", &single, 0, 0, 0, 0, LOG_FORMAT_PRESUMED, 1 },
	{ "an unknown node undoes no upgrade", &single, 0, 7, 7, 0, LOG_FORMAT_PRESUMED, 2 },
	{ "unclean with format 1", &single, 1, 7, 7, 0, 2, 1 },
	{ "unclean with format 2", &single, 2, 7, 7, 0, 1, 2 },
	{ "a failed leg", &single, 0, 5, 5, 0, 1, 2 },
	{ "a rebuilding leg", &single, 0, 7, 5, 2, 1, 2 },
	{ "the first copy", &single, 0, 7, 5, 0, 1, 1 },
	{ "a copy to the first leg", &single, 0, 7, 6, 0, 1, 2 },
	{ "the failed leg was replaced", &repaired, 0, 5, 5, 0, 1, 1 },
};

static const struct vote {
	const char *name, *offer[2];
	uint32_t level, format;
	bool allows_mirrored_log;
} votes[] = {
	{ "all nodes consent", { "2 2 level=1", "2 2 " }, 2, 2, true },
	{ "an objection", { "2 2 level=2", "1 2 pinned" }, 1, 1, false },
	{ "a node is down", { "2 3 level=2", "2 3 level=0" }, 2, 2, true },
	{ "a node has never started", { "2 3 level=0", "2 3 level=0" }, 0, LOG_FORMAT_PRESUMED,
	  true },
	{ "one member remembers an objection", { "2 3 level=1", "2 3 level=2" }, 1, ABSENT, false },
	{ "a member knows no levels", { "2 3 level=2", "2 3 " }, 2, ABSENT, true },
	{ "a member is starting", { "2 2 level=2", "" }, 2, ABSENT, true },
	{ "all members are starting", { "", "0 2 not ready" }, 0, ABSENT, false },
};

static void test_vote(const struct vote *vote)
{
	struct format_tally tally = { .members = 2 };

	for (uint32_t i = 0; i < tally.members; i++)
		(void)format_tally_add(&tally, vote->offer[i]);
	IS_INT(format_tally_level(&tally), vote->level, "%s: the level", vote->name);
	IS_INT(format_tally_format(&tally), vote->format, "the format of a single log");
	IS_INT(format_tally_allows_mirrored_log(&tally), vote->allows_mirrored_log, "mirrored log");
}

int main(void)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(votes); i++)
		test_vote(&votes[i]);
	IS_INT(log_format_choose(&single, &(struct log_state){ 0 }, LOG_FORMAT_PRESUMED), 2,
	       "an unknown node does not weaken a new mirror");
	for (const struct row *row = rows; row < rows + CM_ARRAY_COUNT(rows); row++) {
		struct log_state state = { row->unclean, {
			row->live ? 3 : 0, { 10, 11, 12 },
			{ .live = row->live, .current = row->current, .returned = row->returned },
		}, true };

		IS_INT(log_format_choose(row->set, &state, row->wanted), row->format, "%s",
		       row->name);
	}
	return tap_done();
}
