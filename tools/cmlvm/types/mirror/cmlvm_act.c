/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_act.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/activate/resource_agent.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_agent.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/types/mirror/cmlvm_activity.h"
#include "tools/cmlvm/types/mirror/cmlvm_exclusive.h"
#include "tools/cmlvm/types/mirror/cmlvm_hand_over.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"

static int exit_code(int rc)
{
	return rc ? STOCK_FAILED : STOCK_OK;
}

/* It was this node's alone, and the others cannot have it. After a time-out they may get it yet. */
static void take_back(const struct vg_lv *lv, int rc, const struct opts *opts)
{
	if (rc != -ETIMEDOUT && act_stock("lvchange", "-aey", lv, opts) == STOCK_OK)
		fprintf(stderr, "  %s/%s is active on this node only, as before.\n", lv->vg,
			lv->lv);
	else
		fprintf(stderr,
			"  %s/%s was active on this node only, and is now inactive. To reactivate "
			"it: lvchange -aey %s/%s\n",
			lv->vg, lv->lv, lv->vg, lv->lv);
}

/*
 * Whom -asy and -an are for. A resource agent runs on each node, for that node, and expects what
 * stock lvm does: a stop that fails because another node uses the mirror would have this one
 * fenced. A linear LV keeps stock lvm's rules while pvmove makes it a mirror. A VG's policy asks
 * for the same on behalf of Incus.
 */
static enum clvmd_scope usual_scope(const struct vg_lv *lv)
{
	return resource_agent_is_caller() || lv->is_moving_plain || lv->policy.is_local ?
	       CLVMD_LOCAL : CLVMD_ALL;
}

static int activate(const struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts)
{
	bool was_exclusive = vg_lv_mode_here(lv) == VG_LV_STOCK;
	struct shared_activation plan;
	int code, rc;

	if (was_exclusive && scope == CLVMD_LOCAL_AUTO)
		return STOCK_OK;	/* as stock lvm: it is active */
	if (settings_is_overridden("activation/readahead"))
		fprintf(stderr, "  WARNING: activation/readahead in --config does not apply to "
			"%s/%s: use lvchange --readahead.\n", lv->vg, lv->lv);
	if (act_shared_plan(lv, scope, opts, &plan))
		return STOCK_FAILED;
	if (was_exclusive && !plan.is_excluded && (lv->has_snapshots || vg_lv_is_open_here(lv)))
		return exit_code(exclusive_take_over(lv) || exclusive_share(lv, &plan, opts));
	if (was_exclusive && !plan.is_excluded) {
		code = act_stock("lvchange", "-an", lv, opts);
		if (code != STOCK_OK)
			return code;
	}
	plan.is_active = !was_exclusive && activity_is_on(lv, plan.scope);
	if (!plan.is_active && vg_lv_mode_here(lv) == VG_LV_CLUSTERED &&
	    clvmd_is_exclusive(lv->vg, lv->lv))
		return exit_code(exclusive_share(lv, &plan, opts));
	rc = act_shared_run(lv, &plan, opts);
	if (rc && was_exclusive && vg_lv_mode_here(lv) != VG_LV_CLUSTERED)
		take_back(lv, rc, opts);
	return exit_code(rc);
}

int act_exclusive(const struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts)
{
	if (exclusive_needs_clvmd(lv, opts))
		return exit_code(exclusive_activate(lv, scope, opts));
	return hand_over_activate(lv, scope, scope == CLVMD_LOCAL_AUTO ? "-aay" : "-aey", opts);
}

static int deactivate(const struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts)
{
	if (lv->is_former_mirror) {
		if (scope == CLVMD_ALL && clvmd_deactivate(lv->vg, lv->lv, scope))
			fprintf(stderr, "  WARNING: %s/%s stays active on the other nodes.\n",
				lv->vg, lv->lv);
		return act_stock("lvchange", "-an", lv, opts);
	}
	if (vg_lv_mode_here(lv) == VG_LV_STOCK)
		return act_stock("lvchange", "-an", lv, opts);
	if ((agent_stop_is_idle() && !lv->is_active_here) || activity_is_off(lv, scope))
		return STOCK_OK;
	return exit_code(clvmd_deactivate(lv->vg, lv->lv, scope));
}

