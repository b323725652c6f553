/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_firstleg.h"

#include <stdio.h>

#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_source.h"

int cmd_firstleg(int argc, char **argv)
{
	const struct opts opts = { .positional = (const char **)argv + 1, .positional_count = 1 };
	struct vg_lv lv;

	if (argc != 3 || *argv[1] == '-' || *argv[2] == '-') {
		(void)fputs("usage: cmlvm firstleg VG/LV PV\n", stderr);
		return STOCK_INVALID;
	}
	if (change_find(&opts, 0, &lv))
		return source_name(&lv, &opts, argv[2]);
	(void)fprintf(stderr, "  Failed to find logical volume \"%s\".\n", argv[1]);
	return STOCK_FAILED;
}
