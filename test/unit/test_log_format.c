/* SPDX-License-Identifier: GPL-2.0-only */
/* test_log_format.c - which log format a table gets. */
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
	{ "unclean with format 1", &single, 1, 7, 7, 0, 2, 1 },
	{ "unclean with format 2", &single, 2, 7, 7, 0, 1, 2 },
	{ "a failed leg", &single, 0, 5, 5, 0, 1, 2 },
	{ "a rebuilding leg", &single, 0, 7, 5, 2, 1, 2 },
	{ "the first copy", &single, 0, 7, 5, 0, 1, 1 },
	{ "a copy to the first leg", &single, 0, 7, 6, 0, 1, 2 },
	{ "the failed leg was replaced", &repaired, 0, 5, 5, 0, 1, 1 },
};

int main(void)
{
	for (const struct row *row = rows; row < rows + CM_ARRAY_COUNT(rows); row++) {
		struct log_state state = { row->unclean, {
			row->live ? 3 : 0, { 10, 11, 12 },
			{ .live = row->live, .current = row->current, .returned = row->returned },
		} };

		IS_INT(log_format_choose(row->set, &state, row->wanted), row->format, "%s",
		       row->name);
	}
	return tap_done();
}
