/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * advice.h - what the leg states of a mirror mean for the administrator, and what to do about
 * them. status, health, doctor, JSON and D-Bus all use these texts. Pure.
 */
#ifndef CM_REPORT_ADVICE_H
#define CM_REPORT_ADVICE_H

#include "lib/report/finding_table.h"
#include "lib/report/report.h"

struct advice {
	enum finding_id id;
	bool is_critical;	/* by the table */
	char text[768];		/* without the name of the mirror */
	char remedy[768];
	/* From advice_collect(), as in struct report_finding */
	const struct report_leg *leg;
	uint32_t nodeid;
};

/* Without a text. The arguments are those of finding_advice(). */
struct advice advice_of(enum finding_id id, const char *lv, const char *name);

struct advice_list {
	uint32_t count;
	struct advice at[LEGS_MAX + 4];
};

/* The causes of held I/O come first. Empty for a mirror that needs no attention. */
void advice_collect(const struct report *report, const struct report_mirror *mirror,
		    struct advice_list *list);

#endif
