/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * notice.h - what the core's notices come to: numbered events, what became of nodes, how fast a
 * resync goes. Who watches is not told, but asks (host_show.c): so he can hold nothing up.
 *
 * Pure: structs that are zero at first, and the time.
 */
#ifndef CM_CMIRRORD_NOTICE_H
#define CM_CMIRRORD_NOTICE_H

#include "lib/core/cmn.h"

#define NOTICE_EVENTS	1024u	/* an array fails: one for each mirror and node, in a second */

struct notice_event {
	const char *kind;		/* a word of enum report_event_kind (lib/report/report.h) */
	uint64_t time_s;
	uint32_t nodeid;		/* 0 = of no node */
	char uuid[KABI_UUID_BYTES];	/* "" = of no log */
	const char *condition;		/* leg-changed: the new one of @leg; else NULL */
	uint32_t leg;
};

/* A node that was lost. */
struct notice_fate {
	uint32_t nodeid;	/* 0 = free */
	uint64_t view_nr;	/* that it was missed in */
	bool is_fenced;
	bool is_back;		/* in a view since */
};

struct notices {
	uint64_t last;		/* events are counted from 1 */
	struct notice_event event[NOTICE_EVENTS];	/* of nr at nr % NOTICE_EVENTS */
	struct notice_fate fate[CMN_NODES_MAX];
};

/* Regions that a node has brought in sync: until now, and until each of the two times. */
struct notice_copier {
	uint32_t nodeid;	/* 0 = free */
	uint64_t count, count_at[2];
};

/* Of one log. */
struct notice_resync {
	uint64_t since_s;	/* 0 = none is under way */
	bool is_measured;	/* else it was held up, and no copy has begun since */
	uint64_t at_ms[2];	/* the rate is counted from the first, soon from the second */
	uint64_t last_ms;	/* of the last copy that ended */
	struct notice_copier copier[CMN_NODES_MAX];
};

struct notice_now {
	uint64_t ms;		/* monotonic */
	uint64_t time_s;	/* time(2) */
	uint64_t view_nr;
};

/* A CMN_FX_NOTICE of the log @uuid. */
void notice_take(struct notices *notices, struct notice_resync *resync, const char *uuid,
		 const struct cmn_effect *fx, const struct notice_now *now);
/* In addition, for a CMN_NOTICE_LEG_CHANGED; @legs has the new states. */
void notice_leg_changed(struct notices *notices, const char *uuid, const struct cmn_effect *fx,
			const struct cml_legs_status *legs, const struct notice_now *now);
/* Before the core gets a view with another number: these were in the one that ends. */
void notice_view_ends(struct notices *notices, const uint32_t *member, uint32_t member_count);

/* NULL: it has copied nothing. */
const struct notice_copier *notice_copier_find(const struct notice_resync *resync, uint32_t nodeid);
/* Over the last 5 to 10 s, of @region_bytes each; 0 while nothing is copied. */
uint64_t notice_bytes_s(const struct notice_resync *resync, const struct notice_copier *copier,
			uint64_t region_bytes, uint64_t now_ms);

#endif
