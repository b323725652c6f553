/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_lvresize.c - lvextend, lvreduce and lvresize. */
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/ops/lv_ops.h"
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"
#include "tools/cmlvm/types/mirror/cmlvm_spread.h"

struct route lvresize_plan(struct planning *p)
{
	if (!resize_is_reduction(p->opts) && lv_is(p, LV_OWNED_ELSEWHERE))
		return ROUTE(&step_forward);
	return lv_ops_of(p->lv)->resize(p);
}

int cmd_resize(struct opts *opts)
{
	struct task task = { .opts = opts };
	int code;

	if (!opts->positional_count || !change_find(opts, 0, &task.lv))
		return stock_exec(opts->argv);
	code = task_run(&task, lvresize_plan);
	spread_release(&task.lv, opts);
	if (code == STOCK_FAILED && !task.was_forwarded && !interrupts_seen() &&
	    policy_has_mirrored_snapshots(&task.lv, opts) && resize_lacks_room(opts))
		policy_explain_snapshots(&task.lv, opts);
	return code;
}
