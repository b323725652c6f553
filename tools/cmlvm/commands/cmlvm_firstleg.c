/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_commands.h"

#include <stdio.h>

#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/types/mirror/cmlvm_source.h"

int cmd_firstleg(struct opts *opts)
{
	struct vg_lv lv;

	if (opts->positional_count != 2 || opts->given_count || opts->is_malformed) {
		(void)fputs("usage: cmlvm firstleg VG/LV PV\n", stderr);
		return STOCK_INVALID;
	}
	opts->positional_count = 1;
	if (change_find(opts, 0, &lv))
		return source_name(&lv, opts, opts->positional[1]);
	(void)fprintf(stderr, "  Failed to find logical volume \"%s\".\n", opts->positional[0]);
	return STOCK_FAILED;
}
