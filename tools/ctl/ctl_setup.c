/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_setup.c - the arguments of setup and its subcommands. */
#include "tools/ctl/ctl_verbs.h"
#include "tools/setup/setup.h"

int verb_setup(const struct call *call, struct cm_errmsg *err)
{
	(void)err;
	if (call->names[0] && call->names[1])
		usage_error("unexpected argument", call->names[1]);
	return setup_build(call->names[0], call->is_dry_run) ? EXIT_OK : EXIT_FAILED;
}

int verb_setup_luns(const struct call *call, struct cm_errmsg *err)
{
	(void)err;
	if (!call->names[0])
		usage_error("missing argument", "NODE");
	return setup_list_luns(call->names) ? EXIT_OK : EXIT_FAILED;
}

int verb_setup_fence_test(const struct call *call, struct cm_errmsg *err)
{
	(void)err;
	if (!call->names[0])
		usage_error("missing argument", "PLAN");
	return setup_fence_test(call->names[0], call->names + 1, call->is_confirmed) ?
	       EXIT_OK : EXIT_FAILED;
}

int verb_setup_facts(const struct call *call, struct cm_errmsg *err)
{
	(void)call;
	(void)err;
	return setup_print_facts() ? EXIT_OK : EXIT_FAILED;
}
