/* SPDX-License-Identifier: GPL-2.0-only */
/* pace.h - slows a scrub while any node has I/O on an LV of a shared VG. */
#ifndef CM_CLVMD_SCRUB_PACE_H
#define CM_CLVMD_SCRUB_PACE_H

#include "daemons/clvmd/worker/work.h"

/* Zero at first, except for the percentage. */
struct scrub_pace {
	uint32_t percent;	/* of the time, that all scrubs together may read under load */
	bool is_idle;
	uint32_t scrub_count;
	uint64_t ios, own_ios, sampled_us, next_sample_us;
	uint64_t begun_us, worked_us;
	uint64_t owed_us;	/* of rest */
};

/* Around each read. */
void scrub_pace_begin(struct scrub_pace *pace);
void scrub_pace_end(struct scrub_pace *pace);
/* In proportion to a moving average of the read times. Pure. */
uint64_t scrub_pace_next_rest_us(struct scrub_pace *pace);
/* Samples the load when that is due, and sleeps for the next rest. */
void scrub_pace_rest(struct scrub_pace *pace);

/* The request "scrub-load". The reply is a count of I/Os, and 1 if the node is scrubbing. */
extern const struct work_ops work_scrub_load_ops;

#endif
