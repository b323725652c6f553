/* SPDX-License-Identifier: GPL-2.0-only */
/* merge.h - the steps of overview_merge(), in their order. */
#ifndef CM_OVERVIEW_MERGE_H
#define CM_OVERVIEW_MERGE_H

#include "lib/report/overview/overview.h"

#define OUTDATED_VG_FORMAT "VG %s: clvmd has not read its last change"

/* Each member is an object that serves as an index. */
struct merge {
	json_t *reports;	/* node name -> its report; the asking node first */
	json_t *nodes;		/* node id -> node of the view */
	json_t *vgs;		/* VG UUID -> the newest description in any report */
	json_t *arrays;		/* selector -> array of the view */
	json_t *pv_arrays;	/* PV UUID -> array of the view */
	json_t *mirrors;	/* VG/LV -> mirror of the view */
	json_t *stores;		/* VG/LV of a snapshot -> its PVs */
	json_t *pv_ids;		/* PV UUID -> its identifiers of array_id.h */
	json_t *sources;	/* "mirrors" or "snapshots" -> VG/LV -> what the reports say */
	json_t *problems;	/* cause -> problem */
	json_t *causes;		/* PV UUID or node id -> the problem that explains its failure */
	bool has_unknown;	/* a node may run LVs that no report shows */
};

void merge_nodes(struct merge *merge, const json_t *answers);
void merge_vgs(struct merge *merge);
void merge_arrays(struct merge *merge);
/* Adds the mirrors, moves and snapshots to @view. */
void merge_volumes(struct merge *merge, json_t *view);
void merge_array_states(struct merge *merge);
void merge_refusals(struct merge *merge);
void merge_findings(struct merge *merge);
/* Adds the accepted risks to @view. */
void merge_setup(struct merge *merge, json_t *view);
void merge_domains(struct merge *merge);
/* What the loss of each array would do. Returns how many LVs have a layout that depends on one. */
size_t merge_risks(struct merge *merge);
/* Adds the problems, the notices, the health and the summary to @view. */
void merge_problems(struct merge *merge, json_t *view);

/* Returns a new array of the busiest LVs. */
json_t *merge_load(const struct merge *merge);

/* Keeps in @newest, by UUID, the best description of each VG. Of equal ones, the first stays. */
void merge_newest_vgs(json_t *newest, const json_t *report);

/*
 * Finds or adds the problem of @id and @cause. It has the sets "nodes", "arrays", "vgs", "lvs" and,
 * of these, "snapshots". Its "text" is later prefixed with the set that "subject" names. One
 * that is "accepted", or whose severity is OK, becomes a notice.
 */
json_t *problem_get(struct merge *merge, enum finding_id id, const char *cause);
/* The same for a finding in a report, which may be from another release. */
json_t *problem_of_finding(struct merge *merge, const json_t *finding, const char *cause);
/* Adds @lv to the problem with this text. With NULL for @advice, here and below, the table's. */
json_t *problem_of_lv(struct merge *merge, enum finding_id id, const char *lv, const char *text,
		      const char *advice);
void problem_describe(json_t *problem, const char *subject, const char *text, const char *advice);
void problem_add(json_t *problem, const char *set, const char *name);

struct merge_key {
	char text[1024];
};
/* To be used in the expression that makes it. */
struct merge_key merge_key(const char *fmt, ...) CM_PRINTF(1, 2);
struct merge_key merge_node_key(const json_t *object, const char *key);

#endif
