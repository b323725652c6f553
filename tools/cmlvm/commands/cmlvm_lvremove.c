/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_commands.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/discards.h"
#include "lib/metadata/move.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_run.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/cmlvm_store.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_ask.h"

static int stock_remove(const struct vg_lv *lv, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code;

	args_add(&words, "lvremove");
	if (in_use_holds_locks() && !opts_has(opts, "lockopt"))
		args_add(&words, "--lockopt=skiplv");
	opts_emit_without(opts, "select verbose debug", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	code = stock_run(&words, NULL, NULL);
	args_free(&words);
	return code;
}

/* LVM discards only on the PVs that it has. */
static int discards_defer(const struct vg_lv *lv, const struct opts *opts)
{
	const struct vg_model *model = settings_bool("devices/issue_discards", false) &&
		!opts_has(opts, "test") ? metadata_model(lv->vg, opts) : NULL;
	struct args words = ARGS_EMPTY;
	struct mir *mir = vg_model_mir(model, vg_lv_top(lv));
	char *command = mir ? discards_command(mir, model->pvs, true) : NULL;
	int code;

	mir_free(mir);
	if (!command)
		return STOCK_OK;
	args_split(&words, command, "\t");
	opts_emit_only(opts, "autobackup " OPTS_EVERYWHERE, &words);
	code = stock_run(&words, NULL, NULL);
	args_free(&words);
	free(command);
	return code;
}

static bool may_remove_active(const struct vg_lv *lv, const struct opts *opts)
{
	if (precheck_dm_is_refused(lv, opts) ||
	    precheck_devices_are_refused(lv, opts, DEVICES_OF_LV))
		return false;
	if (opts_has_any(opts, "yes force") ||
	    ask_yes("Do you really want to remove active clustered logical volume %s/%s%s", lv->vg,
		    lv->lv, lv->has_snapshots ? " and its snapshots" : ""))
		return true;
	fprintf(stderr, "  Logical volume %s/%s not removed.\n", lv->vg, lv->lv);
	return false;
}

static int remove_one(const struct vg_lv *lv, const struct opts *opts)
{
	/* lvmlockd has forgotten the LV already, because no node holds its lock any more. */
	static const char *const noise[] = { "_free_lv lvmlockd result", "skipping LV lock" };
	bool is_shared = lv->is_former_mirror || vg_lv_mode_here(lv) == VG_LV_CLUSTERED ||
			 clvmd_is_active(lv->vg, lv->lv);
	bool leaves_layer = !opts_has(opts, "test") && stores_are_mirrored(lv, opts, NULL);
	int code;

	if (lv_refuses(lv, opts, DO_REMOVE))
		return STOCK_FAILED;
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
	code = discards_defer(lv, opts) ?: stock_remove(lv, opts);
	if (code == STOCK_OK)
		stock_messages_print_except(noise, CM_ARRAY_COUNT(noise));
	else
		stock_messages_print(STOCK_SHOW_ALL);
	if (leaves_layer)
		change_finish(lv->vg);
	return code;
}

static int remove_all(const struct vg_lvs *lvs, const struct opts *opts)
{
	int one, code = STOCK_OK;

	for (size_t i = 0; i < lvs->count; i++) {
		if (!vg_lv_is_ours(&lvs->lv[i]))
			continue;
		one = snapshot_remove(&lvs->lv[i], lvs, opts);
		if (one == SNAPSHOT_PASS)
			one = remove_one(&lvs->lv[i], opts);
		in_use_release_locks();
		if (one > code)
			code = one;
	}
	one = act_stock_rest("lvremove", opts, "select", lvs);
	return one > code ? one : code;
}

static bool is_stock(const struct opts *opts)
{
	return !opts->positional_count && !opts_has(opts, "select");
}

/* A mirror may get the extents of plain LVM's LVs. */
static bool plain_discards_fail(const struct vg_lvs *lvs, const struct opts *opts)
{
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++)
		if (lv->lock == VG_LOCK_DLM && !vg_lv_is_ours(lv) && vg_is_degraded(lv->vg, opts) &&
		    (settings_load(opts) || discards_defer(lv, opts))) {
			stock_messages_print(STOCK_SHOW_ERRORS);
			return true;
		}
	return false;
}

int cmd_lvremove(struct opts *opts)
{
	static const struct run_command command = {
		.is_stock = is_stock, .is_refused = plain_discards_fail, .run = remove_all,
	};

	/* It has no lock, and nodes may be writing to it. */
	for (size_t i = 0; i < opts->positional_count; i++) {
		if (!strstr(opts->positional[i], MOVE_SUFFIX))
			continue;
		fprintf(stderr, "  Cannot remove %s: use pvmove --abort.\n", opts->positional[i]);
		return STOCK_FAILED;
	}
	return run_command(&command, opts);
}
