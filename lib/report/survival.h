/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * survival.h - what happens to each LV if arrays and nodes are lost. Pure.
 * doc/internals/survival.md gives the rules. Sets of nodes are masks of their indexes.
 */
#ifndef CM_SURVIVAL_H
#define CM_SURVIVAL_H

#include <stddef.h>
#include <stdint.h>

#define SURVIVAL_NODES_MAX 64U

enum outcome { OUTCOME_CONTINUES, OUTCOME_NEEDS_FORCE, OUTCOME_WAITS, OUTCOME_LOST, OUTCOME_END };

/* In the order of their outcomes. Of several, the last one counts. */
enum cause {
	CAUSE_NONE,
	CAUSE_MODE, CAUSE_UNRECORDED, CAUSE_NO_WITNESS, CAUSE_STALE_LOG, CAUSE_FIRST_LEG,
	CAUSE_LOST_SNAPSHOT,
	CAUSE_CUT_OFF, CAUSE_QUEUEING, CAUSE_NO_LOG, CAUSE_NO_METADATA,
	CAUSE_UNFINISHED, CAUSE_NO_HEARTBEAT, CAUSE_NO_QUORUM,
	CAUSE_MERGE, CAUSE_ORIGIN, CAUSE_STALE_LEG, CAUSE_NO_COPY, CAUSE_INVALID,
	CAUSE_END
};
#define CAUSE_BIT(name) (1U << CAUSE_##name)

struct survival_pv {
	size_t vg;
	bool has_metadata;
	uint64_t reached_by, unreached_by;
	uint64_t queues_on;	/* these nodes hold its I/O without a limit */
};

/* A leg, a log copy on other PVs, or all extents of an LV. It needs each of its PVs. */
struct survival_part {
	size_t pv_count, *pv;
	bool has_data, has_log;	/* with a core log, the leg from which it would start has that */
	bool is_current;
	bool is_dropped;	/* the log shows that the mirror has run without it */
};

struct survival_set {
	size_t needed;		/* of the parts with data */
	size_t part_count;
	struct survival_part *part;
};

struct survival_lv {
	size_t vg;
	uint64_t active_on;
	size_t set_count;	/* it needs all; a mirror has one */
	struct survival_set *set;
	bool is_mirror, has_core_log, is_unrecorded, is_unfinished;
	bool is_snapshot, is_merging, is_invalid;
	size_t origin;
};

struct survival_cluster {
	uint64_t nodes, members;
	uint64_t witnesses;	/* the members that run clvmd */
	uint64_t refuse_degraded, tie_breaker;
	uint64_t proxy_for[SURVIVAL_NODES_MAX];
	uint32_t node_votes[SURVIVAL_NODES_MAX], votes, quorum;
	uint32_t regions;	/* of the disk heartbeat */
	size_t pv_count, lv_count;
	struct survival_pv *pv;
	struct survival_lv *lv;
};

struct survival_loss {
	const bool *pv;
	uint64_t nodes;
	uint32_t regions;
	/* Judge the layout alone: all present faults have healed, and each LV has to start. */
	bool is_ideal;
};

/* Masks of causes. */
struct fate {
	uint32_t own;
	uint32_t all;	/* also through its origin or its snapshots */
};

/* Fills in a fate for each LV. */
void survival_compute(const struct survival_cluster *cluster, const struct survival_loss *loss,
		      struct fate *fate);
bool survival_keeps_quorum(const struct survival_cluster *cluster, uint64_t lost_nodes);

enum cause cause_worst(uint32_t mask);
enum outcome cause_outcome(enum cause cause);
const char *cause_word(enum cause cause);	/* both are NULL for CAUSE_NONE */
const char *cause_text(enum cause cause);
const char *outcome_word(enum outcome outcome);

#endif
