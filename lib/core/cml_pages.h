/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_pages.h - the pages of a bitmap that we write: which are to be written, which are under way,
 * and how much of each is on disk.
 *
 * The bits themselves are the caller's. He counts the times that he sets some; that count is a gen.
 * One write of a page is under way at a time, and carries the bits as they were at its submission.
 * Cleared bits want a write, too, but nobody waits for it: they have no gen.
 *
 * The core asks after every event, mostly in vain. So no question walks the pages: with nothing to
 * do it costs the same for any size, else a word for 64 pages.
 *
 * Page numbers are below the count (asserted). Only cml_pages_alloc() allocates.
 */
#ifndef CM_CORE_CML_PAGES_H
#define CM_CORE_CML_PAGES_H

#include "base/bits.h"

struct cml_page {
	uint64_t set_gen; /* of its newest set bit */
	uint64_t inflight_gen;
	uint64_t durable_gen;
};

struct cml_page_set {
	struct bits bits;
	uint64_t count; /* of the pages in it */
};

struct cml_pages {
	uint64_t count;
	struct cml_page *page;
	uint64_t newest_gen;	      /* the highest that a bit was set with */
	struct cml_page_set wanted;   /* memory differs from what was submitted last */
	struct cml_page_set inflight;
	struct cml_page_set behind;   /* set_gen > durable_gen */
};

/* @pages is all zero before. 0, or -ENOMEM; cml_pages_free() in either case. */
int cml_pages_alloc(struct cml_pages *pages, uint32_t count) CM_MUST_CHECK;
void cml_pages_free(struct cml_pages *pages);
/* As new: nothing is wanted or under way, all gens are 0. */
void cml_pages_reset(struct cml_pages *pages);

/* ---- what happens ---- */

/* A bit of it was set, with @gen. */
void cml_pages_set(struct cml_pages *pages, uint32_t nr, uint64_t gen);
/* It is to be written, and nobody waits for that. */
void cml_pages_want(struct cml_pages *pages, uint32_t nr);
/* It has been taken care of without a write. */
void cml_pages_unwant(struct cml_pages *pages, uint32_t nr);
/* Its write begins, and has all of its bits up to @gen. */
void cml_pages_submitted(struct cml_pages *pages, uint32_t nr, uint64_t gen);
/* That write has ended well. (After a reset: nothing happens.) */
void cml_pages_written(struct cml_pages *pages, uint32_t nr);
/* It has failed for good: the page is wanted again. */
void cml_pages_lost(struct cml_pages *pages, uint32_t nr);

/* ---- questions ---- */

/* The first page of @set at or after @from, or pages->count. */
uint32_t cml_pages_next(const struct cml_page_set *set, uint32_t from);
/* The same of those that are wanted, and not under way. */
uint32_t cml_pages_next_due(const struct cml_pages *pages, uint32_t from);
/* None is wanted or under way: the disk says what memory says. */
bool cml_pages_are_written(const struct cml_pages *pages);
/* All bits that were set with a gen up to the returned one are on disk; at most @gen. */
uint64_t cml_pages_durable_upto(const struct cml_pages *pages, uint64_t gen);
/* @hash, with all that is in @pages behind its pointers; see cmn_digest(). */
uint64_t cml_pages_digest(const struct cml_pages *pages, uint64_t hash);

#endif
