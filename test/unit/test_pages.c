/* SPDX-License-Identifier: GPL-2.0-only */
/* test_pages.c - cml_pages against a model that walks all pages for every answer. */
#include <stdlib.h>
#include <string.h>

#include "lib/core/cml_pages.h"
#include "test/lib/tap.h"

#define PAGES_MAX 130u	/* into the third word */
#define STEPS     50000u

static struct {
	uint64_t set_gen, inflight_gen, durable_gen;
	bool is_wanted, is_inflight;
} model[PAGES_MAX];
static uint64_t gen;

static void write_end(struct cml_pages *pages, uint32_t nr, bool is_well)
{
	model[nr].is_inflight = false;
	if (is_well) {
		model[nr].durable_gen = model[nr].inflight_gen;
		cml_pages_written(pages, nr);
	} else {
		model[nr].is_wanted = true;
		cml_pages_lost(pages, nr);
	}
}

/* Mostly writing, so that it often comes to rest. */
static void act(struct cml_pages *pages, uint32_t nr, uint32_t chance)
{
	if (chance < 2) {
		model[nr].set_gen = ++gen;
		model[nr].is_wanted = true;
		cml_pages_set(pages, nr, gen);
	} else if (chance < 3) {
		model[nr].is_wanted = true;
		cml_pages_want(pages, nr);
	} else if (model[nr].is_inflight) {
		write_end(pages, nr, chance % 8);
	} else if (model[nr].is_wanted) {
		model[nr].is_wanted = false;
		model[nr].is_inflight = true;
		model[nr].inflight_gen = gen;
		cml_pages_submitted(pages, nr, gen);
	}
}

static bool agrees(const struct cml_pages *pages, uint32_t from)
{
	uint64_t upto = gen, behind_count = 0, due = pages->count;
	bool are_written = true;

	for (uint32_t nr = (uint32_t)pages->count; nr--;) {
		bool is_behind = model[nr].set_gen > model[nr].durable_gen;

		behind_count += is_behind;
		if (is_behind && model[nr].durable_gen < upto)
			upto = model[nr].durable_gen;
		if (nr >= from && model[nr].is_wanted && !model[nr].is_inflight)
			due = nr;
		are_written &= !model[nr].is_wanted && !model[nr].is_inflight;
	}
	return cml_pages_next_due(pages, from) == due && pages->behind.count == behind_count &&
	       cml_pages_are_written(pages) == are_written && pages->newest_gen == gen &&
	       cml_pages_durable_upto(pages, gen) == upto;
}

static void test_by_chance(uint32_t count)
{
	struct cml_pages pages = { .count = 0 };
	unsigned short seed[3] = { (unsigned short)count };
	uint32_t step, nr;

	CM_ASSERT(!cml_pages_alloc(&pages, count));
	for (step = 0; step < STEPS; step++) {
		if (step % 5000 == 0) {
			cml_pages_reset(&pages);
			memset(model, 0, sizeof(model));
			gen = 0;
		}
		nr = (uint32_t)nrand48(seed) % count;
		act(&pages, nr, (uint32_t)nrand48(seed) % (step % 10000 < 5000 ? 8 : 4 * count));
		if (!agrees(&pages, 0) || !agrees(&pages, nr + 1))
			break;
	}
	IS_U64(step, STEPS, "%u pages: every answer is the model's", count);
	cml_pages_free(&pages);
}

int main(void)
{
	test_by_chance(1);
	test_by_chance(64);
	test_by_chance(PAGES_MAX);
	return tap_done();
}
