/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_setup.c - the arguments of setup and its subcommands. */
#include "tools/ctl/ctl_verbs.h"
#include "tools/setup/setup.h"

static struct setup_options options_of(const struct call *call)
{
	return (struct setup_options){ .is_dry_run = call->is_dry_run,
				       .is_confirmed = call->is_confirmed, .erases = call->erases };
}

/* Returns NULL if there is none. */
static const char *only_argument(const struct call *call)
{
	if (call->names[0] && call->names[1])
		usage_error("unexpected argument", call->names[1]);
	return call->names[0];
}

int verb_setup(const struct call *call, struct cm_errmsg *)
{
	return setup_build(only_argument(call), options_of(call)) ? EXIT_OK : EXIT_FAILED;
}

int verb_setup_show(const struct call *call, struct cm_errmsg *)
{
	return setup_show(only_argument(call)) ? EXIT_OK : EXIT_FAILED;
}

int verb_setup_take_down(const struct call *call, struct cm_errmsg *)
{
	if (!only_argument(call))
		usage_error("missing argument", "PLAN");
	return setup_take_down(call->names[0], options_of(call)) ? EXIT_OK : EXIT_FAILED;
}

int verb_setup_luns(const struct call *call, struct cm_errmsg *)
{
	if (!call->names[0])
		usage_error("missing argument", "NODE");
	return setup_list_luns(call->names) ? EXIT_OK : EXIT_FAILED;
}

int verb_setup_fence_test(const struct call *call, struct cm_errmsg *)
{
	if (!call->names[0])
		usage_error("missing argument", "PLAN");
	return setup_fence_test(call->names[0], call->names + 1, call->is_confirmed) ?
	       EXIT_OK : EXIT_FAILED;
}

int verb_setup_facts(const struct call *, struct cm_errmsg *)
{
	return setup_print_facts() ? EXIT_OK : EXIT_FAILED;
}
