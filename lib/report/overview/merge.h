/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * merge.h - the cluster as all reports together describe it, and the steps that judge it. Pure.
 *
 * merge_open() runs the steps in the order of this file, and view_write() makes the JSON.
 * Everything is in the pool of the merge, or in the answers.
 */
#ifndef CM_OVERVIEW_MERGE_H
#define CM_OVERVIEW_MERGE_H

#include "lib/report/overview/node_report.h"
#include "lib/report/overview/overview.h"

#define OUTDATED_VG_FORMAT	"VG %s: clvmd has not read its last change"
#define NAMES_SHOWN		4

enum subject { SUBJECT_NODES, SUBJECT_ARRAYS, SUBJECT_VGS, SUBJECT_LVS, SUBJECT_END };

/* One that is accepted, or whose severity is OK, is a notice. */
struct problem {
	struct problem *next;
	const char *kind;
	enum finding_id id;		/* the first row of its kind, or FINDING_NONE */
	enum severity severity;
	enum subject subject;		/* its other names are causes or effects */
	name_set *names[SUBJECT_END];
	name_set *snapshots;		/* those of its LVs */
	name_set *risks;		/* KIND:SUBJECT, if it is about the setup */
	bool is_accepted;
	const char *text, *advice;	/* merge_problems() adds the names to them */
	const char *example;		/* the LV that they are about */
};

enum node_state { NODE_UP, NODE_DOWN, NODE_UNKNOWN };

struct view_node {
	const json_t *doc;		/* with its id and name */
	const char *name, *reason;
	uint64_t id;
	uint64_t bit;			/* in a mask of nodes, or 0 if there are too many */
	uint64_t age_s;			/* of its report, if that is worth a mention */
	enum node_state state;
	const struct node_report *report;	/* or NULL */
	struct problem *cause;		/* if it awaits fencing */
};

enum array_state {
	ARRAY_OK, ARRAY_SYNCING, ARRAY_DEGRADED, ARRAY_OFFLINE, ARRAY_DOWN, ARRAY_STATE_UNKNOWN,
};

struct view_array {
	const char *key, *name, *selector, *basis;
	bool is_declared, is_assumed;
	enum array_state state;
	enum reach *reach;		/* by the place of the node */
	name_set *vgs;
	uint64_t mirror_count;
	uint32_t leg_standings;		/* a mask */
	json_t *leg_counts, *refusals, *if_lost;	/* for the view */
};

struct view_pv {
	const struct reported_pv *listed;	/* in the newest metadata */
	const struct reported_vg *vg;
	const struct reported_pv **seen;	/* by the place of the node, or NULL */
	enum reach *reach;			/* likewise */
	const char *uuid, *ids;
	const char *device;			/* on the asking node, or NULL */
	struct view_array *array;
	struct problem *cause;			/* of its failure */
};

struct view_leg {
	const struct reported_leg *from;
	const char *state;
	enum leg_standing standing;
	size_t pv_count;
	struct view_pv **pv;	/* those that the newest metadata has */
};

/* A mirror, a move or a snapshot that runs anywhere, or is in the newest metadata. */
struct volume {
	const char *uuid, *name, *health_word;
	enum lv_health health;
	const struct reported_lv *listed;	/* in the newest metadata, or NULL */
	const struct reported_vg *vg;		/* of that */
	const struct reported_lv *running;	/* on the node with the worst health, or NULL */
	const struct reported_lv *lv;		/* the latter, or else the former */
	const struct reported_log *log;		/* the newest read, if it is inactive */
	name_set *nodes;			/* that run it */
	uint64_t active_on, held_on, unwitnessed_on;	/* masks of nodes */
	bool is_invalid, is_mirror;
	const char *move_state;			/* NULL unless it is a move */
	size_t leg_count;
	struct view_leg *leg;
	json_t *risks;				/* kind -> "open" or "accepted", or NULL */
};

struct volumes {
	size_t volume_count;
	struct volume *volume;
	struct dm_hash_table *by_uuid;
	struct dm_hash_table *by_name;	/* of two with one name, the later */
};

struct merge {
	struct dm_pool *mem;
	json_t *sets;			/* owns the sets */
	const char *asker;		/* the name of the asking node */
	size_t node_count, vg_count, array_count, pv_count;
	struct view_node *node;		/* the asking node is the first */
	const struct reported_vg **vg;	/* the newest description of each */
	struct view_array *array;
	struct view_pv *pv;
	struct dm_hash_table *pv_by_uuid, *problem_by_cause;
	struct volumes mirrors, snapshots;
	struct problem *problems, **problems_end;
	size_t ranked_count;
	struct problem **ranked;	/* all but the notices, worst first */
	name_set *accepted_risks;
	size_t unprotected;		/* LVs whose layout depends on one array */
	const char *summary;
	bool has_unknown;		/* a node may run LVs that no report shows */
};