static int state_change(const struct vg_lv *lv, enum opt_activation activation,
			const struct opts *opts)
{
	switch (activation) {
	case OPT_ACT_SHARED:
		return activate(lv, usual_scope(lv), opts);
	case OPT_ACT_AUTO:
		return activate(lv, CLVMD_LOCAL_AUTO, opts);
	case OPT_ACT_LOCAL:
		return activate(lv, CLVMD_LOCAL, opts);
	case OPT_ACT_EXCLUSIVE:
		return act_exclusive(lv, usual_scope(lv), opts);
	case OPT_ACT_OFF:
		return deactivate(lv, usual_scope(lv), opts);
	case OPT_ACT_OFF_LOCAL:
		return deactivate(lv, CLVMD_LOCAL, opts);
	}
	return STOCK_INVALID;
}

int act_change(const struct vg_lv *lv, enum opt_activation activation, const struct opts *opts)
{
	int code;

	if (act_is_skipped(lv, activation, opts))
		return STOCK_OK;
	if (!opt_activation_is_off(activation) && lv_refuses(lv, opts, DO_ACTIVATE))
		return STOCK_FAILED;
	if (act_is_dry_run(lv, opts))
		return STOCK_OK;
	/* For a linear LV, every form of activation without an "s" is exclusive. */
	if (lv->is_moving_plain && !opt_activation_is_off(activation) &&
	    opts_has(opts, "activate") && !strchr(opts_value(opts, "activate"), 's')) {
		if (activation == OPT_ACT_AUTO)
			return STOCK_OK;
		activation = OPT_ACT_EXCLUSIVE;
	}
	code = state_change(lv, activation, opts);
	if (code == STOCK_OK)
		hand_over_restore_log(lv, opts);
	return code;
}

int act_monitor(const struct vg_lv *lv, const struct opts *opts)
{
	const char *word = opts_value(opts, "monitor");
	enum vg_lv_mode mode = word ? vg_lv_mode_here(lv) : VG_LV_INACTIVE;
	ARGS_AUTO words = args_of("lvchange");

	if (mode == VG_LV_INACTIVE || act_is_dry_run(lv, opts) ||
	    (mode == VG_LV_CLUSTERED && !lv->is_mirror))
		return STOCK_OK;
	if (mode == VG_LV_CLUSTERED && *word != 'n' &&
	    !settings_bool("activation/monitoring", true))
		fputs("  WARNING: --monitor y: clvmd repairs no mirror while activation/monitoring "
		      "is 0 in lvm.conf.\n", stderr);
	if (mode == VG_LV_CLUSTERED)
		return clvmd_monitor(lv->vg, lv->lv, *word != 'n') ? STOCK_FAILED : STOCK_OK;
	opts_emit_only(opts, "monitor " OPTS_EVERYWHERE, &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	return stock_spawn(&words);
}

const char *act_local_option(const struct vg_lv *lv)
{
	return lv->is_mirror ? "-Kaly" : "-Kasy";
}

/* ---- --refresh ---- */

/* The node has left the log, so it needs the checks of an activation. */
static int wiped_restore(struct task *task)
{
	const struct vg_lv *lv = &task->lv;
	bool is_exclusive = clvmd_is_exclusive(lv->vg, lv->lv);

	if (vg_lv_is_open_here(lv)) {
		fprintf(stderr, "  %s/%s has an error table: close it on this node first.\n",
			lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	return deactivate(lv, CLVMD_LOCAL, task->opts) ?:
	       exit_code(act_shared(lv, is_exclusive ? CLVMD_EXCLUSIVE : CLVMD_LOCAL, task->opts));
}

static int plain_refresh(struct task *task)
{
	return act_stock("lvchange", "--refresh", &task->lv, task->opts);
}

static int refresh(struct task *task)
{
	return exit_code(clvmd_refresh(task->lv.vg, vg_lv_top(&task->lv)));
}

static const struct step step_restore_wiped = { "restore-wiped", STEP_RUNS_HERE, wiped_restore };
static const struct step step_refresh_plain = { "pass", STEP_PASSES, plain_refresh };
const struct step step_refresh = { "refresh", STEP_RUNS_HERE, refresh };

struct route mirror_refresh_plan(struct planning *p)
{
	if (lv_is(p, LV_WIPED))
		return ROUTE(&step_restore_wiped);
	if (lv_is(p, LV_PLAIN_HERE))
		return ROUTE(&step_refresh_plain);
	return ROUTE(p->lv->is_mirror || p->lv->is_active_here ? &step_refresh : &step_nothing);
}
