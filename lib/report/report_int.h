/* SPDX-License-Identifier: GPL-2.0-only */
/* report_int.h - the inside of lib/report. */
#ifndef CM_REPORT_REPORT_INT_H
#define CM_REPORT_REPORT_INT_H

#include "base/timed_call.h"
#include "lib/report/report.h"

/* Copy as much as fits, with '?' for what is not printable ASCII. */
void report_text(char *to, size_t size, const char *from);
/* Put everything in its order, and fill in what follows from the rest. May be done again. */
void report_conclude(struct report *report);
/* The module's legs, read at once. NULL if the kernel has not answered in time. */
struct report_targets *report_targets_read(const struct report_ask *ask);
void report_targets_free(struct report_targets *targets);
/* Would the table and the status of @mirror leave its health as it is? */
bool report_targets_confirm(const struct report_targets *targets,
			    const struct report_mirror *mirror);
/*
 * Add what device-mapper and sysfs know; what they do not say in time stays unknown. Skips the
 * mirrors that @targets confirms, unless that is NULL.
 */
void report_legs_look(struct report *report, const struct report_ask *ask,
		      const struct report_targets *targets);
struct time_limit report_kernel_limit(const struct report_ask *ask);
/* In a child, which it ends if an earlier one still hangs. */
void report_kernel_lock(const struct report_ask *ask);
/* From the log's @object on node @nodeid, after the geometry. False if it is inconsistent. */
bool report_leg_states_read(const struct object *object, uint32_t nodeid,
			    struct report_mirror *mirror);
/* Reconcile the states with what the kernel has said. */
void report_leg_states_conclude(struct report_mirror *mirror);
/* Add the alarms of this node. Returns 0 or -ENOMEM. */
int report_alarms_read(struct report *report) CM_MUST_CHECK;

#endif
