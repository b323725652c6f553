/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * overview.h - the cluster view. cmirrorctl(8) specifies the document, and
 * doc/internals/cluster-view.md the reports from which it is made.
 */
#ifndef CM_OVERVIEW_OVERVIEW_H
#define CM_OVERVIEW_OVERVIEW_H

#include "base/err.h"
#include "lib/report/eviction.h"
#include "lib/report/finding_table.h"
#include "lib/report/overview/doc.h"

#define OVERVIEW_FORMAT		1
#define OVERVIEW_REPORT_FORMAT	2

/*
 * Asks all nodes through the clvmd at @socket, and ends within 3 s less @spent_ms. A clvmd that is
 * down or silent is a problem in the view. Returns 0, or -EACCES with @err.
 */
int overview_get(const char *socket, uint64_t spent_ms, json_t **view,
		 struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * The view from an array with an answer for each member of clvmd's group, the asking node first:
 * { id, name, report, age_ms }, or { id, name, error } with "silent", "slow", "busy", "refused",
 * "late" or "stopped". A node that is "slow" may have a recent report in place of a fresh one.
 * Pure; the result shares values with @answers.
 */
json_t *overview_merge(const json_t *answers, uint64_t time_s);

/* The first half of overview_get(). */
int overview_ask(const char *socket, uint64_t spent_ms, json_t **out,
		 struct cm_errmsg *err) CM_MUST_CHECK;
/* The same, but it gives the nodes @wait_ms, at most a minute. */
int overview_await(const char *socket, uint64_t wait_ms, json_t **out,
		   struct cm_errmsg *err) CM_MUST_CHECK;
/* Could waiting longer improve @answers? Not if a node is merely silent. Pure. */
bool overview_has_slow_node(const json_t *answers);
/* Does a problem rest on something that a node has yet to read, and none is critical? Pure. */
bool overview_is_provisional(const json_t *answers);
/* Returns, by UUID, the name and lowest seqno of each VG that is outdated on a node. Pure. */
json_t *overview_outdated_vgs(const json_t *answers);
/*
 * Replaces *@answers: gives slow nodes 6 s more, and asks again while they are provisional, until
 * 6 s after @start_ms.
 */
int overview_settle(const char *socket, uint64_t start_ms, json_t **answers,
		    struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Asks again, until 6 s after @start_ms, while a report began before the question at @asked_ms, or
 * a VG has changed since the nodes read it. Then appends a doubt to the array @doubts for each VG
 * that they have still not read again.
 */
int overview_ask_changed_vgs(const char *socket, uint64_t asked_ms, uint64_t start_ms,
			     json_t **answers, json_t *doubts, struct cm_errmsg *err) CM_MUST_CHECK;
/* What happens without the nodes, PVs and @arrays of @losses, up to NULL. Pure. NULL with @err. */
json_t *overview_what_if(const json_t *answers, char *const *losses, struct cm_errmsg *err);
/*
 * Whether the asking node has to leave the cluster. A view can take a minute, so the PVs that the
 * node's newer @probes reach (inventory.h; may be NULL) count as reached. Pure.
 */
struct eviction_verdict overview_eviction(const json_t *answers, const json_t *probes);

#endif
