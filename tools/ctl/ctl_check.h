/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_check.h - check of one mirror: ctl_check.c reads, ctl_verdict.c says
 * what was found and has it copied again.
 */
#ifndef CM_TOOLS_CTL_CHECK_H
#define CM_TOOLS_CTL_CHECK_H

#include "lib/mirror/compare.h"
#include "tools/ctl/ctl.h"

struct check {
	const struct call *call;
	const struct report_mirror *mirror;	/* at the beginning, with the chosen legs */
	struct report now;			/* of the last look */
	const struct mir *store;		/* if the mirror is that of a snapshot */
	struct compare compare;
	uint64_t begun_ms, looked_ms;
	uint64_t read_bytes;			/* of the first leg */
	bool shows_bar;
};

/* @mirror with only the legs that can be compared. The first is the source of a resync. */
void check_legs_choose(const struct report_mirror *mirror, struct report_mirror *chosen);

/* Is it the same mirror still, and has no leg failed? Then check->now is new, and 0 is returned;
 * else -ESTALE, or an error of report_get(), with @err. @is_strict: waits until that is known. */
int check_look(struct check *check, bool is_strict, struct cm_errmsg *err) CM_MUST_CHECK;
/* Ask cmirrord about it: @request and its uuid. As reply_ask(). */
int check_ask(const struct check *check, const char *request, struct reply *reply,
	      struct cm_errmsg *err) CM_MUST_CHECK;

/* Print the suspects' verdicts, and repair if that is asked. As a verb_fn. */
int check_conclude(struct check *check, struct cm_errmsg *err);

#endif
