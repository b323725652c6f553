/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * overview.h - the cluster view. cmirrorctl(8) specifies the document, and
 * doc/internals/cluster-view.md the reports from which it is made.
 */
#ifndef CM_OVERVIEW_OVERVIEW_H
#define CM_OVERVIEW_OVERVIEW_H

#include "base/err.h"
#include "lib/report/overview/doc.h"

#define OVERVIEW_FORMAT		1
#define OVERVIEW_REPORT_FORMAT	2

enum severity { SEVERITY_OK, SEVERITY_WARNING, SEVERITY_UNKNOWN, SEVERITY_CRITICAL };

const char *severity_word(enum severity severity);
/* A word of a later release counts as unknown. */
enum severity severity_of(const char *word);

/*
 * Asks all nodes through the clvmd at @socket, and ends within 3 s less @spent_ms. A clvmd that is
 * down or silent is a problem in the view. Returns 0, or -EACCES with @err.
 */
int overview_get(const char *socket, uint64_t spent_ms, json_t **view,
		 struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * The view from an array with an answer for each member of clvmd's group, the asking node first:
 * { id, name, report }, or { id, name, error } with "silent", "busy", "older", "late" or "stopped".
 * Pure; the result shares values with @answers.
 */
json_t *overview_merge(const json_t *answers, uint64_t time_s);

#endif
