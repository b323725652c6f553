/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_snapshot_change.c - lvextend and lvremove of a snapshot. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/format/snap_size.h"
#include "lib/lvm/autoextend.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/types/mirror/cmlvm_hand_over.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"
#include "tools/cmlvm/types/mirror/cmlvm_resize.h"
#include "tools/cmlvm/types/mirror/cmlvm_spread.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_trim.h"
#include "tools/cmlvm/types/snapshot/cmlvm_store_room.h"

static int action_run(const char *command, const struct vg_lv *lv, const struct opts *opts,
		      const struct change_edit *edit)
{
	char action[VG_NAME_MAX + 16];

	(void)snprintf(action, sizeof(action), "%s %s",
		       !strcmp(command, "lvremove") ? "remove" : "extend", lv->lv);
	return change_run(command, opts, edit, lv,
			  (struct lv_change){ .kind = "snapshot", .action = action });
}

/* The size is absolute, so that two nodes which decide at once extend the store only once. */
static bool size_set_by_policy(const struct report_snapshot *status, struct opts *opts)
{
	const struct autoextend_policy policy = {
		settings_int(AUTOEXTEND_THRESHOLD, 100), settings_int(AUTOEXTEND_PERCENT, 20),
	};
	const struct store_usage usage = {
		.chunk_sect = (uint32_t)(status->chunk_bytes / 512),
		.origin_sect = status->size_bytes / 512, .store_sect = status->store_bytes / 512,
		.used_sect = status->used_bytes / 512,
	};
	uint64_t size_sect = autoextend_size_sect(&policy, &usage);
	char size[48];

	(void)snprintf(size, sizeof(size), "%" PRIu64 "s", size_sect);
	opts_set(opts, "usepolicies", NULL);
	opts_set(opts, "size", size);
	return size_sect;
}

/*
 * "-l +100%ORIGIN" asks for a store that cannot fill, as Incus does before every restore. If the
 * store has that size already, LVM 2.03.16 succeeds, but 2.03.31 fails without a reason.
 */
bool snapshot_stays_maximal(const struct vg_lv *lv, const struct opts *opts)
{
	const char *extents = opts_value(opts, "extents");
	const struct mir_snapshot *snapshot = NULL;
	MIR_AUTO *mir = NULL;

	if (!extents || strcasecmp(extents, "+100%ORIGIN") != 0 || opts_has(opts, "size"))
		return false;
	mir = vg_model_mir(metadata_model(lv->vg, opts), lv->origin);
	if (mir)
		snapshot = mir_snapshot_find(mir, lv->lv);
	return snapshot && snapshot->store.len_sect >=
			   snap_full_store_sect(snapshot->chunk_sect, mir->len_sect);
}

static int maximal_report(const struct vg_lv *lv)
{
	(void)printf("  Snapshot %s/%s already has its maximum size.\n", lv->vg, lv->lv);
	return STOCK_OK;
}

static int move_abort(const struct vg_lv *lv)
{
	(void)fprintf(stderr, "  WARNING: The move of %s/%s is aborted to make room.\n", lv->vg,
		      lv->lv);
	return act_self(lv->vg, lv->lv, &(struct opts){ .given = NULL }, "pvmove", "--abort",
			"--name");
}

/* Runs @change with the PVs that keep an unmirrored store on its array. */
static int linear_extend(const struct vg_lv *lv, const struct opts *opts,
			 int (*change)(const struct vg_lv *lv, const struct opts *opts))
{
	ARGS_AUTO words = store_room_arguments(lv, opts);
	struct opts placed = *opts;

	placed.positional = (const char **)words.word;
	placed.positional_count = words.count;
	return change(lv, &placed);
}

static int live_extend(const struct vg_lv *lv, const struct opts *opts)
{
	return action_run("lvextend", lv, opts, NULL);
}

static int extend(const struct vg_lv *lv, struct opts *opts);

/* The extension of a mirrored store. */
struct store_extension {
	const struct vg_lv *lv, *store;
	struct opts apart;	/* the options that keep its legs apart */
	int confined;		/* the result of spread_confine() */
};

/*
 * Does it lack room, and fit without its move and with the one leg that @unmirror keeps? The first
 * trial is repeated, so that a passing error cannot cost the mirror.
 */
