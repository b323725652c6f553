/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/scrub/pace.h"
#include "test/lib/tap.h"

/* The sum of the rests after @count reads, rounded. */
static uint64_t rests_ms(struct scrub_pace *pace, uint32_t count, uint64_t read_ms)
{
	uint64_t sum_us = 500;

	while (count--) {
		pace->worked_us = read_ms * 1000;
		sum_us += scrub_pace_next_rest_us(pace);
	}
	return sum_us / 1000;
}

int main(void)
{
	struct scrub_pace pace = { .percent = 4 };

	IS_U64(rests_ms(&pace, 1, 100), 600, "one slow read causes no long pause");
	IS_U64(rests_ms(&pace, 100, 0), 1800, "but later rests make up for it");
	(void)rests_ms(&pace, 100, 10);
	IS_U64(rests_ms(&pace, 1, 10), 240, "steady reads get their share of the time");
	pace.scrub_count = 2;
	(void)rests_ms(&pace, 100, 10);
	IS_U64(rests_ms(&pace, 1, 10), 490, "two scrubs get half each");
	pace.is_idle = true;
	IS_U64(rests_ms(&pace, 1, 10), 0, "an idle cluster needs no rest");
	pace.is_idle = false;
	IS_U64(rests_ms(&pace, 1, 30000), 2500, "a disk's timeout counts only in part");
	return tap_done();
}
