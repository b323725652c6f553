/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_task.h"

#include <string.h>

#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/lv_check.h"

#define TRIED_MAX 8

static const struct step *const none_tried[] = { NULL };

static struct route next_route(struct task *task, plan_fn *plan, const struct step *const *tried)
{
	struct lv_check check = { &task->lv, task->opts, .keeps_lock = task->keeps_lock };
	struct route route = route_plan(plan, &(struct planning){
		&task->lv, task->opts, tried, lv_check_probe, .ctx = &check });

	(void)lv_check_end(&check, route.refusal);
	task->owner = check.owner;
	return route;
}

bool task_refuses(struct task *task, plan_fn *plan)
{
	return next_route(task, plan, none_tried).refusal;
}

bool task_tells(const struct task *task, bool (*question)(struct planning *p))
{
	struct lv_check check = { &task->lv, task->opts, .keeps_lock = task->keeps_lock };
	bool answer = question(&(struct planning){
		&task->lv, task->opts, none_tried, lv_check_probe, .ctx = &check });

	(void)lv_check_end(&check, NULL);
	return answer;
}

int task_run(struct task *task, plan_fn *plan)
{
	const struct step *tried[TRIED_MAX + 1] = {};
	size_t count = 0;

	for (;;) {
		struct route route = next_route(task, plan, tried);
		int code = STOCK_OK;

		if (route.refusal)
			return STOCK_FAILED;
		CM_ASSERT(route.step[0]);
		for (const struct step *const *step = route.step; *step && !code; step++) {
			CM_ASSERT(count < TRIED_MAX);
			tried[count++] = *step;
			code = (*step)->run(task);
		}
		if (code > STOCK_OK || tried[count - 1]->role != STEP_PREPARES)
			return code;
	}
}

static int nothing(struct task *)
{
	return STOCK_OK;
}

static int pass(struct task *task)
{
	return stock_exec(task->opts->argv);
}

/* As lvextend, an lvresize cannot take space from the other node. */
static int forward(struct task *task)
{
	const char *command = task->opts->argv[0];

	task->was_forwarded = true;
	return forward_run_on(&task->owner, strcmp(command, "lvresize") ? command : "lvextend",
			      &task->lv, 1, task->opts);
}

static int change_inactive(struct task *task)
{
	return precheck_command(task->opts->argv[0], task->opts) ?:
	       inactive_change(&task->lv, task->opts);
}

const struct step step_nothing = { "nothing", STEP_RUNS_HERE, nothing };
const struct step step_pass = { "pass", STEP_PASSES, pass };
const struct step step_forward = { "forward", STEP_RUNS_ON_OWNER, forward };
const struct step step_change_inactive = { "change-inactive", STEP_RUNS_HERE, change_inactive };
