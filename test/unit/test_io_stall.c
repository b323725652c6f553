/* SPDX-License-Identifier: GPL-2.0-only */
/* test_io_stall.c - which histories of a device's counters count as hung I/O. */
#include "daemons/clvmd/planner/io_stall.h"
#include "test/lib/tap.h"

static const struct history {
	const char *name;
	uint32_t step_ms, in_flight;
	uint32_t every_ms, completed_ms;	/* so much request time completes so often */
	uint32_t hung_at_ms;			/* 0 = not within a minute */
} histories[] = {
	{ "idle", 500, 0, 500, 0, 0 },
	{ "one request hangs", 500, 1, 500, 0, 10000 },
	{ "others pass the request that hangs", 500, 1, 500, 20, 10000 },
	{ "saturated", 500, 32, 500, 16000, 0 },
	{ "each request takes 9 s", 500, 1, 9000, 9000, 0 },
	{ "too few samples to tell", 20000, 1, 20000, 4, 0 },
};

static uint32_t hung_at_ms(const struct history *history, struct io_stall *stall)
{
	uint32_t total_ms = UINT32_MAX - 100;	/* about to wrap */

	for (uint32_t now_ms = 0; now_ms <= 60000; now_ms += history->step_ms) {
		if (now_ms % history->every_ms == 0)
			total_ms += history->completed_ms;
		if (io_stall_sample(stall, now_ms, history->in_flight, total_ms))
			return now_ms;
	}
	return 0;
}

int main(void)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(histories); i++) {
		struct io_stall stall = { .is_busy = false };

		IS_U64(hung_at_ms(&histories[i], &stall), histories[i].hung_at_ms, "%s",
		       histories[i].name);
		if (histories[i].hung_at_ms)
			OK(!io_stall_sample(&stall, 10500, 1, stall.total_ms + 10400),
			   "its completion ends the stall, although the device stays busy");
	}
	return tap_done();
}
