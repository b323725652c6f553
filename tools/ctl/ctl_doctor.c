/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_doctor.h"

#include <errno.h>
#include <unistd.h>

struct findings doctor_examine(void)
{
	NODE_FACTS_AUTO *facts = node_facts_ask(SECTIONS_ALL, DOCTOR_PATIENCE_MS);

	return node_judge(facts, CHECKS_ALL);
}

int verb_doctor(const struct call *call, struct cm_errmsg *)
{
	FINDINGS_AUTO findings = {};

	if (geteuid())
		return -EACCES;
	findings = doctor_examine();
	if (call->as_json)
		findings_print_json(call->screen.out, &findings);
	else
		findings_print(&call->screen, &findings);
	return findings_worst(&findings) == VERDICT_PROBLEM ? EXIT_FAILED : EXIT_OK;
}
