/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_commands.h"

#include <stdbool.h>
#include <stdio.h>

#include "lib/daemon/scrub_cluster.h"
#include "lib/metadata/mir.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/commands/cmlvm_syncaction.h"
#include "tools/cmlvm/commands/cmlvm_writemostly.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_run.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/cmlvm_source.h"
#include "tools/cmlvm/ops/cmlvm_store.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_ask.h"

/* Stock lvm would load a new table for these, with the kernel's own log, beside the other nodes'
 * ours. What is in LIVE clvmd changes for all of them. */
#define RELOADING LIVE " " OF_DEVICE
#define LIVE "permission readahead"
#define OF_DEVICE "persistent major minor"
#define REBUILD "rebuild raidrebuild"
#define OF_RAID REBUILD " " SYNCACTION_OPTS
/* Here ours is needed; other options touch metadata only, and stock lvm does that. */
#define CONCERNING \
	"activate refresh resync monitor poll " OF_RAID " " RELOADING " " WRITEMOSTLY_OPTS

/* The flag becomes the user's: clvmd clears it with the stale marks while the LV has this tag. */
static const char *skip_tag_removal(const struct opts *opts)
{
	const char *skip = opts_value(opts, "setactivationskip");

	return skip && *skip == 'y' ? "--deltag=" STALE_TAG_SKIP : NULL;
}

static int metadata_change(const struct vg_lv *lv, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code;

	args_add(&words, "lvchange");
	opts_emit_only(opts, OPTS_LV_PROPERTIES " autobackup yes force test " OPTS_EVERYWHERE,
		       &words);
	if (skip_tag_removal(opts))
		args_add(&words, skip_tag_removal(opts));
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	code = stock_run(&words, NULL, NULL);
	args_free(&words);
	stock_messages_print(STOCK_SHOW_ALL);
	if (code == STOCK_OK && opts_has(opts, "minor"))
		fprintf(stderr, "  WARNING: --minor: %s/%s gets that device number only when it is "
			"activated exclusively (-aey).\n", lv->vg, lv->lv);
	return code;
}

static int tag_half_made(const struct vg_lv *lv, bool is_on, const struct opts *opts)
{
	return act_stock("lvchange",
			 is_on ? "--addtag=" MIR_TAG_NEW : "--deltag=" MIR_TAG_NEW, lv,
			 opts);
}

/* A change like others, and so whoever dies in it, the mirror runs on. */
static int resync_live(const struct vg_lv *lv, bool asks, const struct opts *opts)
{
	const struct lv_change change = { .is_empty = true, .has_new_legs = true };

	if (!asks || opts_has(opts, "yes") ||
	    ask_yes("Do you really want to resynchronize all of %s/%s from its first leg", lv->vg,
		    lv->lv))
		return edit_commit(lv, opts, change) ? STOCK_FAILED : STOCK_OK;
	fprintf(stderr, "  Logical volume %s/%s not resynced.\n", lv->vg, lv->lv);
	return STOCK_FAILED;
}

static int resync_note(const struct vg_lv *lv, const struct opts *opts)
{
	if (!opts_has(opts, "test"))
		scrub_note_repair(lv->vg, lv->dm_uuid);
	return STOCK_OK;
}

/* The resync has begun, so another node that cannot join is no reason to report a failure. */
static int resynced_activate(const struct vg_lv *lv, const struct opts *opts)
{
	if (!act_shared(lv, CLVMD_ALL, opts))
		return STOCK_OK;
	fprintf(stderr, "  WARNING: %s/%s is being resynchronized, but is not active on all "
		"nodes.\n", lv->vg, lv->lv);
	return act_shared(lv, CLVMD_LOCAL, opts) ? STOCK_FAILED : STOCK_OK;
}

/* All regions out of sync: a fresh log while nobody has it open. A core log starts that way by
 * itself. */
