/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * eviction.h - whether a node that is cut off from the storage has to leave the cluster, so that it
 * is fenced. Pure. doc/internals/survival.md gives the rules.
 */
#ifndef CM_EVICTION_H
#define CM_EVICTION_H

#include "lib/report/survival.h"

#define EVICTION_WAIT_MS	2300U	/* for a view; it doubles while answers are missing */
#define EVICTION_WAIT_MAX_MS	60000U
#define EVICTION_VIEW_MS	70000U	/* an older view decides nothing */
#define EVICTION_GAP_MS		10000U	/* without a complete view, the count then pauses */
#define EVICTION_PAUSE_MS	300000U	/* and then it ends */

/* What the decision needs beyond struct survival_lv. */
struct eviction_lv {
	uint32_t limit_s;	/* the setting of its VG, or 0 */
	uint64_t held_on;	/* these nodes hold its I/O, whatever they can read */
	bool is_unknown;	/* so any leg may be the only current one */
};

struct eviction_verdict {
	uint32_t limit_s;	/* the node leaves if this lasts so long; 0 = it stays */
	bool is_partial;	/* an answer, or a part of one, is missing */
};

/* @lv has an entry for each LV of @cluster, and @self is the bit of the node that asks. */
struct eviction_verdict eviction_judge(const struct survival_cluster *cluster,
				       const struct eviction_lv *lv, uint64_t self);

/* Zero at first. */
struct eviction_count {
	uint64_t since_ms, last_ms, earliest_ms;
	uint32_t doublings;
	uint32_t limit_s;	/* the least that has applied since the last complete view */
};

/* How long the next view may take. */
uint64_t eviction_wait_ms(const struct eviction_count *count);

enum eviction_step { EVICTION_STAY, EVICTION_WAIT, EVICTION_LEAVE };

/* Counts the @verdict on a view that was asked for at @asked_ms. */
enum eviction_step eviction_step(struct eviction_count *count, struct eviction_verdict verdict,
				 uint64_t asked_ms, uint64_t now_ms);

#endif
