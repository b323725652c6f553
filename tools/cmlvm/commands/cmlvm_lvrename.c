/* SPDX-License-Identifier: GPL-2.0-only */
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/ops/lv_ops.h"

/* lvrename takes the VG from a path, and its last component for the LV, even under /dev/mapper. */
static bool names_take(const struct opts *opts, struct args *names)
{
	const char **word = opts->positional + opts->positional_count - 2;
	bool has_vg = opts->positional_count == 3;
	char vg[VG_NAME_MAX];
	struct lv_path old;

	if (has_vg ? !resolve_vg(opts->positional[0], vg) : !resolve_lv(word[0], NULL, &old))
		return false;
	if (has_vg && strchr(word[0], '/') && resolve_lv(word[0], NULL, &old) &&
	    strcmp(old.vg, vg) != 0)
		return false;
	args_addf(names, "%s/%s", has_vg ? vg : old.vg, basename(word[0]));
	args_add(names, word[1]);
	return true;
}

struct route lvrename_plan(struct planning *p)
{
	return lv_ops_of(p->lv)->rename(p);
}

int cmd_lvrename(struct opts *opts)
{
	struct args *names = &opts->plain;
	struct task task = { .opts = opts };

	if (opts->positional_count < 2 || opts->positional_count > 3 || !names_take(opts, names))
		return stock_exec(opts->argv);
	opts->positional[0] = names->word[names->count - 2];
	opts->positional[1] = names->word[names->count - 1];
	opts->positional_count = 2;
	return change_find(opts, 0, &task.lv) ? task_run(&task, lvrename_plan) :
						stock_exec(opts->argv);
}
