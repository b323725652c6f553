/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * route.h - the plan of a command for one LV: a refusal, or typed steps.
 *
 * Planning is pure. A planner sees the LV as it was looked up and the options, and learns any other
 * state only through the probe. A refusal has no steps. cmlvm_task.h carries out a route, and runs
 * no step twice.
 */
#ifndef CM_ROUTE_H
#define CM_ROUTE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/plan/lv_rules.h"

#define ROUTE_STEPS_MAX 3

enum step_role {
	STEP_PREPARES,		/* If no step follows it, the command is planned again. */
	STEP_RUNS_HERE,		/* This command does the work, through clvmd or in the metadata. */
	STEP_RUNS_ON_OWNER,	/* The node that has the LV exclusively gets the command. */
	STEP_PASSES,		/* Plain LVM runs the command. */
};

/* A preparing step returns this if it could change nothing. The command is planned without it. */
#define STEP_DECLINED (-1)

struct task;
struct step {
	const char *name;
	enum step_role role;
	int (*run)(struct task *task);	/* returns an exit code */
};

struct route {
	const char *refusal;		/* as from lv_rules_refusal() */
	const struct step *step[ROUTE_STEPS_MAX + 1];	/* ended by NULL */
};

struct planning {
	const struct vg_lv *lv;
	const struct opts *opts;
	const struct step *const *tried;	/* the steps of earlier routes, ended by NULL */
	lv_probe_fn *probe;
	void *ctx;
	/* The rest starts zeroed. A refusal overrides the route, which is planned to its end. */
	const char *refusal;
	bool is_probed[LV_STATE_COUNT], holds[LV_STATE_COUNT];
};

typedef struct route plan_fn(struct planning *p);

/* Returns the route of @plan, without the steps that have been tried. */
struct route route_plan(plan_fn *plan, struct planning *p);

/* ---- for planners ---- */

/* Any of the steps may be NULL, and is then left out. */
#define ROUTE(...) ((struct route){ .step = { __VA_ARGS__ } })
#define REFUSAL(message) ((struct route){ .refusal = (message) })

/* Probes each state at most once, and none after a refusal. A failed probe refuses the command. */
bool lv_is(struct planning *p, enum lv_state state);
/* Refuses the command if a rule for @action says so. */
void rules_apply(struct planning *p, enum lv_action action);
bool step_is_untried(const struct planning *p, const struct step *step);
bool command_is(const struct planning *p, const char *name);

/* Tells whether clvmd is to run the mirrors and snapshots that this command leaves active here. */
bool clvmd_is_owner(struct planning *p);
/* Tells whether this command can have clvmd activate the LV. */
bool can_use_clvmd(struct planning *p);
/* Tells whether an LV that is not live is changed by cmlvm, and not by plain LVM. */
bool may_change_inactive(struct planning *p);

#endif
