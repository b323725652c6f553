/* SPDX-License-Identifier: GPL-2.0-only */
/* findings.h - all that is wrong in a report, for the health of a node and of the cluster. Pure. */
#ifndef CM_REPORT_FINDINGS_H
#define CM_REPORT_FINDINGS_H

#include "lib/report/finding_table.h"
#include "lib/report/report.h"

#define CLVMD_DOWN_TEXT "clvmd is not running, so failures can go unnoticed, and nothing heals"

struct report_finding {
	enum finding_id id;
	const char *lv;		/* VG/LV, or NULL if it concerns the node */
	const char *text, *remedy;
	const struct report_mirror *mirror;	/* or NULL */
	const struct report_leg *leg;		/* of @mirror, or NULL */
	uint32_t nodeid;	/* the node at fault, or 0 */
};

/* @finding is valid during the call. */
typedef void report_finding_fn(void *ctx, const struct report_finding *finding);
void report_findings_each(const struct report *report, report_finding_fn *fn, void *ctx);

/* "leg 1: failed", without its subject. @mirror: that of the event, or NULL. */
struct report_label report_event_text(const struct report *report, const struct report_event *event,
				      const struct report_mirror *mirror);

#endif