#define EACH_REPORTER(item, merge) EACH_OF(item, merge, node) if ((item)->report)
#define EACH_NODE_BY_ID(item, merge) \
	for (const struct view_node *(item) = node_after(merge, NULL); (item); \
	     (item) = node_after(merge, item))
#define EACH_PV_OF(item, merge, owner) EACH_OF(item, merge, pv) if ((item)->array == (owner))
#define EACH_PROBLEM(item, merge) \
	for (struct problem *(item) = (merge)->problems; (item); (item) = (item)->next)
/* Leaves out what is only a move, and the earlier of two with one name. */
#define EACH_NAMED(item, volumes) \
	EACH_OF(item, volumes, volume) if (volume_named(volumes, (item)->name) == (item))

/* With @is_strict, a recent report that stands in for a fresh one does not count. */
void merge_open(struct merge *merge, const json_t *answers, bool is_strict);
void merge_close(struct merge *merge);
#define MERGE_AUTO [[gnu::cleanup(merge_close)]] struct merge

void merge_nodes(struct merge *merge, const json_t *answers, bool is_strict);
void merge_vgs(struct merge *merge);
void merge_arrays(struct merge *merge);
void merge_volumes(struct merge *merge);
void merge_array_states(struct merge *merge);
void merge_refusals(struct merge *merge);
void merge_findings(struct merge *merge);
void merge_setup(struct merge *merge);
void merge_domains(struct merge *merge);
/* Finds what the loss of each array would do. */
void merge_risks(struct merge *merge);
/* Puts the problems in words and in order, and makes the summary. */
void merge_problems(struct merge *merge);

/* These return new values. Those of view_activity.c are the events and the busiest LVs. */
json_t *view_write(const struct merge *merge, uint64_t time_s);
json_t *view_events(const struct merge *merge);
json_t *view_load(const struct merge *merge);
/* The reasons why a prediction may be wrong. */
json_t *merge_doubts(const struct merge *merge);

/* ---- for the steps; the lookups return NULL if there is none ---- */

struct view_node *node_with_id(const struct merge *merge, uint64_t id);
/* Returns the node with the next id, or with NULL the lowest. */
const struct view_node *node_after(const struct merge *merge, const struct view_node *last);
const struct reported_vg *vg_with_uuid(const struct merge *merge, const char *uuid);
/*
 * The oldest description of @vg that its node knows to be outdated, or NULL. Every node counts,
 * because it takes the PVs of its running legs and of its findings from its own description.
 */
const struct reported_vg *vg_oldest_outdated(const struct merge *merge,
					     const struct reported_vg *vg);
struct view_pv *pv_with_uuid(const struct merge *merge, const char *uuid);
struct volume *volume_named(const struct volumes *volumes, const char *name);

name_set *merge_set_new(struct merge *merge);
/* Returns a copy in the pool, of at most 2047 characters. */
const char *merge_text(struct merge *merge, const char *fmt, ...) CM_PRINTF(2, 3);
/* Returns "a, b and 3 more", in the order of strverscmp(). */
struct doc_list set_list(name_set *set, size_t max);
struct dm_hash_table *index_new(size_t count);
void index_set(struct dm_hash_table *index, const char *key, void *value);

/* Finds or adds the problem of @id and @cause. */
struct problem *problem_get(struct merge *merge, enum finding_id id, const char *cause);
/* Does the same for a finding in a report, which may be from another release. */
struct problem *problem_of_finding(struct merge *merge, const struct reported_finding *finding,
				   const char *cause);
/* Adds @lv to the problem with this text. With NULL for @advice, here and below, the table's. */
struct problem *problem_of_lv(struct merge *merge, enum finding_id id, const char *lv,
			      const char *text, const char *advice);
void problem_describe(struct merge *merge, struct problem *problem, enum subject subject,
		      const char *text, const char *advice);
/* @problem may be NULL. */
void problem_add(struct problem *problem, enum subject subject, const char *name);

static inline bool problem_is_notice(const struct problem *problem)
{
	return problem->is_accepted || problem->severity == SEVERITY_OK;
}

struct merge_key {
	char text[1024];
};
/* To be used in the expression that makes it. */
struct merge_key merge_key(const char *fmt, ...) CM_PRINTF(1, 2);

#endif
