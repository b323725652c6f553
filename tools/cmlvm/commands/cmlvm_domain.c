/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_domain.c - the commit of cmirrorctl domain. pvchange refuses while a PV is missing. */
#include <stdio.h>
#include <string.h>

#include "lib/edit/domain_edit.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"

static int edit(const void *change, const char *text, char **edited, struct cm_errmsg *err)
{
	return domain_edit(text, change, edited, err);
}

int cmd_domain(struct opts *opts)
{
	const char *const *word = (const char *const *)opts->positional;
	size_t count = opts->given_count || opts->is_malformed ? 0 : opts->positional_count;
	struct domain_change change = { .name = count > 2 ? word[2] : NULL };

	if (count > 3 && !strcmp(word[1], "add")) {
		change.op = DOMAIN_ADD;
		change.pv = word + 3;
		change.pv_count = count - 3;
	} else if (count == 3 && !strcmp(word[1], "remove")) {
		change.op = DOMAIN_REMOVE;
	} else if ((count == 2 || count == 3) && !strcmp(word[1], "prefer")) {
		change.op = DOMAIN_PREFER;
	} else {
		(void)fputs("cmlvm domain is internal: use cmirrorctl domain\n", stderr);
		return STOCK_INVALID;
	}
	change.vg = word[0];
	return metadata_edit(change.vg, opts, edit, &change);
}
