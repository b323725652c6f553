/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_task.h - plans a command for one LV (route.h), and carries out its steps. */
#ifndef CM_CMLVM_TASK_H
#define CM_CMLVM_TASK_H

#include "tools/cmlvm/ops/cmlvm_users.h"
#include "tools/cmlvm/plan/route.h"

struct task {
	struct vg_lv lv;	/* A step that changes the LV updates this. */
	struct opts *opts;
	bool keeps_lock;	/* as in struct lv_check */
	void *ctx;		/* for the steps of one command */
	struct lv_user owner;	/* set for a step that runs on the owner */
	bool was_forwarded;
};

/* Returns an exit code, or does not return because this process has become plain LVM. */
int task_run(struct task *task, plan_fn *plan);
/* Only plans the first route. Returns true after printing its refusal. */
bool task_refuses(struct task *task, plan_fn *plan);
/* Returns the answer of a planner's @question about the LV. */
bool task_tells(const struct task *task, bool (*question)(struct planning *p));

/* Every type can use these steps. The first changes nothing, and the last is inactive_change(). */
extern const struct step step_nothing, step_pass, step_forward, step_change_inactive;

#endif