static bool fits_only_unmirrored(const struct store_extension *e, const struct opts *opts,
				 struct lv_change *unmirror)
{
	if (opts_has(opts, "test"))
		return false;
	if (e->confined)
		return e->confined == -ENOSPC && store_room_find_leg(e->store, opts, unmirror);
	return !store_room_fits(e->lv, &e->apart) &&
	       store_room_find_leg(e->store, opts, unmirror) && !store_room_fits(e->lv, &e->apart);
}

/* Only --force gives up the mirror for room, as clvmd does for a store that would overflow. */
static int mirrored_extend(const struct vg_lv *lv, const struct vg_lv *store, struct opts *opts)
{
	struct store_extension e = { .lv = lv, .store = store };
	bool is_forced = opts_has(opts, "force");
	struct lv_change unmirror;
	struct vg_lv stopped = *lv;
	int code;

	opts_without(opts, "", &e.apart);
	e.apart.plain = e.apart.placed = (struct args){};
	e.confined = spread_confine(store, &e.apart);
	if (!is_forced || !fits_only_unmirrored(&e, opts, &unmirror)) {
		code = e.confined ? spread_refuse(store, opts, e.confined) :
				    resize_store(store, &e.apart);
		if (code == STOCK_FAILED && !is_forced && !interrupts_seen() &&
		    fits_only_unmirrored(&e, opts, &unmirror))
			(void)fprintf(stderr, "  With --force, %s/%s gives up %s for room.\n",
				      lv->vg, lv->lv,
				      lv->is_moving ? "its move, or its mirror" : "its mirror");
	} else if (lv->is_moving) {	/* which frees its destination, too */
		stopped.is_moving = stopped.is_moving_plain = false;
		code = move_abort(lv) ?: extend(&stopped, opts);
	} else {
		code = store_drop_legs(store, opts, unmirror) ?:
		       linear_extend(lv, opts, live_extend);
		if (code == STOCK_OK)
			policy_explain_snapshots(lv, opts);
	}
	free(e.apart.given);
	args_free(&e.apart.plain);
	args_free(&e.apart.placed);
	return code;
}

