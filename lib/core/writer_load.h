/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * writer_load.h - whether this node's writers need a resync to rest. Pure; the struct starts zero.
 *
 * Writers cannot lose more of their rate than the share of the time that they wait. If that share
 * is small, the resync runs freely; if it is large, the resync rests. In between, the resync rests
 * to learn their rate, and then runs for as long as they keep it.
 */
#ifndef CM_CORE_WRITER_LOAD_H
#define CM_CORE_WRITER_LOAD_H

#include <stdbool.h>
#include <stdint.h>

/* Totals of the mirror on this node. */
struct write_counts {
	uint64_t at_ms, writes;
	uint64_t wait_ms;	/* 0 = the module does not say, so any writer needs the rest */
};

struct writer_load {
	struct write_counts last;
	bool needs_rest;
	uint32_t setbacks;	/* rests in a row after which the writers have lost their rate */
	uint64_t rest_until_ms;
	uint64_t rested_rate;	/* writes a second */
};

bool writer_load_needs_rest(struct writer_load *load, struct write_counts now);

#endif
