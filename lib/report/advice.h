/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * advice.h - what the leg states of a mirror mean for the administrator, and what to do about
 * them. status, health, doctor, JSON and D-Bus all use these texts. Pure.
 */
#ifndef CM_REPORT_ADVICE_H
#define CM_REPORT_ADVICE_H

#include "lib/report/report.h"

struct advice {
	bool is_critical;	/* I/O is held, or a copy of the data is lost unintentionally */
	char text[768];		/* without the name of the mirror */
	char remedy[768];
	/* From advice_collect(), as in struct report_finding */
	const char *kind;
	const struct report_leg *leg;
	uint32_t nodeid;
};

struct advice_list {
	uint32_t count;
	struct advice at[LEGS_MAX + 4];
};

/* The causes of held I/O come first. Empty for a mirror that needs no attention. */
void advice_collect(const struct report *report, const struct report_mirror *mirror,
		    struct advice_list *list);

#endif
