/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirrord/runs.h"

#define STEP_MAX	16384u	/* regions: a step that goes too far is counted in vain */

/* Is it sure that the next @step regions belong to @run? Of a single one the answer is exact. */
static bool goes_on(const struct cml *log, const struct cml_status *status,
		    const struct region_run *run, uint64_t step)
{
	uint64_t lo = run->to, hi = lo + step;
	bool meets_claim = false;

	if (hi > status->region_count)
		return false;
	for (uint32_t i = 0; i < status->claim_count; i++)
		meets_claim |= status->claim[i].lo < hi && lo < status->claim[i].hi;
	if (meets_claim && step > 1)	/* a claim may have holes */
		return false;
	return (meets_claim && cml_region_is_claimed(log, lo)) == run->is_claimed &&
	       cml_oos_count(log, lo, hi) == (run->is_oos ? step : 0) &&
	       cml_mark_count(log, lo, hi) == (run->is_marked ? step : 0);
}

struct region_run runs_at(const struct cml *log, const struct cml_status *status, uint64_t from)
{
	struct region_run run = {.from = from, .to = from + 1,
				 .is_oos = cml_region_is_oos(log, from),
				 .is_marked = cml_region_is_marked(log, from),
				 .is_claimed = cml_region_is_claimed(log, from)};
	uint64_t step = 1;

	while (step) {
		if (goes_on(log, status, &run, step)) {
			run.to += step;
			step = step < STEP_MAX ? 2 * step : step;
		} else {
			step /= 2;
		}
	}
	return run;
}
