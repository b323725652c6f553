/* SPDX-License-Identifier: GPL-2.0-only */
/* cml_pages.c - see cml_pages.h. */
#include "lib/core/cml_pages.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"

static void put(struct cml_page_set *set, uint32_t nr, bool is_in)
{
	if (is_in)
		set->count += !bits_test_and_set(&set->bits, nr);
	else
		set->count -= bits_test_and_clear(&set->bits, nr);
}

static void empty(struct cml_page_set *set)
{
	bits_fill(&set->bits, false);
	set->count = 0;
}

static struct cml_page *page_at(const struct cml_pages *pages, uint32_t nr)
{
	CM_ASSERT(nr < pages->count);
	return &pages->page[nr];
}

static void behind_note(struct cml_pages *pages, uint32_t nr)
{
	put(&pages->behind, nr, pages->page[nr].set_gen > pages->page[nr].durable_gen);
}

int cml_pages_alloc(struct cml_pages *pages, uint32_t count)
{
	pages->count = count;
	pages->page = calloc(count, sizeof(*pages->page));
	if (!pages->page || bits_alloc(&pages->wanted.bits, count) ||
	    bits_alloc(&pages->inflight.bits, count) || bits_alloc(&pages->behind.bits, count))
		return -ENOMEM;
	return 0;
}

void cml_pages_free(struct cml_pages *pages)
{
	free(pages->page);
	bits_free(&pages->wanted.bits);
	bits_free(&pages->inflight.bits);
	bits_free(&pages->behind.bits);
}

void cml_pages_reset(struct cml_pages *pages)
{
	memset(pages->page, 0, pages->count * sizeof(*pages->page));
	pages->newest_gen = 0;
	empty(&pages->wanted);
	empty(&pages->inflight);
	empty(&pages->behind);
}

void cml_pages_set(struct cml_pages *pages, uint32_t nr, uint64_t gen)
{
	page_at(pages, nr)->set_gen = gen;
	if (gen > pages->newest_gen)
		pages->newest_gen = gen;
	behind_note(pages, nr);
	cml_pages_want(pages, nr);
}

void cml_pages_want(struct cml_pages *pages, uint32_t nr)
{
	put(&pages->wanted, nr, true);
}

void cml_pages_unwant(struct cml_pages *pages, uint32_t nr)
{
	put(&pages->wanted, nr, false);
}

void cml_pages_submitted(struct cml_pages *pages, uint32_t nr, uint64_t gen)
{
	page_at(pages, nr)->inflight_gen = gen;
	cml_pages_unwant(pages, nr);
	put(&pages->inflight, nr, true);
}

void cml_pages_written(struct cml_pages *pages, uint32_t nr)
{
	struct cml_page *page = page_at(pages, nr);

	page->durable_gen = page->inflight_gen;
	behind_note(pages, nr);
	put(&pages->inflight, nr, false);
}

void cml_pages_lost(struct cml_pages *pages, uint32_t nr)
{
	put(&pages->inflight, nr, false);
	cml_pages_want(pages, nr);
}

uint32_t cml_pages_next(const struct cml_page_set *set, uint32_t from)
{
	return (uint32_t)(set->count ? bits_next_set(&set->bits, from) : set->bits.count);
}

uint32_t cml_pages_next_due(const struct cml_pages *pages, uint32_t from)
{
	uint32_t nr = cml_pages_next(&pages->wanted, from);

	while (nr < pages->count && bits_test(&pages->inflight.bits, nr))
		nr = cml_pages_next(&pages->wanted, nr + 1);
	return nr;
}

bool cml_pages_are_written(const struct cml_pages *pages)
{
	return !pages->wanted.count && !pages->inflight.count;
}

uint64_t cml_pages_durable_upto(const struct cml_pages *pages, uint64_t gen)
{
	uint32_t nr;

	for (nr = cml_pages_next(&pages->behind, 0); nr < pages->count;
	     nr = cml_pages_next(&pages->behind, nr + 1))
		if (pages->page[nr].durable_gen < gen)
			gen = pages->page[nr].durable_gen;
	return gen;
}

uint64_t cml_pages_digest(const struct cml_pages *pages, uint64_t hash)
{
	size_t set_bytes = bits_words_for(pages->count) * sizeof(uint64_t);

	hash = cm_digest64(hash, pages->page, pages->count * sizeof(*pages->page));
	hash = cm_digest64(hash, pages->wanted.bits.words, set_bytes);
	return cm_digest64(hash, pages->inflight.bits.words, set_bytes);
}
