/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_option_rules.h - what becomes of each option when a command concerns a clustered mirror.
 *
 * An option without a rule is refused by name, so adding one to cmlvm_optdefs.c cannot make a
 * command ignore it. test/unit/test_cmlvm_options.c runs every command with every option.
 * vgremove and the commands of cmlvm_guard.h need no rules: LVM gets their whole command line.
 */
#ifndef CMLVM_OPTION_RULES_H
#define CMLVM_OPTION_RULES_H

#include "tools/cmlvm/cli/cmlvm_opts.h"

enum option_handling {
	OPTION_UNSUPPORTED, /* no rule: refused as an invalid command line */
	OPTION_REFUSED, /* refused with the rule's reason */
	OPTION_WARNED, /* has no effect, but the first release and LVM accept it */
	OPTION_FORWARDED, /* given to the stock command that does the work */
	OPTION_INTERPRETED, /* the wrapper acts on it, or refuses it by name */
	OPTION_SATISFIED, /* needs no action, for the rule's reason */
};

/* How @command handles option @name on the command line @opts. */
enum option_handling option_handling(const char *command, const char *name,
				     const struct opts *opts);

/* Returns STOCK_OK, or an exit code after naming the first option that is refused. */
int option_rules_check(const char *command, const struct opts *opts);

#endif
