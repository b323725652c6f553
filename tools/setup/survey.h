/* SPDX-License-Identifier: GPL-2.0-only */
/* survey.h - collects the facts of all hosts of a plan. It changes nothing on them. */
#ifndef CM_SETUP_SURVEY_H
#define CM_SETUP_SURVEY_H

#include "tools/setup/plan.h"
#include "tools/setup/surveyed.h"

struct survey {
	struct surveyed_node node[PLAN_NODES_MAX];
	bool is_absent[PLAN_NODES_MAX];	/* ssh does not reach it, and its facts are empty */
	const char *quorum_device;	/* the words "installed" and "running", if they apply */
};

/*
 * Returns NULL, or a line for each host that has not answered. A @plan without LUNs asks for all
 * of them. Call survey_free() in either case.
 */
const char *survey_take(const struct plan *plan, struct survey *survey);
void survey_free(struct survey *survey);

#endif
