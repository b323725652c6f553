/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_remove.c - removes an LV for lvremove, or its lost parts for vgreduce. */
#include <stdio.h>
#include <stdlib.h>

#include "lib/metadata/discards.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"

static int stock_remove(const struct vg_lv *lv, const struct opts *opts)
{
	ARGS_AUTO words = args_of("lvremove");

	if (in_use_holds_locks() && !opts_has(opts, "lockopt"))
		args_add(&words, "--lockopt=skiplv");
	opts_emit_without(opts, "select verbose debug", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	return stock_run(&words, NULL, NULL);
}

/* LVM discards only on the PVs that it has. */
int mirror_defer_discards(const struct vg_lv *lv, const struct opts *opts)
{
	const struct vg_model *model = settings_bool("devices/issue_discards", false) &&
		!opts_has(opts, "test") ? metadata_model(lv->vg, opts) : NULL;
	ARGS_AUTO words = {};
	MIR_AUTO *mir = model ? vg_model_mir(model, vg_lv_top(lv)) : NULL;
	char *command = mir ? discards_command(mir, model->pvs, true) : NULL;

	if (!command)
		return STOCK_OK;
	args_split(&words, command, "\t");
	opts_emit_only(opts, "autobackup " OPTS_EVERYWHERE, &words);
	free(command);
	return stock_run(&words, NULL, NULL);
}

static bool may_remove_active(const struct vg_lv *lv, const struct opts *opts)
{
	return !precheck_dm_is_refused(lv, opts) &&
	       !precheck_devices_are_refused(lv, opts, DEVICES_OF_LV) &&
	       removal_is_confirmed(lv, opts, "clustered ",
				    lv->has_snapshots ? " and its snapshots" : "");
}

static int remove_one(struct task *task)
{
	/* lvmlockd has forgotten the LV already, because no node holds its lock any more. */
	static const char *const noise[] = { "_free_lv lvmlockd result", "skipping LV lock" };
	const struct opts *opts = task->opts;
	const struct vg_lv *lv = &task->lv;
	bool is_shared = lv->is_former_mirror || vg_lv_mode_here(lv) == VG_LV_CLUSTERED ||
			 clvmd_is_active(lv->vg, lv->lv);
	bool leaves_layer = !opts_has(opts, "test") && stores_are_mirrored(lv, opts, NULL);
	int code;

	if (is_shared && !opts_has(opts, "test") && !may_remove_active(lv, opts))
		return STOCK_FAILED;
	/* A linear LV needs no clvmd: its lock protects the other nodes. */
	if (is_shared && !opts_has(opts, "test") && clvmd_deactivate(lv->vg, lv->lv, CLVMD_ALL) &&
	    !lv->is_former_mirror)
		return STOCK_FAILED;
	/* LVM would detach the snapshots, also new ones, before it finds the LV locked. */
	if (!opts_has_any(opts, "test lockopt nolocking") && !in_use_lock(lv, opts)) {
		fprintf(stderr, "  LV locked by other host: %s/%s\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	code = mirror_defer_discards(lv, opts) ?: stock_remove(lv, opts);
	if (code == STOCK_OK)
		stock_messages_print_except(noise, CM_ARRAY_COUNT(noise));
	else
		stock_messages_print(STOCK_SHOW_ALL);
	if (leaves_layer)
		change_finish(lv->vg);
	return code;
}

static const struct step step_remove = { "remove", STEP_RUNS_HERE, remove_one };

struct route mirror_remove_plan(struct planning *p)
{
	rules_apply(p, DO_REMOVE);
	return ROUTE(&step_remove);
}

/* ---- lost parts ---- */

/* Stock LVM would neither reload a live mirror nor notice that it keeps a stale leg. */
static int repair_need_find(const struct vg_lv *lv, const struct opts *opts, bool *is_needed)
{
	struct mirror_states states;
	bool is_live = change_is_live(lv), is_below_thin = lv->is_pool_mirror || lv->is_template;
	int code = states_read(lv, opts, &states);

	/* LVM would remove the thin volumes before it comes to repair their mirror. */
	if (is_below_thin && states.mir &&
	    __builtin_popcount(mir_real_legs(states.mir) & ~leg_subs_missing(states.mir)) < 2) {
		fprintf(stderr, "  %s/%s lies below thin volumes, and must keep two legs. Replace "
			"the missing PVs: cmirrorctl replace %s\n", lv->vg, lv->lv, lv->vg);
		code = STOCK_FAILED;
	}
	if (is_live || is_below_thin)
		*is_needed = states.mir && leg_subs_missing(states.mir);
	else
		*is_needed = !lv->is_active_here && !states_allow_stock_repair(&states);
	if (!is_live && states.mir && leg_subs_missing(states.mir) &&
	    lv_refuses(lv, opts, DO_UNMIRROR_PLAIN))
		code = STOCK_FAILED;
	/* A repair keeps such a leg, and stock LVM would then remove it. */
	if (*is_needed &&
	    leg_subs_missing(states.mir) != leg_subs_unusable(states.mir, &states.view)) {
		fprintf(stderr, "  A leg of %s/%s is working again, but its PV is still marked as "
			"missing: wait until all mirrors are in sync.\n", lv->vg, lv->lv);
		code = STOCK_FAILED;
	}
	mir_free(states.mir);
	return code;
}

int mirror_drop_lost(const struct vg_lv *lv, const struct opts *opts, bool is_trial)
{
	bool is_needed = false;
	int code = STOCK_OK;

	if (lv->is_mirror && vg_lv_is_ours(lv))
		code = repair_need_find(lv, opts, &is_needed);
	if (code != STOCK_OK || !is_needed || is_trial)
		return code;
	/* With --force it replaces nothing. */
	return act_self(lv->vg, lv->lv, opts, "lvconvert", "--repair", "--force");
}
