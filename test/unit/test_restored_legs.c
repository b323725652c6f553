/* SPDX-License-Identifier: GPL-2.0-only */
/* Which legs of a metadata backup still hold the data. */
#include "lib/mirror/restored_legs.h"

#include "lib/mirror/stale_mark.h"
#include "test/lib/tap.h"

#define ABANDONED (-1)

struct layout {
	struct mir mir;
	struct mir_seg seg[8];
	struct mir_area area[8];
	char pv[8][2];
};

/* A word for each leg, and in it a letter for the PV of each extent. */
static const struct mir *layout_parse(struct layout *layout, const char *text)
{
	struct mir_sub *leg = layout->mir.leg;

	*layout = (struct layout){ .mir.leg_count = 1 };
	for (size_t i = 0; text[i]; i++) {
		if (text[i] == ' ') {
			leg = &layout->mir.leg[layout->mir.leg_count++];
			continue;
		}
		*layout->pv[i] = text[i];
		layout->area[i] = (struct mir_area){ .pv_uuid = layout->pv[i],
						     .off_sect = leg->len_sect };
		layout->seg[i] = (struct mir_seg){ leg->len_sect, 8, 0, 1, &layout->area[i] };
		if (!leg->seg_count++)
			leg->seg = &layout->seg[i];
		leg->len_sect += 8;
	}
	return &layout->mir;
}

static const struct {
	const char *name, *backup, *present;
	uint32_t current;
	bool keeps_log;
	int good;
} cases[] = {
	{ "a reduced mirror", "aaa bbb", "aa bb", 3, true, 3 },
	{ "the first leg was removed", "aaa bbb", "bbb", 1, false, 2 },
	{ "one extent was moved", "aaa bbb", "aca bbb", 3, false, 2 },
	{ "parts of both legs were moved", "aaa bbb", "caa bdd", 3, false, 0 },
	{ "the remaining leg is stale", "aaa bbb", "aaa ccc", 2, false, 0 },
	{ "reduced, and extended elsewhere", "aaa bbb", "aac bbd", 3, false, 3 },
	{ "both legs were replaced", "aaa bbb", "ccc ddd", 3, false, ABANDONED },
};

static void test_outdated_mark(void)
{
	const char *tags[] = { STALE_TAG_LEG "A", NULL };
	struct layout marked, clean;

	(void)layout_parse(&marked, "aa bb");
	(void)layout_parse(&clean, "aa bb");
	marked.mir.tag = tags;
	*marked.mir.leg[0].uuid = *clean.mir.leg[0].uuid = 'A';
	OK(!restored_keeps_log(&marked.mir, &clean.mir), "a core log takes no outdated mark");
	OK(restored_keeps_log(&marked.mir, &marked.mir), "but one that still holds");
}

int main(void)
{
	test_outdated_mark();
	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		struct layout a, b;
		const struct mir *backup = layout_parse(&a, cases[i].backup);
		const struct mir *present = layout_parse(&b, cases[i].present);
		uint32_t good;
		bool shares = restored_legs_find(backup, present, cases[i].current, &good);

		IS_INT(shares ? (int)good : ABANDONED, cases[i].good, "%s", cases[i].name);
		IS_INT(restored_keeps_log(backup, present), cases[i].keeps_log, "its log");
	}
	return tap_done();
}
