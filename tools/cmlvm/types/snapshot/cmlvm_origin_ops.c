/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_origin_ops.c - the operations (lv_ops.h) of a mirror or linear LV with classic snapshots.
 *
 * They are those of a mirror, after what the snapshots need.
 */
#include <unistd.h>

#include "lib/activate/local_store.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_act.h"
#include "tools/cmlvm/types/mirror/cmlvm_exclusive.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_properties.h"
#include "tools/cmlvm/types/mirror/cmlvm_resize.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"

/* ---- states ---- */

static int probe_snapshots(struct lv_check *check, enum lv_state state)
{
	struct origin origin;

	if (origin_describe(check->lv, check->opts, &origin) != STOCK_OK)
		return -1;
	if (state == LV_MAY_STAY_EXCLUSIVE)
		return origin.may_stay_exclusive;
	if (state == LV_HAS_MAX_SNAPSHOTS) {
		cm_err_set(&check->detail, "%u", origin.snapshot_count);
		return origin.snapshot_count >= CSNAP_STORES_PER_ORIGIN;
	}
	cm_err_set(&check->detail, "%s", origin.invalid);
	return state == LV_MERGING ? origin.is_merging : *origin.invalid != '\0';
}

int origin_probe(struct lv_check *check, enum lv_state state)
{
	switch (state) {
	case LV_ORIGIN:		return check->lv->is_cow_origin;
	case LV_MERGE_RUNS:	return local_merge_runs(check->lv->dm_uuid);
	case LV_HAS_INVALID_SNAPSHOT:
	case LV_HAS_MAX_SNAPSHOTS:
	case LV_MAY_STAY_EXCLUSIVE:
	case LV_MERGING:	return probe_snapshots(check, state);
	default:		return mirror_probe(check, state);
	}
}

/* ---- steps and plans ---- */

static int take_origin(struct task *task)
{
	struct origin origin;

	if (origin_read(&task->lv, task->opts, &origin) != STOCK_OK || !origin.lv.is_cow_origin ||
	    exclusive_take_over(&origin.lv))
		return STEP_DECLINED;
	task->lv.was_plain = false;
	return STOCK_OK;
}

static int await_merge(struct task *task)
{
	return snapshot_merge_await(&task->lv, task->opts);
}

static int start_merge(struct task *task)
{
	return snapshot_merge_start_delayed(&task->lv, task->opts);
}

const struct step step_take_origin = { "take-over", STEP_PREPARES, take_origin };
static const struct step step_await_merge = { "await-merge", STEP_PREPARES, await_merge };
static const struct step step_start_merge = { "start-merge", STEP_RUNS_HERE, start_merge };

bool origin_may_be_taken(struct planning *p)
{
	return p->lv->was_plain && step_is_untried(p, &step_take_origin) && clvmd_is_owner(p) &&
	       lv_is(p, LV_MAY_JOIN);
}

/* The kernel cannot reload a merge. The LV may be no origin any more when that has ended. */
static bool must_await_merge(struct planning *p)
{
	return p->lv->is_active_here && p->lv->lock == VG_LOCK_DLM && !opts_has(p->opts, "test") &&
	       step_is_untried(p, &step_await_merge) && lv_is(p, LV_MERGE_RUNS);
}

static struct route change_plan(struct planning *p)
{
	if (opts_has_any(p->opts, OPTS_LIVE) && must_await_merge(p))
		return ROUTE(&step_await_merge);
	return mirror_change_plan(p);
}

static struct route origin_refresh_plan(struct planning *p)
{
	struct route route = mirror_refresh_plan(p);

	return route.step[0] == &step_refresh ? ROUTE(&step_refresh, &step_start_merge) : route;
}

/* Plain LVM does not extend an active origin. */
static struct route resize_plan(struct planning *p)
{
	if (must_await_merge(p))
		return ROUTE(&step_await_merge);
	if (!command_is(p, "lvreduce") && !resize_may_shrink(p->opts->argv[0], p->opts) &&
	    origin_may_be_taken(p))
		return ROUTE(&step_take_origin);
	return mirror_resize_plan(p);
}

