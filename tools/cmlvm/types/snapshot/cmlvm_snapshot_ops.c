/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_ops.c - the operations (lv_ops.h) of a classic snapshot.
 *
 * What concerns its legs is done to its store, which is a mirror (cmlvm_store.h).
 */
#include <stdio.h>
#include <unistd.h>

#include "lib/mirror/merge_state.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_act.h"
#include "tools/cmlvm/types/mirror/cmlvm_convert_route.h"
#include "tools/cmlvm/types/mirror/cmlvm_convert_steps.h"
#include "tools/cmlvm/types/mirror/cmlvm_log_copies.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"
#include "tools/cmlvm/types/mirror/cmlvm_syncaction.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"

/* ---- states ---- */

static int probe_half_merged(const struct lv_check *check)
{
	const struct vg_lv *lv = check->lv;
	const struct vg_model *model = metadata_model(lv->vg, check->opts);
	MIR_AUTO *origin = vg_model_mir(model, lv->origin);
	bool holds = origin && origin->merging == mir_snapshot_find(origin, lv->lv) &&
		     merge_may_be_half_done(model, origin);

	return model ? holds : -1;
}

static int probe(struct lv_check *check, enum lv_state state)
{
	const struct vg_lv *lv = check->lv;

	switch (state) {
	case LV_SNAPSHOT:	return true;
	case LV_SERVED:		return snapshot_status_get(lv, &check->snapshot);
	case LV_INVALID:	return check->snapshot.cause != SNAP_CAUSE_NONE;
	case LV_MERGE_SOURCE:	return check->snapshot.is_merging;
	case LV_HALF_MERGED:	return probe_half_merged(check);
	case LV_STAYS_MAXIMAL:	return snapshot_stays_maximal(lv, check->opts);
	case LV_MERGE_WAITS:	return snapshot_merge_waits(lv, check->opts, &(struct origin){});
	case LV_MERGE_AFFECTS_MORE: return snapshot_merge_affects_more(lv, check->opts);
	default:		return origin_probe(check, state);
	}
}

/* ---- steps and plans ---- */

static int open_store(struct task *task)
{
	return store_find(&task->lv, task->opts, &task->lv) ? STOCK_OK : STEP_DECLINED;
}

/* Without the module, the map above a running store cannot adapt to a mirror. */
static bool store_can_be_mirrored(const struct vg_lv *lv, const struct opts *opts,
				  struct cm_errmsg *why)
{
	cm_err_set(why, "this node needs the kernel module for that: install cmirror-dkms");
	return !access(MODULE_DIR, F_OK) && stores_can_be_mirrored(lv, 1, 2, opts, why);
}

/* A mirrored store always has a mirrored log. */
static int log_choose(struct task *task)
{
	struct cm_errmsg why = { "its store has a mirrored log, and cannot be split" };
	const struct vg_lv *store = &task->lv;
	struct opts *opts = task->opts;
	bool becomes_mirror = store->is_linear && convert_asks_for_redundancy(opts);

	if (log_copies_asked(opts) == LOG_COPIES_NONE || opts_has(opts, "splitmirrors") ||
	    (becomes_mirror && !store_can_be_mirrored(store, opts, &why))) {
		(void)fprintf(stderr, "  Cannot convert snapshot %s/%s: %s.\n", store->vg,
			      store->lv, why.text);
		return STOCK_FAILED;
	}
	if (becomes_mirror) {
		opts_set(opts, "type", "mirror");
		opts_set(opts, "mirrorlog", "mirrored");
	}
	return STOCK_OK;
}

static const struct step step_open_store = { "open-store", STEP_PREPARES, open_store };
static const struct step step_choose_log = { "choose-log", STEP_PREPARES, log_choose };

static bool has_store(struct planning *p)
{
	return step_is_untried(p, &step_open_store) && lv_is(p, LV_OURS);
}

static struct route change_plan(struct planning *p)
{
	if (opts_has_any(p->opts, "resync " SYNCACTION_OPTS) && !opts_has(p->opts, "activate") &&
	    has_store(p) && lv_is(p, LV_STORE_MIRRORED))
		return ROUTE(&step_open_store);
	return mirror_change_plan(p);
}

/* Unless the command names it, it is refreshed with its origin. */
static struct route snapshot_refresh_plan(struct planning *p)
{
	if (!act_is_named(p->opts, p->lv) && !lv_is(p, LV_PLAIN_HERE))
		return ROUTE(&step_nothing);
	return mirror_refresh_plan(p);
}

static struct route convert_plan(struct planning *p)
{
	bool keeps_data = convert_keeps_data(p->opts);

	/* Plain LVM cannot mirror a snapshot that it runs. */
	if (keeps_data && convert_asks_for_legs(p->opts) && origin_may_be_taken(p) &&
	    lv_is(p, LV_MODULE_HERE))
		return ROUTE(&step_take_origin);
	if (keeps_data && has_store(p) &&
	    (opts_has_any(p->opts, "mirrors repair type") || lv_is(p, LV_STORE_MIRRORED)))
		return ROUTE(&step_open_store, &step_choose_log,
			     lv_is(p, LV_LIVE) ? &step_convert : &step_convert_inactive);
	rules_apply(p, DO_CONVERT_SNAPSHOT);
	return ROUTE(&step_convert_plain);
}

/* ---- the other operations ---- */

static int monitor(const struct vg_lv *lv, const struct opts *opts)
{
	if (opts_is(opts, "monitor", "n") && act_is_named(opts, lv) &&
	    vg_lv_mode_here(lv) == VG_LV_CLUSTERED)
		(void)fprintf(stderr, "  WARNING: --monitor n: lvm.conf alone decides whether "
			      "%s/%s is extended or unmounted automatically.\n", lv->vg, lv->lv);
	return act_monitor(lv, opts);
}

/* The origin removes what is lost of its snapshots. */
static int drop_lost(const struct vg_lv *lv, const struct opts *opts, bool is_trial)
{
	struct vg_lv store;

	if (!is_trial || !store_find_mirrored(lv, opts, &store))
		return STOCK_OK;
	return mirror_drop_lost(&store, opts, true);
}

/* clvmd changes a snapshot through its origin. */
static void address(const struct vg_lv *lv, struct lv_change *change)
{
	static char action[VG_NAME_MAX + 16];

	change->lv = lv->origin;
	if (change->kind || !change_runs(change, "lvrename lvchange"))
		return;
	(void)snprintf(action, sizeof(action), "update %s", lv->lv);
	change->kind = "snapshot";
	change->action = action;
}

const struct lv_ops snapshot_ops = {
	.change = change_plan,
	.refresh = snapshot_refresh_plan,
	.convert = convert_plan,
	.resize = snapshot_resize_plan,
	.rename = mirror_rename_plan,
	.remove = snapshot_remove_plan,
	.merge = snapshot_merge_plan,
	.probe = probe,
	.activate = snapshot_activate,
	.monitor = monitor,
	.drop_lost = drop_lost,
	.address = address,
};
