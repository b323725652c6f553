/* SPDX-License-Identifier: GPL-2.0-only */
/* The majority among legs, and the requests for it. */
#include <string.h>

#include "lib/mirror/vote.h"
#include "test/lib/tap.h"

/* @before has a letter for the second sector of each leg. The first sectors are equal. */
static void votes(const char *before, const char *after)
{
	uint8_t data[LEGS_MAX][1024] = { 0 }, *buf[LEGS_MAX] = { NULL };
	uint32_t legs = leg_bit((uint32_t)strlen(before)) - 1, changed = 0;
	char got[LEGS_MAX + 1] = "";

	for_each_leg(nr, legs) {
		buf[nr] = data[nr];
		data[nr][1023] = (uint8_t)before[nr];
		changed |= before[nr] != after[nr] ? leg_bit(nr) : 0;
	}
	IS_U64(vote_apply(buf, legs, 1024), changed, "%s: the legs to write", before);
	for_each_leg(nr, legs)
		got[nr] = (char)data[nr][1023];
	IS_STR(got, after, "%s: their data", before);
}

static void requests(void)
{
	struct compare_suspect suspect[] = {
		{ .region_nr = 0, .verdict = COMPARE_DIFFER },
		{ .region_nr = 1, .verdict = COMPARE_DIFFER, .is_outvoted = true },
		{ .region_nr = 3, .verdict = COMPARE_DIFFER, .is_outvoted = true },
	};
	struct compare compare = { .region_bytes = 64U << 20, .size_bytes = (192U << 20) + 512,
				   .suspect = suspect, .count = 3 };
	uint64_t at = 0, start, len, sum = 0, count = 0;
	char request[VOTE_REQUEST_BYTES];

	for (; vote_request(&compare, "vg", "lv", &at, request); count++)
		for (const char *list = strrchr(request, '=') + 1;
		     vote_range_next(&list, compare.size_bytes / 512, &start, &len);)
			sum += len;
	IS_U64(count, 3, "a large region takes several pauses");
	IS_U64(sum, 131073, "they cover the outvoted regions, up to the end of the mirror");
}

int main(void)
{
	const char *invalid[] = { "1", "1+1", "1+0,", "0+2049,", "9999+2,", "-1+2,", "x+1," };
	uint64_t start, len;

	votes("abb", "bbb");
	votes("aba", "aaa");
	votes("abc", "abc");
	votes("ab", "ab");
	votes("abab", "abab");
	votes("abcc", "cccc");
	votes("abbaa", "aaaaa");
	votes("aabbc", "aabbc");
	requests();
	for (size_t i = 0; i < CM_ARRAY_COUNT(invalid); i++)
		IS_INT(vote_range_next(&invalid[i], 10000, &start, &len), 0, "bad range %zu", i);
	return tap_done();
}
