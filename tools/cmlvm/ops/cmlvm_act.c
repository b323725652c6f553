/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_act.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/activate/resource_agent.h"
#include "lib/device/dmdev.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_activity.h"
#include "tools/cmlvm/ops/cmlvm_agent.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_components.h"
#include "tools/cmlvm/ops/cmlvm_exclusive.h"
#include "tools/cmlvm/ops/cmlvm_hand_over.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/lv_check.h"

int act_stock(const char *command, const char *option, const struct vg_lv *lv,
	      const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code;

	args_add(&words, command);
	args_add(&words, option);
	args_add(&words, "--yes");
	opts_emit_only(opts, "autobackup noudevsync debug " OPTS_EVERYWHERE, &words);
	if (!strcmp(command, "lvchange"))
		opts_emit_only(opts, "ignoremonitoring", &words);
	if (!strncmp(option, "-a", 2) || !strcmp(option, "--refresh"))
		opts_emit_only(opts, "partial activationmode poll verbose", &words);
	if (!strncmp(option, "-a", 2))
		opts_emit_only(opts, "ignoreactivationskip sysinit ignorelockingfailure", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	/* Active by stock lvm, it is dmeventd's to watch, and not by liblvm2cmd. */
	if (!strncmp(option, "-a", 2) || !strncmp(option, "-Ka", 3) ||
	    !strcmp(option, "--refresh") || !strcmp(option, "--resync")) {
		code = stock_spawn(&words);
	} else {
		code = stock_run(&words, NULL, NULL);
		if (code != STOCK_OK)
			stock_messages_print(STOCK_SHOW_ALL);
	}
	args_free(&words);
	return code;
}

int act_self_list(const char *vg, const char *lv, const struct opts *opts,
		  const char *const *command)
{
	struct args words = ARGS_EMPTY;
	int code;

	args_add_list(&words, command);
	opts_emit_only(opts, "test autobackup " OPTS_EVERYWHERE, &words);
	args_addf(&words, "%s/%s", vg, lv);
	code = spawn_wait("/proc/self/exe", &words);
	args_free(&words);
	return code;
}

bool act_is_named(const struct opts *opts, const struct vg_lv *lv)
{
	struct lv_path path;

	for (size_t i = 0; i < opts->positional_count; i++)
		if (resolve_lv(opts->positional[i], lv->vg, &path) && !strcmp(path.lv, lv->lv))
			return true;
	return false;
}

int act_stock_rest(const char *command, const struct opts *opts, const char *without,
		   const struct vg_lvs *lvs)
{
	struct args words = ARGS_EMPTY;
	bool is_off_or_on = opts_has(opts, "activate");
	size_t rest_count = 0;
	int code = STOCK_OK;

	args_add(&words, command);
	opts_emit_without(opts, without, &words);
	for (size_t i = 0; i < lvs->count; i++) {
		if (vg_lv_is_ours(&lvs->lv[i]))
			continue;
		/* It goes with its origin. Named alone, lvm would ask about that. */
		if (is_off_or_on && lvs->lv[i].is_snapshot && !act_is_named(opts, &lvs->lv[i]))
			continue;
		args_addf(&words, "%s/%s", lvs->lv[i].vg, lvs->lv[i].lv);
		rest_count++;
	}
	if (rest_count)
		code = stock_spawn(&words);
	args_free(&words);
	if (opts_deactivate(opts))
		code = components_deactivate(lvs, opts) ?: code;
	return code;
}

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

bool act_is_skipped(const struct vg_lv *lv, enum opt_activation activation, const struct opts *opts)
{
	if (opt_activation_is_off(activation))
		return false;
	if (activation == OPT_ACT_AUTO && !lv->autoactivates)
		return true;
	return lv->skips_activation && !opts_has(opts, "ignoreactivationskip");
}

/* Is the command to leave all devices as they are? */
static bool is_dry_run(const struct vg_lv *lv, const struct opts *opts)
{
	const char *cause = precheck_dm_disabled_by(opts);

	if (cause)
		fprintf(stderr, "  WARNING: %s: activation is disabled; %s/%s stays as it is.\n",
			cause, lv->vg, lv->lv);
	return cause || opts_has(opts, "test");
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
	if (is_dry_run(lv, opts))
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
	struct args words = ARGS_EMPTY;
	int code;

	if (mode == VG_LV_INACTIVE || is_dry_run(lv, opts))
		return STOCK_OK;
	if (mode == VG_LV_CLUSTERED && !lv->is_mirror) {
		if (lv->is_snapshot && *word == 'n' && act_is_named(opts, lv))
			fprintf(stderr, "  WARNING: --monitor n: lvm.conf alone decides whether "
				"%s/%s is extended or unmounted automatically.\n", lv->vg, lv->lv);
		return STOCK_OK;
	}
	if (mode == VG_LV_CLUSTERED && *word != 'n' &&
	    !settings_bool("activation/monitoring", true))
		fputs("  WARNING: --monitor y: clvmd repairs no mirror while activation/monitoring "
		      "is 0 in lvm.conf.\n", stderr);
	if (mode == VG_LV_CLUSTERED)
		return clvmd_monitor(lv->vg, lv->lv, *word != 'n') ? STOCK_FAILED : STOCK_OK;
	args_add(&words, "lvchange");
	opts_emit_only(opts, "monitor " OPTS_EVERYWHERE, &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	code = stock_spawn(&words);
	args_free(&words);
	return code;
}

static bool is_wiped(const struct vg_lv *lv)
{
	return lv->is_mirror && !lv->is_snapshot && !lv->is_store && lv->is_active_here &&
	       dmdev_is_type(lv->dm_uuid, "error") && clvmd_is_active(lv->vg, lv->lv);
}

/* The node has left the log, so it needs the checks of an activation. */
static int wiped_restore(const struct vg_lv *lv, const struct opts *opts)
{
	bool is_exclusive = clvmd_is_exclusive(lv->vg, lv->lv);

	if (vg_lv_is_open_here(lv)) {
		fprintf(stderr, "  %s/%s has an error table: close it on this node first.\n",
			lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	return deactivate(lv, CLVMD_LOCAL, opts) ?:
	       exit_code(act_shared(lv, is_exclusive ? CLVMD_EXCLUSIVE : CLVMD_LOCAL, opts));
}

int act_refresh(const struct vg_lv *lv, const struct opts *opts)
{
	if (lv->skips_refresh || is_dry_run(lv, opts))
		return STOCK_OK;
	if (is_wiped(lv))
		return wiped_restore(lv, opts);
	if (vg_lv_mode_here(lv) == VG_LV_STOCK)
		return act_stock("lvchange", "--refresh", lv, opts);
	if (!lv->is_mirror && (!lv->is_active_here || (lv->is_snapshot && !act_is_named(opts, lv))))
		return STOCK_OK;
	if (clvmd_refresh(lv->vg, vg_lv_top(lv)))
		return STOCK_FAILED;
	return lv->is_cow_origin ? snapshot_merge_start_delayed(lv, opts) : STOCK_OK;
}
