/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_convert_steps.h"

#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_convert.h"
#include "tools/cmlvm/types/mirror/cmlvm_convert_route.h"
#include "tools/cmlvm/types/mirror/cmlvm_exclusive.h"
#include "tools/cmlvm/types/mirror/cmlvm_hand_over.h"
#include "tools/cmlvm/types/mirror/cmlvm_offline.h"
#include "tools/cmlvm/types/mirror/cmlvm_unshared.h"

/* A command that is refused must leave the LV with plain LVM, so it is tried first. */
static int take_over(struct task *task)
{
	int code = convert_try(&(struct convert){ task->opts, .lv = task->lv }, task->opts);

	if (code != STOCK_OK)
		return code;
	if (exclusive_take_over(&task->lv) || !change_find(task->opts, 0, &task->lv))
		return STEP_DECLINED;
	return STOCK_OK;
}

static int convert_active(struct task *task)
{
	return convert_run(&(struct convert){ task->opts, .lv = task->lv }, task->opts);
}

static int convert_inactive(struct task *task)
{
	return convert_run(&(struct convert){ task->opts, task->lv, .was_inactive = true },
			   task->opts);
}

static int drop_and_convert(struct task *task)
{
	struct convert c = { task->opts, task->lv, .was_inactive = true };

	return repair_drop_lost(&c, task->opts) ?: convert_run(&c, task->opts);
}

static int plain_run(struct task *task, int (*exec)(char *const *argv))
{
	const struct opts *opts = task->opts;
	ARGS_AUTO words = args_of_list((const char *const *)opts->argv);

	if (unshared_refuses(&task->lv, opts) ||
	    (convert_takes_lvs(opts) && inactive_origin_refuses(opts)))
		return STOCK_FAILED;
	offline_avoid(&words, &task->lv, opts);
	return exec(words.word);
}

static int pass(struct task *task)
{
	return plain_run(task, stock_exec);
}

static int pass_and_take(struct task *task)
{
	int code = plain_run(task, stock_exec_and_return);

	if (code == STOCK_OK)
		hand_over_take_result(&task->lv, task->opts);
	return code;
}

static int hand_over(struct task *task)
{
	return hand_over_around(&task->lv, task->opts, &(struct args){ .word = task->opts->argv });
}

const struct step step_take_mirror = { "take-over", STEP_PREPARES, take_over };
const struct step step_convert = { "convert", STEP_RUNS_HERE, convert_active };
const struct step step_convert_inactive = { "convert-inactive", STEP_RUNS_HERE, convert_inactive };
const struct step step_drop_and_convert = { "drop-and-convert", STEP_RUNS_HERE, drop_and_convert };
const struct step step_convert_plain = { "pass", STEP_PASSES, pass };
const struct step step_convert_and_take = { "pass-and-take", STEP_PASSES, pass_and_take };
const struct step step_convert_handed_over = { "hand-over", STEP_RUNS_HERE, hand_over };
