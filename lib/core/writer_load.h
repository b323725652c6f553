/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * writer_load.h - whether this node's writers need a resync to rest. Pure; the struct starts zero.
 *
 * Writers cannot lose more of their rate than the share of the time that they wait. If that share
 * is small, the resync runs freely; if it is large, the resync rests. In between, it runs until
 * they may have lost as much time as a rest would cost it. Then it rests to learn their rate, and
 * afterwards runs for as long as they keep it.
 */
#ifndef CM_CORE_WRITER_LOAD_H
#define CM_CORE_WRITER_LOAD_H

#include <stdint.h>

#define WRITER_LOAD_REST_MS 2000U

/* Totals of the mirror on this node. */
struct write_counts {
	uint64_t at_ms, writes;
	uint64_t wait_ms;	/* 0 = the module does not say, so only the rate counts */
	uint64_t held;		/* grows for as long as a write is held up */
};

struct writer_load {
	struct write_counts last;
	uint64_t rested_until_ms;
	bool was_stuck;		/* in the last window, writes were held up and none went on */
	uint32_t setbacks;	/* rests in a row after which the writers have lost their rate */
	uint64_t setback_until_ms;
	uint64_t rested_rate;	/* writes a second */
	int64_t lag_ms;		/* the time that they have lost beyond what they may */
	int64_t possible_lag_ms;	/* its upper bound, while their rate is unknown */
};

/* True: the writers need a rest for WRITER_LOAD_REST_MS from now. */
bool writer_load_look(struct writer_load *load, struct write_counts now);

#endif