static struct route rename_plan(struct planning *p)
{
	return must_await_merge(p) ? ROUTE(&step_await_merge) : mirror_rename_plan(p);
}

/* LVM removes the snapshots before it asks for the lock of their origin. */
static struct route remove_plan(struct planning *p)
{
	if (!lv_is(p, LV_LIVE))
		rules_apply(p, DO_CHANGE_INACTIVE);
	return mirror_remove_plan(p);
}

/* ---- the other operations ---- */

static bool has_complete_leg(const struct mir *mir)
{
	for (uint32_t i = 0; i < mir->leg_count; i++)
		if (mir_sub_is_complete(&mir->leg[i]))
			return true;
	return mir->is_plain && mir_sub_is_complete(&mir->self);
}

static bool is_lost(const struct mir_snapshot *snapshot)
{
	return snapshot->mirror ? !has_complete_leg(snapshot->mirror) :
				  !mir_sub_is_complete(&snapshot->store);
}

/* To LVM, a lost snapshot makes its origin partial, and it would remove that too. */
static int lost_snapshots_remove(const struct vg_lv *lv, const struct opts *opts)
{
	struct mirror_states states = { 0 };
	int code = states_read_any(lv, opts, &states);
	const struct mir *mir = states.mir;

	for (uint32_t i = 0; mir && code == STOCK_OK && i < mir->snapshot_count; i++)
		if (!opts_has(opts, "mirrorsonly") && has_complete_leg(mir) &&
		    is_lost(&mir->snapshot[i]))
			code = act_self(lv->vg, mir->snapshot[i].store.lv_name, opts, "lvremove",
					"--force");
	for (uint32_t i = 0; mir && code == STOCK_OK && i < mir->snapshot_count; i++) {
		const struct mir *store = mir->snapshot[i].mirror;

		if (store && has_complete_leg(store) && leg_subs_missing(store))
			code = act_self(lv->vg, store->lv_name, opts, "lvconvert", "--repair",
					"--force");
	}
	mir_free(states.mir);
	return code;
}

static int drop_lost(const struct vg_lv *lv, const struct opts *opts, bool is_trial)
{
	int code = is_trial ? STOCK_OK : lost_snapshots_remove(lv, opts);

	return code ?: mirror_drop_lost(lv, opts, is_trial);
}

/* Without the module, only an exclusive origin can have snapshots. */
static enum join_mode join_mode(const struct vg_lv *)
{
	return access(MODULE_DIR, F_OK) ? JOIN_EXCLUSIVE : JOIN_TEMPORARY;
}

/* The devices above an origin follow its size, its name and its properties. */
static void address(const struct vg_lv *, struct lv_change *change)
{
	if (change->kind || !change->words || change_runs(change, "lvconvert"))
		return;
	change->kind = "snapshot";
	change->action = change_runs(change, "lvrename lvchange") ? "reload" : "grow";
}

/* Plain LVM needs linear stores, and a store cannot become so while a merge is pending. */
static int finish_pending(struct vg_lv *lv, const struct opts *opts)
{
	struct origin origin;
	int code;

	if (!clvmd_is_running() || !stores_are_mirrored(lv, opts, NULL) ||
	    origin_read(lv, opts, &origin) != STOCK_OK || !origin.is_merging)
		return STEP_DECLINED;
	code = snapshot_merge_finish(&origin, opts);
	*lv = origin.lv;
	return code;
}

const struct lv_ops origin_ops = {
	.change = change_plan,
	.refresh = origin_refresh_plan,
	.convert = mirror_convert_plan,
	.resize = resize_plan,
	.rename = rename_plan,
	.remove = remove_plan,
	.probe = origin_probe,
	.activate = origin_activate,
	.monitor = act_monitor,
	.drop_lost = drop_lost,
	.join_mode = join_mode,
	.address = address,
	.finish_pending = finish_pending,
};
