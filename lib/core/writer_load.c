/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/core/writer_load.h"

#define WINDOW_MS	500U
#define LIGHT_PERCENT	30U
#define LIGHT_RATE	50U	/* a window has too few such writes to compare two rates */
#define FULL_PERCENT	75U
#define FULL_RATE	1000U	/* such writers also compete for the processor */
#define KEPT_PERCENT	85U
#define SETBACKS_MAX	5U
#define RATE_LIFE_MS	30000U

static bool window_judge(struct writer_load *load, uint64_t now_ms, uint64_t rate, uint64_t percent)
{
	bool knows_rate = load->rested_rate && now_ms < load->rest_until_ms + RATE_LIFE_MS;

	if (rate >= FULL_RATE)
		return true;
	if (percent < (rate < LIGHT_RATE ? FULL_PERCENT : LIGHT_PERCENT))
		return false;
	if (load->needs_rest)
		return percent >= FULL_PERCENT || now_ms < load->rest_until_ms;
	if (knows_rate && rate * 100 >= load->rested_rate * KEPT_PERCENT)
		return false;
	load->setbacks = knows_rate ? load->setbacks + (load->setbacks < SETBACKS_MAX) : 0;
	load->rest_until_ms = now_ms + (WINDOW_MS << load->setbacks);
	return true;
}

bool writer_load_needs_rest(struct writer_load *load, struct write_counts now)
{
	uint64_t elapsed_ms = now.at_ms - load->last.at_ms, rate, percent;

	if (!now.wait_ms)
		return true;
	if (now.writes < load->last.writes || now.wait_ms < load->last.wait_ms) {
		load->last = now;	/* of a new table */
	} else if (elapsed_ms >= WINDOW_MS) {
		rate = (now.writes - load->last.writes) * 1000 / elapsed_ms;
		percent = (now.wait_ms - load->last.wait_ms) * 100 / elapsed_ms;
		if (load->needs_rest)
			load->rested_rate = rate;
		load->needs_rest = window_judge(load, now.at_ms, rate, percent);
		load->last = now;
	}
	return load->needs_rest;
}
