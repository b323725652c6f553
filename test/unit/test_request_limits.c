/* SPDX-License-Identifier: GPL-2.0-only */
/* test_request_limits.c - the limits of clvmd's requests, on which the other nodes rely too. */
#include "daemons/clvmd/loop/host_request.h"
#include "test/lib/tap.h"

int main(void)
{
	static const struct {
		const char *text;
		uint64_t limit_s;
	} cases[] = {
		{ "checkpoint-seen uuid 0:0", 20 },
		{ "checkpoint-seen uuid 10:0", 3 },
		{ "checkpoint-seen uuid 7:1700000000", 3 },
		{ "vg-starting vg", 8 },
		{ "vg-fate uuid", 8 },
		{ "vg-forget vg removed", 45 },
		{ "lv-witness lv 0:0", 45 },
		{ "redundancy", 45 },
		{ "vg-starting-later vg", 45 },
		{ "", 45 },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++)
		IS_U64(request_limit_ms(cases[i].text), cases[i].limit_s * 1000, "'%s'",
		       cases[i].text);
	return tap_done();
}
