/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cml_recent.h - which regions were touched since the last batch of clears, in 128 KiB at most.
 *
 * Exact up to CML_RECENT_BITS_MAX regions. In a larger mirror neighbours share a bit, 16 at most:
 * a region may count as touched that was not, and its mark stays longer. Never the other way round,
 * so hazard L11 does not care.
 *
 * Regions are below the count given to cml_recent_alloc() (asserted by groups).
 */
#ifndef CM_CORE_CML_RECENT_H
#define CM_CORE_CML_RECENT_H

#include "base/bits.h"

#define CML_RECENT_BITS_MAX (1u << 20)

struct cml_recent {
	struct bits bits;
	uint32_t shift; /* a bit is for 1 << shift regions */
};

/* None is touched. @region_count > 0. Returns 0 or -ENOMEM; free it in either case. */
static inline int cml_recent_alloc(struct cml_recent *recent, uint64_t region_count)
{
	recent->shift = 0;
	while ((region_count - 1) >> recent->shift >= CML_RECENT_BITS_MAX)
		recent->shift++;
	return bits_alloc(&recent->bits, ((region_count - 1) >> recent->shift) + 1);
}

static inline void cml_recent_free(struct cml_recent *recent)
{
	bits_free(&recent->bits);
}

/* Regions [lo, hi), lo < hi. */
static inline void cml_recent_touch_range(struct cml_recent *recent, uint64_t lo, uint64_t hi)
{
	bits_set_range(&recent->bits, lo >> recent->shift, ((hi - 1) >> recent->shift) + 1);
}

static inline void cml_recent_touch(struct cml_recent *recent, uint64_t region_nr)
{
	bits_set(&recent->bits, region_nr >> recent->shift);
}

static inline bool cml_recent_has(const struct cml_recent *recent, uint64_t region_nr)
{
	return bits_test(&recent->bits, region_nr >> recent->shift);
}

static inline void cml_recent_forget(struct cml_recent *recent)
{
	bits_fill(&recent->bits, false);
}

#endif
