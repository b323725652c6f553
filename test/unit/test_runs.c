/* SPDX-License-Identifier: GPL-2.0-only */
/* test_runs.c - the runs of a dump are those of a look at each region, and far cheaper. */
#include <stdlib.h>

#include "base/bits.h"
#include "daemons/cmirrord/runs.h"
#include "test/lib/tap.h"

/* In place of the core. */
static struct bits oos, marks, claimed;
static struct cml_status status;
static uint64_t calls;

bool cml_region_is_oos(const struct cml *log, uint64_t region_nr)
{
	(void)log;
	return bits_test(&oos, region_nr);
}

bool cml_region_is_marked(const struct cml *log, uint64_t region_nr)
{
	(void)log;
	return bits_test(&marks, region_nr);
}

bool cml_region_is_claimed(const struct cml *log, uint64_t region_nr)
{
	(void)log;
	calls++;
	return bits_test(&claimed, region_nr);
}

uint64_t cml_oos_count(const struct cml *log, uint64_t lo, uint64_t hi)
{
	(void)log;
	calls++;
	return bits_weight_range(&oos, lo, hi);
}

uint64_t cml_mark_count(const struct cml *log, uint64_t lo, uint64_t hi)
{
	(void)log;
	return bits_weight_range(&marks, lo, hi);
}

static struct cml_claimed range_set(struct bits *bits, uint64_t len_max)
{
	uint64_t lo = (uint64_t)random() % bits->count, hi = lo + 1 + (uint64_t)random() % len_max;

	hi = hi < bits->count ? hi : bits->count;
	bits_set_range(bits, lo, hi);
	return (struct cml_claimed){.lo = lo, .hi = hi};
}

static void log_make(uint64_t count)
{
	bits_free(&oos);
	bits_free(&marks);
	bits_free(&claimed);
	CM_ASSERT(!bits_alloc(&oos, count) && !bits_alloc(&marks, count) &&
		  !bits_alloc(&claimed, count));
	status = (struct cml_status){.region_count = count, .claim_count = 4};
	for (uint32_t i = 0; i < status.claim_count; i++) {
		(void)range_set(&oos, count / 4 + 1);
		(void)range_set(&marks, 3 + 300 * i);
		status.claim[i] = range_set(&claimed, 256);
		bits_clear(&claimed, (status.claim[i].lo + status.claim[i].hi) / 2);
	}
}

static bool belongs(const struct region_run *run, uint64_t r)
{
	return r < status.region_count && bits_test(&oos, r) == run->is_oos &&
	       bits_test(&marks, r) == run->is_marked && bits_test(&claimed, r) == run->is_claimed;
}

static uint64_t wrong_count(void)
{
	struct region_run run = {.to = 0};
	uint64_t wrong = 0, end;

	while (run.to < status.region_count) {
		run = runs_at(NULL, &status, run.to);
		for (end = run.from; belongs(&run, end); end++)
			;
		wrong += end != run.to;
	}
	return wrong;
}

int main(void)
{
	uint64_t wrong = 0;

	for (uint64_t count = 1; count < 200000; count += count / 16 + 1) {
		log_make(count);
		wrong += wrong_count();
	}
	IS_U64(wrong, 0, "each run ends where a bit changes");
	log_make(1u << 24);
	calls = 0;
	IS_U64(wrong_count(), 0, "also of as many regions as there may be");
	OK(calls < 10000, "for which the core is asked %llu times", (unsigned long long)calls);
	return tap_done();
}