static int extend(const struct vg_lv *lv, struct opts *opts)
{
	struct lv_check check = { .lv = lv, .opts = opts };
	struct vg_lv store;

	if (change_is_refused(lv, opts))
		return STOCK_FAILED;
	if (opts_has_any(opts, "resizefs fs fsmode")) {
		(void)fprintf(stderr, "  Cannot extend snapshot %s/%s: only its store grows, so "
			      "leave out --resizefs and --fs.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	if (join_begin(lv, opts) || lv_check_refuses(&check, DO_EXTEND_SNAPSHOT_LIVE))
		return STOCK_FAILED;
	if (snapshot_stays_maximal(lv, opts))
		return maximal_report(lv);
	if (opts_has(opts, "usepolicies") && !size_set_by_policy(&check.snapshot, opts))
		return STOCK_OK;
	return store_find_mirrored(lv, opts, &store) ? mirrored_extend(lv, &store, opts) :
						       linear_extend(lv, opts, live_extend);
}

/* ---- the steps and the plan of a resize ---- */

static int options_check(struct task *task)
{
	return precheck_command(task->opts->argv[0], task->opts);
}

static int take_merging(struct task *task)
{
	if (!snapshot_merge_take_over(&task->lv, task->opts))
		return STEP_DECLINED;
	task->lv.was_plain = false;
	return STOCK_OK;
}

static int stay_maximal(struct task *task)
{
	return maximal_report(&task->lv);
}

static int extend_live(struct task *task)
{
	return options_check(task) ?: extend(&task->lv, task->opts);
}

/* LVM would accept the locking options here, so they are ignored instead of refused. */
static int extend_joined(struct task *task)
{
	int code = options_check(task);

	opts_set(task->opts, "nolocking", NULL);
	opts_set(task->opts, "lockopt", NULL);
	return code ?: extend(&task->lv, task->opts);
}

static int resize_linear(struct task *task)
{
	return options_check(task) ?: linear_extend(&task->lv, task->opts, inactive_change);
}

static int reduce_handed_over(struct task *task)
{
	struct vg_lv origin;

	return change_find_top(&task->lv, task->opts, &origin) ?:
	       hand_over_around(&origin, task->opts, &(struct args){ .word = task->opts->argv });
}

static int reduce_stopped(struct task *task)
{
	const struct opts *opts = task->opts;
	struct vg_lv *lv = &task->lv, origin;
	int code;

	if (change_find_top(lv, opts, &origin) != STOCK_OK)
		return STOCK_FAILED;
	interrupts_defer();
	if (join_leave(&origin, opts) != STOCK_OK)
		return STOCK_FAILED;
	lv->is_active_here = false;
	code = lv_refuses(lv, opts, DO_DROP_STORE) ? STOCK_FAILED : inactive_change(lv, opts);
	return act_self(lv->vg, lv->origin, opts, "lvchange", "-Kaey") ?: code;
}

static const struct step step_take_merging = { "take-over", STEP_PREPARES, take_merging };
static const struct step step_stay_maximal = { "nothing", STEP_RUNS_HERE, stay_maximal };
static const struct step step_extend = { "extend", STEP_RUNS_HERE, extend_live };
static const struct step step_extend_joined = { "extend-inactive", STEP_RUNS_HERE, extend_joined };
static const struct step step_resize_linear = { "change-inactive", STEP_RUNS_HERE, resize_linear };
static const struct step step_hand_over = { "hand-over", STEP_RUNS_HERE, reduce_handed_over };
static const struct step step_reduce = { "reduce-stopped", STEP_RUNS_HERE, reduce_stopped };

static bool grows(struct planning *p)
{
	return !resize_is_reduction(p->opts) &&
	       (!resize_may_shrink(p->opts->argv[0], p->opts) || !lv_is(p, LV_SHRINKS));
}

static struct route inactive_resize_plan(struct planning *p)
{
	if (!command_is(p, "lvreduce") && lv_is(p, LV_STAYS_MAXIMAL))
		return ROUTE(&step_stay_maximal);
	if (resize_may_shrink(p->opts->argv[0], p->opts))
		rules_apply(p, DO_DROP_STORE);
	/* Only an activation checks the log and the failure domains of a mirror that grows. */
	if (!opts_has(p->opts, "test") && lv_is(p, LV_STORE_MIRRORED))
		return ROUTE(grows(p) ? &step_extend_joined : &step_change_inactive);
	if (may_change_inactive(p))
		return ROUTE(&step_resize_linear);
	rules_apply(p, DO_CHANGE_INACTIVE);
	return mirror_resize_plan(p);
}

struct route snapshot_resize_plan(struct planning *p)
{
	bool is_reduction = resize_is_reduction(p->opts);

	if (!is_reduction && step_is_untried(p, &step_take_merging) && lv_is(p, LV_MERGE_WAITS))
		return ROUTE(&step_take_merging);
	if (!lv_is(p, LV_OURS))
		return mirror_resize_plan(p);
	if (!lv_is(p, LV_LIVE))
		return inactive_resize_plan(p);
	if (!is_reduction)
		return ROUTE(&step_extend);
	/* A snapshot server cannot give up a part of its store. */
	rules_apply(p, DO_REDUCE_SNAPSHOT_LIVE);
	if (opts_has(p->opts, "test") || !lv_is(p, LV_MIRRORED_STORES))
		return ROUTE(&step_hand_over);
	return ROUTE(&step_reduce);
}

/* ---- lvremove ---- */

static int remove_live(struct task *task)
{
	const struct opts *opts = task->opts;
	struct vg_lv *lv = &task->lv;
	struct cm_errmsg err;
	bool are_saved;
	int code;

	if (change_is_refused(lv, opts) || !removal_is_confirmed(lv, opts, "", "") ||
	    snapshot_merge_await(lv, opts) != STOCK_OK)
		return STOCK_FAILED;
	are_saved = snapshot_trims_save(lv, opts, &err);
	code = action_run("lvremove", lv, opts, &(struct change_edit){ .without = "select" });
	if (code == STOCK_OK && !are_saved)
		(void)fprintf(stderr, "  WARNING: Space that was trimmed in %s/%s may stay "
			      "allocated: %s. Mount its file systems anew, and run fstrim.\n",
			      lv->vg, lv->origin, err.text);
	return code;
}

static const struct step step_remove = { "remove-snapshot", STEP_RUNS_HERE, remove_live };

struct route snapshot_remove_plan(struct planning *p)
{
	if (lv_is(p, LV_OWNED_ELSEWHERE))
		return ROUTE(&step_forward);
	if (lv_is(p, LV_LIVE))
		return ROUTE(&step_remove);
	/* LVM removes a snapshot without the lock of its origin. */
	rules_apply(p, DO_CHANGE_INACTIVE);
	if (opts_count(p->opts, "force") < 2)
		rules_apply(p, DO_DROP_STORE);
	return mirror_remove_plan(p);
}
