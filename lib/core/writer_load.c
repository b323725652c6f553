/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/core/writer_load.h"

#define WINDOW_MS	500U
#define UNTIMED_MS	100U
#define UNTIMED_RATE	10U
#define LIGHT_PERCENT	30U
#define LIGHT_RATE	50U	/* a window has too few such writes to compare two rates */
#define FULL_PERCENT	75U
#define FULL_RATE	1000U	/* such writers also compete for the processor */
#define KEPT_PERCENT	85U
#define LAG_MAX_MS	200U
#define SETBACKS_MAX	5U
#define RATE_LIFE_MS	30000U

/* A single delay does not count, and writers with a schedule of their own make up for it. */
static bool lags(int64_t *lag_ms, int64_t excess_percent, uint64_t elapsed_ms, int64_t max_ms)
{
	int64_t sum_ms = *lag_ms + excess_percent * (int64_t)elapsed_ms / 100;

	*lag_ms = sum_ms > 0 && sum_ms <= max_ms ? sum_ms : 0;
	return sum_ms > max_ms;
}

static bool window_judge(struct writer_load *load, struct write_counts now, uint64_t elapsed_ms)
{
	uint64_t rate = (now.writes - load->last.writes) * 1000 / elapsed_ms;
	int64_t percent = (int64_t)((now.wait_ms - load->last.wait_ms) * 100 / elapsed_ms);
	int64_t excess = percent - (rate < LIGHT_RATE ? FULL_PERCENT : LIGHT_PERCENT);
	bool knows_rate = load->rested_rate >= LIGHT_RATE &&
			  now.at_ms < load->rested_until_ms + RATE_LIFE_MS;
	bool is_slowed;

	if (now.at_ms - elapsed_ms / 2 < load->rested_until_ms) {
		/* The last window of a rest counts, because the first has the writers' backlog. */
		load->rested_rate = rate;
		return rate >= FULL_RATE || percent >= FULL_PERCENT ||
		       (rate && now.at_ms < load->setback_until_ms);
	}
	if (knows_rate) {
		int64_t lost = KEPT_PERCENT - (int64_t)(rate * 100 / load->rested_rate);

		is_slowed = lags(&load->lag_ms, lost < excess ? lost : excess, elapsed_ms,
				 LAG_MAX_MS);
	} else {
		is_slowed = lags(&load->lag_ms, percent - FULL_PERCENT, elapsed_ms, LAG_MAX_MS) ||
			    lags(&load->possible_lag_ms, excess, elapsed_ms, WRITER_LOAD_REST_MS);
	}
	if (!is_slowed)
		return rate >= FULL_RATE;
	load->setbacks = knows_rate ? load->setbacks + (load->setbacks < SETBACKS_MAX) : 0;
	load->setback_until_ms = now.at_ms + (WINDOW_MS << load->setbacks);
	return true;
}

static bool timed_judge(struct writer_load *load, struct write_counts now, uint64_t elapsed_ms)
{
	bool was_stuck = load->was_stuck;

	/* A write's time counts only when it ends. One that is held may also have just come. */
	load->was_stuck = now.writes == load->last.writes && now.held > load->last.held;
	return load->was_stuck ? was_stuck : window_judge(load, now, elapsed_ms);
}

bool writer_load_look(struct writer_load *load, struct write_counts now)
{
	const struct write_counts *last = &load->last;
	uint64_t elapsed_ms = now.at_ms - last->at_ms;
	uint64_t tries = now.writes - last->writes + now.held - last->held;
	bool needs_rest;

	if (now.writes < last->writes || now.wait_ms < last->wait_ms || now.held < last->held) {
		load->last = now;	/* of a new table */
		return false;
	}
	if (elapsed_ms < (now.wait_ms ? WINDOW_MS : UNTIMED_MS))
		return false;
	needs_rest = now.wait_ms ? timed_judge(load, now, elapsed_ms) :
				   tries * 1000 / elapsed_ms >= UNTIMED_RATE;
	if (needs_rest)
		load->rested_until_ms = now.at_ms + WRITER_LOAD_REST_MS;
	load->last = now;
	return needs_rest;
}