static int resync(const struct vg_lv *lv, const struct opts *opts)
{
	enum clvmd_scope shared = lv->policy.is_local ? CLVMD_LOCAL : CLVMD_ALL;
	enum clvmd_scope scope = clvmd_is_exclusive(lv->vg, lv->lv) ? CLVMD_EXCLUSIVE : shared;
	bool was_active, is_done = false;
	int code = STOCK_OK;

	if (precheck_dm_is_refused(lv, opts) ||
	    precheck_devices_are_refused(lv, opts, DEVICES_OF_VG))
		return STOCK_FAILED;
	if (opts_has(opts, "test"))
		return STOCK_OK;
	/* Whoever asks for this wants the data, so clvmd must not remove the LV. */
	if (lv->is_half_made && act_stock("lvchange", "--deltag=" MIR_TAG_CREATING, lv, opts))
		return STOCK_FAILED;
	if (vg_lv_mode_here(lv) == VG_LV_STOCK)
		return act_stock("lvchange", "--resync", lv, opts);
	/* cmirrord remembers a core log for as long as it has a table of that shape. */
	if (change_is_live(lv) && !lv->is_half_made && !lv->is_core_log) {
		/* In every release, a node that lacked the mirror has it active afterwards. */
		bool activates = !lv->is_active_here && !lv->is_store && !lv->policy.is_local;

		code = resync_live(lv, true, opts);
		return code == STOCK_OK && activates ? resynced_activate(lv, opts) : code;
	}
	if (source_prepare_reset(lv, opts) != STOCK_OK)
		return STOCK_FAILED;
	if (!lv->is_half_made && join_try(lv, opts))
		return resync_live(lv, false, opts);
	was_active = clvmd_is_active(lv->vg, lv->lv);
	if (was_active && !opts_has(opts, "yes") &&
	    !ask_yes("Do you really want to deactivate logical volume %s/%s on all nodes to resync "
		     "it",
		     lv->vg, lv->lv)) {
		fprintf(stderr, "  Logical volume %s/%s not resynced.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	interrupts_defer();
	/* First, while nothing has happened yet. With it no node activates the mirror in between;
	 * if this dies here, it stays inactive. */
	if (!lv->is_core_log && tag_half_made(lv, true, opts) != STOCK_OK)
		return STOCK_FAILED;
	if (clvmd_deactivate(lv->vg, vg_lv_top(lv), CLVMD_ALL))
		was_active = false;	/* nothing to bring back: it is as it was */
	else if (!lv->is_core_log &&	/* only now are the states final */
		 (source_prepare_reset(lv, opts) != STOCK_OK || clvmd_initlog(lv)))
		code = STOCK_FAILED;
	else
		is_done = true;
	if (!lv->is_core_log && tag_half_made(lv, false, opts) != STOCK_OK)
		code = STOCK_FAILED;
	else if (was_active && act_shared(lv, scope, opts))
		code = STOCK_FAILED;
	return is_done ? code : STOCK_FAILED;
}

static bool is_refused(const struct vg_lv *lv, const struct opts *opts)
{
	return (opts_has_any(opts, "resync " OF_RAID " " WRITEMOSTLY_OPTS) &&
		lv_refuses(lv, opts, DO_MIRROR_OPTION)) ||
	       (opts_has_any(opts, REBUILD) && lv_refuses(lv, opts, DO_RAID_OPTION)) ||
	       (opts_has_any(opts, OF_DEVICE) && lv_refuses(lv, opts, DO_SET_NUMBER)) ||
	       (opts_has_any(opts, "permission") && lv_refuses(lv, opts, DO_SET_PERMISSION));
}

/* As in LVM, a device gets a new number by being activated again. */
static int number_change(const struct vg_lv *lv, const struct opts *opts)
{
	int code;

	if (!opts_has_any(opts, "yes force") &&
	    !ask_yes("Logical volume %s/%s will be deactivated temporarily. Continue", lv->vg,
		     lv->lv)) {
		fprintf(stderr, "  %s/%s device number not changed.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	interrupts_defer();
	if (clvmd_deactivate(lv->vg, lv->lv, CLVMD_LOCAL))
		return STOCK_FAILED;
	code = metadata_change(lv, opts);
	return act_shared(lv, CLVMD_EXCLUSIVE, opts) ? STOCK_FAILED : code;
}

/* What is done to the LV itself. */
static int properties_change(const struct vg_lv *lv, const struct opts *opts)
{
	const struct change_edit edit = {
		.without = "activate refresh resync monitor poll ignoremonitoring select",
		.word = skip_tag_removal(opts),
	};
	struct vg_lv now = *lv;
	struct opts one = *opts;	/* its other arguments are LVs, no PVs */

	one.positional_count = 0;
	if (opts_has(opts, "minor") && !opts_has(opts, "test") && change_is_live(lv))
		return number_change(lv, opts);
	if (!opts_has_any(opts, LIVE) || !change_is_live(lv))
		return metadata_change(lv, opts);
	if (change_is_refused(lv, opts) || (lv->is_cow_origin && snapshot_merge_await(&now, opts)))
		return STOCK_FAILED;
	return change_run("lvchange", &one, &edit, &now, (struct lv_change){ 0 });
}

static int change_one(const struct vg_lv *lv, const struct opts *opts)
{
	bool has_policy = opts_has_any(opts, WRITEMOSTLY_OPTS);
	enum opt_activation activation;
	struct vg_lv store;
	int code = STOCK_OK;

	if (opts_has_any(opts, "resync " SYNCACTION_OPTS) && !opts_has(opts, "activate") &&
	    store_find_mirrored(lv, opts, &store))
		lv = &store;
	if (is_refused(lv, opts))
		return STOCK_FAILED;
	if (opts_has_any(opts, SYNCACTION_OPTS))
		return syncaction_start(lv, opts);
	if (has_policy)
		code = writemostly_change(lv, opts);
	if (code == STOCK_OK && opts_has_any(opts, OPTS_LV_PROPERTIES))
		code = properties_change(lv, opts);
	if (code == STOCK_OK && opts_has(opts, "resync"))
		code = resync(lv, opts) ?: resync_note(lv, opts);
	code = join_end(opts, code);
	if (code == STOCK_OK && (opts_has(opts, "refresh") || (has_policy && change_is_live(lv))))
		code = act_refresh(lv, opts);
	if (code == STOCK_OK && opts_has(opts, "activate"))
		code = opts_activation(opts_value(opts, "activate"), &activation) ?
			       STOCK_INVALID : snapshot_activation_change(lv, activation, opts);
	return code == STOCK_OK ? act_monitor(lv, opts) : code;
}

static int change_all(const struct vg_lvs *lvs, const struct opts *opts)
{
	int code = STOCK_OK, one;

	for (size_t i = 0; i < lvs->count; i++) {
		if (!vg_lv_is_ours(&lvs->lv[i]))
			continue;
		one = change_one(&lvs->lv[i], opts);
		if (one > code)
			code = one;
	}
	one = act_stock_rest("lvchange", opts, "select", lvs);
	return one > code ? one : code;
}

static bool is_stock(const struct opts *opts)
{
	return !opts_has_any(opts, CONCERNING " setactivationskip") ||
	       (!opts->positional_count && !opts_has(opts, "select"));
}

static bool any_is_refused(const struct vg_lvs *lvs, const struct opts *opts)
{
	const char *activate = opts_value(opts, "activate");

	for (size_t i = 0; opts_has(opts, "resync") && i < lvs->count; i++)
		if (lv_refuses(&lvs->lv[i], opts, DO_RESYNC))
			return true;
	for (size_t i = 0; activate && *activate == 's' && i < lvs->count; i++)
		if (lv_refuses(&lvs->lv[i], opts, DO_ACTIVATE_SHARED))
			return true;
	return false;
}

/* Stock lvm monitors and polls what is active by itself; clustered mirrors are clvmd's. */
static bool is_monitoring_of_stock(const struct vg_lvs *lvs, const struct opts *opts)
{
	if (!opts_has_any(opts, "monitor poll") ||
	    opts_has_any(opts, "activate refresh resync " OF_RAID " " RELOADING))
		return false;
	for (size_t i = 0; i < lvs->count; i++)
		if (vg_lv_is_ours(&lvs->lv[i]) && vg_lv_mode_here(&lvs->lv[i]) != VG_LV_STOCK)
			return false;
	return true;
}

static bool is_left_to_stock(const struct vg_lvs *lvs, const struct opts *opts)
{
	return (!opts_has_any(opts, CONCERNING) && !skip_tag_removal(opts)) ||
	       is_monitoring_of_stock(lvs, opts);
}

int cmd_lvchange(struct opts *opts)
{
	static const struct run_command command = {
		.is_stock = is_stock, .is_refused = any_is_refused,
		.leaves = is_left_to_stock, .run = change_all,
	};

	return run_command(&command, opts);
}

/* Plain LVM cannot refresh what clvmd runs. */
static int nodes_make(const struct vg_lvs *lvs, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code = change_all(lvs, opts);

	args_add(&words, "vgmknodes");
	opts_emit_without(opts, "refresh", &words);
	opts_emit_positional(opts, 0, &words);
	code = stock_spawn(&words) ?: code;
	args_free(&words);
	return code;
}

static bool lacks_refresh(const struct opts *opts)
{
	return !opts_has(opts, "refresh");
}

int cmd_vgmknodes(struct opts *opts)
{
	static const struct run_command command = { .is_stock = lacks_refresh, .run = nodes_make };

	return run_command(&command, opts);
}
