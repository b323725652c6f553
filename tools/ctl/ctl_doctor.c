/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_doctor.h"

#include <errno.h>
#include <unistd.h>

#include "tools/doctor/doctor_judge.h"

int verb_doctor(const struct call *call, struct cm_errmsg *err)
{
	struct findings findings = { .count = 0 };
	int r;

	if (geteuid())
		return -EACCES;
	r = doctor_examine(&findings);
	if (r)
		cm_err_set(err, "%s", cm_strerror(r));
	else if (call->as_json)
		findings_print_json(call->screen.out, &findings);
	else
		findings_print(&call->screen, &findings);
	if (!r && findings_worst(&findings) == VERDICT_PROBLEM)
		r = EXIT_FAILED;
	findings_free(&findings);
	return r;
}
