/* SPDX-License-Identifier: GPL-2.0-only */
/* survey.h - the worker that makes this node's report (doc/internals/cluster-view.md). */
#ifndef CM_CLVMD_SURVEY_H
#define CM_CLVMD_SURVEY_H

#include "daemons/clvmd/worker/work.h"
#include "lib/report/overview/overview.h"
#include "lib/report/report.h"

extern const struct work_ops work_survey_ops;

/* Each adds its part to the report @doc. */
void survey_storage(json_t *doc);
void survey_daemons(json_t *doc);
/* After survey_storage(). @report has no life if cmirrord has not answered. */
void survey_volumes(json_t *doc, struct report *report);

json_t *survey_finding(json_t *doc, const char *kind, enum severity severity, const char *text,
		       const char *advice);
/* @result: -ECONNREFUSED if it is not running, or another error. */
void survey_daemon_failed(json_t *doc, const char *name, const char *unit, int result);
json_t *survey_peer(json_t *doc, uint32_t nodeid, const char *name);

#endif
