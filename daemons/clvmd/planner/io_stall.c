/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/planner/io_stall.h"

/*
 * A device that is busy for a tenth of the time is not found busy in ten samples in a row, so a
 * healthy one does not meet both limits.
 */
#define BUSY_DIVISOR	10U
#define SAMPLES_MIN	10U

bool io_stall_sample(struct io_stall *stall, uint64_t now_ms, uint32_t in_flight,
		     uint32_t total_ms)
{
	uint32_t completed_ms = total_ms - stall->total_ms;

	if (!in_flight || !stall->is_busy ||
	    completed_ms > (now_ms - stall->since_ms) / BUSY_DIVISOR)
		*stall = (struct io_stall){ in_flight != 0, now_ms, total_ms, 0 };
	return ++stall->samples >= SAMPLES_MIN && now_ms - stall->since_ms >= IO_STALL_MS;
}
