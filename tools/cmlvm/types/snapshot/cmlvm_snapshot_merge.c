/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_merge.c - lvconvert --merge of a cluster snapshot.
 *
 * The origin becomes exclusive, clvmd merges and removes the snapshot, and the command shares the
 * origin again. The only state on disk is LVM's merge flag, so any activation continues a merge.
 */
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_merge.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/activate/local_store.h"
#include "lib/device/dmdev.h"
#include "lib/edit/mir_add_snapshot.h"
#include "lib/metadata/suspect.h"
#include "lib/mirror/merge_state.h"
#include "lib/mirror/store_read.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/ops/cmlvm_users.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/types/mirror/cmlvm_act.h"
#include "tools/cmlvm/types/mirror/cmlvm_exclusive.h"
#include "tools/cmlvm/types/mirror/cmlvm_progress.h"
#include "tools/cmlvm/types/snapshot/cmlvm_merge_prepare.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_set.h"

#define POLL_MS 500

static int plain_merge(const struct vg_lv *lv, const struct opts *opts)
{
	ARGS_AUTO words = args_of("lvconvert");

	opts_emit_without(opts, "", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	return stock_spawn(&words);
}

static int prepare(const struct origin *origin, const char *snapshot, const struct opts *opts)
{
	return merges_prepare(&(struct merge_request){ &origin->lv, snapshot }, 1, opts);
}

int snapshot_merge_renew_room(const struct origin *origin, const struct opts *opts)
{
	return origin->is_merging && origin->snapshot_count > 1 && origin->lv.is_active_here &&
	       !local_merge_runs(origin->lv.dm_uuid) &&
	       !dmdev_is_type(origin->lv.dm_uuid, "snapshot-merge") ?
	       prepare(origin, origin->merging, opts) : STOCK_OK;
}

/* Returns false if the merge cannot go on. */
static bool progress_print(const struct origin *origin)
{
	struct vg_lv snapshot = origin->lv;
	struct report_snapshot status;

	memcpy(snapshot.lv, origin->merging, sizeof(snapshot.lv));
	if (!snapshot_status_get(&snapshot, &status) || !status.is_merging)
		return true;
	if (*status.problem)
		(void)fprintf(stderr, "  Snapshot %s: %s.\n", status.name, status.problem);
	else
		(void)printf("  %s: Merged: %.2f%%\n", origin->name,
			     100 - report_snapshot_percent(&status));
	(void)fflush(stdout);
	return !status.has_merge_failed && status.health != SNAPSHOT_HEALTH_INVALID;
}

int merge_wait(struct origin *origin, const struct opts *opts)
{
	uint64_t next_ms = 0;

	while (local_merge_runs(origin->lv.dm_uuid) && !interrupts_seen()) {
		if (cm_clock_ms() >= next_ms) {
			next_ms = cm_clock_ms() + progress_interval_s(opts) * 1000ULL;
			if (!progress_print(origin))
				break;
		}
		(void)poll(NULL, 0, POLL_MS);
	}
	if (origin_read(&origin->lv, opts, origin) != STOCK_OK || origin->is_merging) {
		(void)fprintf(stderr, "  The merge into %s is not finished: see cmirrorctl "
			      "status.\n", origin->name);
		return STOCK_FAILED;
	}
	(void)printf("  %s: Merged: 100.00%%\n", origin->name);
	return STOCK_OK;
}

int snapshot_merge_finish(struct origin *origin, const struct opts *opts)
{
	const struct vg_lv *lv = &origin->lv;

	if (local_merge_runs(lv->dm_uuid))
		return merge_wait(origin, opts);
	/* A delayed merge starts only with a new activation. */
	if (snapshot_merge_renew_room(origin, opts) != STOCK_OK ||
	    (lv->is_active_here && act_change(lv, OPT_ACT_OFF_LOCAL, opts) != STOCK_OK) ||
	    origin_read(lv, opts, origin) != STOCK_OK)
		return STOCK_FAILED;
	if (!origin->is_merging)
		return STOCK_OK;
	return exclusive_activate(lv, CLVMD_LOCAL, opts) ? STOCK_FAILED : merge_wait(origin, opts);
}

int snapshot_merge_await(struct vg_lv *lv, const struct opts *opts)
{
	struct origin origin;
	int code;

	if (!lv->is_active_here || lv->lock != VG_LOCK_DLM || opts_has(opts, "test"))
		return STOCK_OK;
	code = origin_read(lv, opts, &origin);
	if (code != STOCK_OK || !local_merge_runs(origin.lv.dm_uuid) ||
	    !strcmp(origin.merging, lv->lv))
		return code;
	(void)printf("  Waiting for the merge into %s.\n", origin.name);
	code = merge_wait(&origin, opts);
	if (!lv->is_snapshot)
		*lv = origin.lv;
	return code;
}

int snapshot_merge_start_delayed(const struct vg_lv *lv, const struct opts *opts)
{
	char action[VG_NAME_MAX + 16];
	const struct lv_change change = { .kind = "snapshot", .action = action };
	struct origin origin;

	if (local_merge_runs(lv->dm_uuid) || !clvmd_is_exclusive(lv->vg, lv->lv))
		return STOCK_OK;
	if (origin_read(lv, opts, &origin) != STOCK_OK)
		return STOCK_FAILED;
	(void)snprintf(action, sizeof(action), "merge %s", origin.merging);
	if (!origin.is_merging || vg_lv_is_open_here(lv))
		return STOCK_OK;
	return snapshot_merge_renew_room(&origin, opts) || edit_commit(lv, opts, change) ?
	       STOCK_FAILED : STOCK_OK;
}

static bool may_take_over(const struct vg_lv *lv, const struct opts *opts)
{
	return lv->is_snapshot && lv->was_plain && lv->lock == VG_LOCK_DLM &&
	       !opts_has(opts, "test") && !hand_over_is_requested();
}

bool snapshot_merge_waits(const struct vg_lv *lv, const struct opts *opts, struct origin *origin)
{
	return may_take_over(lv, opts) && !precheck_dm_disabled_by(opts) &&
	       origin_read(lv, opts, origin) == STOCK_OK && origin->lv.was_plain &&
	       !strcmp(origin->merging, lv->lv) &&
	       dmdev_is_type(origin->lv.dm_uuid, "snapshot-origin");
}

bool snapshot_merge_take_over(const struct vg_lv *lv, const struct opts *opts)
{
	struct origin origin;

	if (!snapshot_merge_waits(lv, opts, &origin))
		return false;
	if (clvmd_is_running() && !exclusive_take_over(&origin.lv))
		return true;
	(void)fprintf(stderr, "  WARNING: Plain LVM runs %s, and cannot extend %s/%s before the "
		      "merge. If that snapshot fills up, it is lost.\n", origin.name, lv->vg,
		      lv->lv);
	return false;
}

enum clvmd_scope merge_scope(const struct vg_lv *lv)
{
	return lv->is_mirror && clvmd_is_for_all_nodes(lv->vg, lv->lv) ? CLVMD_ALL : CLVMD_LOCAL;
}

int merge_share_again(struct origin *origin, enum clvmd_scope scope, const struct opts *opts)
{
	const struct vg_lv *lv = &origin->lv;
	struct shared_activation plan;
	int code = STOCK_OK;

	if (origin->is_merging) {
		(void)fprintf(stderr, "  %s stays exclusive. To wait for the merge and return to "
			      "shared mode, run on this node: lvchange -asy %s\n", origin->name,
			      origin->name);
		return STOCK_OK;
	}
	if (!lv->is_mirror && !lv->is_cow_origin)
		code = act_stock("lvchange", "-Kasy", lv, opts);
	else if (act_shared_plan(lv, scope, opts, &plan) || exclusive_share(lv, &plan, opts))
		code = STOCK_FAILED;
	if (code != STOCK_OK)
		(void)fprintf(stderr, "  %s is not back in shared mode: lvchange -asy %s\n",
			      origin->name, origin->name);
	else if (scope != CLVMD_ALL && !lv->policy.is_local)
		(void)fprintf(stderr, "  WARNING: %s is now active on this node only. On the other "
			      "nodes that use it, run: lvchange -a%cy %s\n", origin->name,
			      lv->is_mirror ? 'l' : 's', origin->name);
	return code;
}

static int merge_exclusive(const struct vg_lv *lv, struct origin *origin, const struct opts *opts)
{
	char action[VG_NAME_MAX + 16];
	struct lv_change change = {
		.kind = "snapshot", .action = action,
	};

	(void)snprintf(action, sizeof(action), "merge %s", lv->lv);
	if (edit_commit(&origin->lv, opts, change) || origin_read(lv, opts, origin) != STOCK_OK)
		return STOCK_FAILED;
	if (origin->is_merging && !local_merge_runs(origin->lv.dm_uuid) &&
	    origin_read(lv, opts, origin) == STOCK_OK && origin->is_merging) {
		(void)printf("  Delaying merge since %s is open.\n  Merging of snapshot %s/%s will "
			     "occur on next activation of %s.\n",
			     vg_lv_is_open_here(&origin->lv) ? "origin" : "snapshot", lv->vg,
			     lv->lv, origin->name);
		return STOCK_OK;
	}
	(void)printf("  Merging of volume %s/%s started.\n", lv->vg, lv->lv);
	return opts_has(opts, "background") ? STOCK_OK : merge_wait(origin, opts);
}

bool merge_finds_open(const struct vg_lv *lv)
{
	char node[128] = "this node";

	if (!merge_stays_open(lv))
		return false;
	if (forward_is_received())
		(void)gethostname(node, sizeof(node) - 1);
	(void)fprintf(stderr, "  %s/%s is in use on %s.\n", lv->vg, lv->lv, node);
	return true;
}

/* The exclusive activation would find that too, but only after the preparation. */
static bool is_open_elsewhere(const struct origin *origin)
{
	struct lv_user node;

	if (!users_find_opener(&origin->lv, &node))
		return false;
	(void)fprintf(stderr, "  %s: %s or a snapshot of it is in use.\n", node.name, origin->name);
	return true;
}

static int open_refuse(const struct vg_lv *lv, const struct origin *origin)
{
	(void)fprintf(stderr, "  Cannot merge %s/%s: %s and its snapshots must be closed on all "
		      "nodes.\n", lv->vg, lv->lv, origin->name);
	return STOCK_FAILED;
}

static int merge_shared(const struct vg_lv *lv, struct origin *origin, const struct opts *opts)
{
	enum clvmd_scope scope = merge_scope(&origin->lv);
	int code = STOCK_FAILED;

	if (merge_finds_open(&origin->lv) || merge_finds_open(lv) || is_open_elsewhere(origin))
		return open_refuse(lv, origin);
	if (prepare(origin, lv->lv, opts) != STOCK_OK)
		return STOCK_FAILED;
	interrupts_defer();
	if (exclusive_activate(&origin->lv, CLVMD_ALL, opts))
		return open_refuse(lv, origin);
	if (interrupts_seen())
		(void)fprintf(stderr, "  Interrupted: %s/%s is not merged.\n", lv->vg, lv->lv);
	else
		code = merge_exclusive(lv, origin, opts);
	return merge_share_again(origin, scope, opts) == STOCK_OK ? code : STOCK_FAILED;
}

/* LVM checks the options, the origin's permission and the kernel's status of the snapshot. */
int merge_test_run(const struct vg_lv *lv, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(lv->vg, opts);
	bool is_partial = model && model->is_partial;
	ARGS_AUTO words = args_of("lvconvert", "--test", "--lockopt=skiplv,skipvg,skipgl");
	int code;

	opts_emit_without(opts, "test verbose debug lockopt nolocking", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	code = stock_run(&words, NULL, NULL);
	/* With a PV missing, LVM gets no further than the options. */
	if (code == STOCK_FAILED && is_partial)
		code = lv_refuses(lv, opts, DO_MERGE_LIVE) ? STOCK_FAILED : STOCK_OK;
	else if (code != STOCK_OK)
		stock_messages_print(STOCK_SHOW_ERRORS);
	return code;
}

int merge_flag_set(const void *ctx, const char *text, char **edited, struct cm_errmsg *err)
{
	const struct vg_lv *lv = ctx;
	MIR_AUTO *mir = NULL;
	int r = mir_any_from_text(text, lv->vg, lv->origin, &mir, err);
	const struct mir_snapshot *snapshot = r ? NULL : mir_snapshot_find(mir, lv->lv);
	char tag[MERGE_TAG_BYTES] = "";

	if (snapshot && (mir->merging || !store_source(snapshot) ||
			 !merge_tag_make(snapshot, tag))) {
		cm_err_set(err, "cannot merge %s: %s", lv->lv, mir->merging ?
			   "its origin already has a merge pending" :
			   *tag ? "it is invalid or unreadable" : "a PV of it is missing");
		return -EBUSY;
	}
	return r ? r : mir_edit_merge(text, lv->vg, lv->origin, lv->lv, tag, edited, err);
}

bool snapshot_merge_affects_more(const struct vg_lv *lv, const struct opts *opts)
{
	struct origin origin;

	return lv->lock == VG_LOCK_DLM && !origin_read(lv, opts, &origin) &&
	       (origin.lv.is_mirror || origin.snapshot_count > 1);
}

/* ---- the steps and the plan for one snapshot ---- */

/* Another node has activated the origin for a command, or has it for good. */
static int await_others(struct task *task)
{
	struct vg_lv origin;

	if (change_find_top(&task->lv, task->opts, &origin) != STOCK_OK)
		return STOCK_FAILED;
	(void)users_await_temporary(&origin, UINT32_MAX, false);
	return STOCK_OK;
}

/* As in LVM, this only sets a flag for the next activation. */
static int merge_inactive(struct task *task)
{
	const struct opts *opts = task->opts;
	const struct vg_lv *lv = &task->lv;
	struct origin origin;
	struct lv_check check = { .lv = &origin.lv, .opts = opts, .keeps_lock = true };
	int code = origin_read(lv, opts, &origin) ?: merge_test_run(lv, opts) ?:
		   prepare(&origin, lv->lv, opts);

	if (code != STOCK_OK)
		return code;
	if (!origin.lv.is_cow_origin || opts_has_any(opts, "test nolocking lockopt"))
		return plain_merge(lv, opts);
	/* The preparation could not have run under that lock. */
	if (lv_check_refuses(&check, DO_CHANGE_INACTIVE) ||
	    metadata_edit(lv->vg, opts, merge_flag_set, lv))
		return STOCK_FAILED;
	(void)printf("  Merging of snapshot %s/%s will occur on next activation of %s.\n"
		     "  clvmd may activate it for that within a minute.\n", lv->vg, lv->lv,
		     origin.name);
	return STOCK_OK;
}

/* To mirror the store, clvmd takes the origin over. */
static int merge_plain_origin(struct task *task)
{
	const struct opts *opts = task->opts;
	const struct vg_lv *lv = &task->lv;
	struct origin origin;
	int code = origin_read(lv, opts, &origin) ?: merge_test_run(lv, opts) ?:
		   prepare(&origin, lv->lv, opts) ?: origin_read(lv, opts, &origin);

	if (code != STOCK_OK)
		return code;
	return origin.lv.is_cow_origin && vg_lv_is_ours(&origin.lv) ?
	       merge_exclusive(lv, &origin, opts) : plain_merge(lv, opts);
}

static int merge_active(struct task *task)
{
	const struct opts *opts = task->opts;
	const struct vg_lv *lv = &task->lv;
	struct origin origin;
	int code;

	if (origin_read(lv, opts, &origin) || change_is_refused(lv, opts) || clvmd_ping())
		return STOCK_FAILED;
	code = merge_test_run(lv, opts);
	if (code != STOCK_OK)
		return code;
	if (opts_has(opts, "test"))
		return prepare(&origin, lv->lv, opts);
	if (!clvmd_is_exclusive(lv->vg, lv->origin))
		return merge_shared(lv, &origin, opts);
	return prepare(&origin, lv->lv, opts) ?: merge_exclusive(lv, &origin, opts);
}

static int pass(struct task *task)
{
	return plain_merge(&task->lv, task->opts);
}

static const struct step step_await_others = { "await-others", STEP_PREPARES, await_others };
static const struct step step_inactive = { "merge-inactive", STEP_RUNS_HERE, merge_inactive };
static const struct step step_prepared = { "merge-prepared", STEP_RUNS_HERE, merge_plain_origin };
static const struct step step_active = { "merge", STEP_RUNS_HERE, merge_active };
static const struct step step_plain = { "pass", STEP_PASSES, pass };

struct route snapshot_merge_plan(struct planning *p)
{
	if (lv_is(p, LV_OWNED_ELSEWHERE))
		return ROUTE(&step_forward);
	if (!lv_is(p, LV_OURS))
		return ROUTE(lv_is(p, LV_MERGE_AFFECTS_MORE) ? &step_prepared : &step_plain);
	if (lv_is(p, LV_MAPPED_HERE))
		return ROUTE(&step_active);
	if (step_is_untried(p, &step_await_others) && lv_is(p, LV_MAY_JOIN) && lv_is(p, LV_IN_USE))
		return ROUTE(&step_await_others);
	rules_apply(p, DO_MERGE_PLAIN);
	rules_apply(p, DO_CHANGE_INACTIVE);
	return ROUTE(&step_inactive);
}

/* A thin snapshot is usually inactive, and LVM would replace its origin without any lock. */
static bool thin_target(const struct vg_lv *lv, const struct opts *opts, struct lv_user *node)
{
	struct vg_lv origin;

	if (!*lv->origin || lv->lock != VG_LOCK_DLM || lv->is_active_here)
		return false;
	return forward_target(lv, opts, node) ||
	       (change_find_in(opts, lv->vg, lv->origin, &origin) &&
		forward_target(&origin, opts, node));
}

static int merge_one(const struct vg_lv *lv, const struct opts *opts)
{
	struct opts without_names = *opts;
	struct task task = { .lv = *lv, .opts = &without_names };

	without_names.positional_count = 0;
	if (lv_ops_of(lv)->merge)
		return task_run(&task, lv_ops_of(lv)->merge);
	return thin_target(lv, opts, &task.owner) ? step_forward.run(&task) : pass(&task);
}

/* ---- all snapshots of the command ---- */

/* Takes them out of @lvs, by clearing their names. Returns whether all are named themselves. */
static bool members_take(const struct snapshot_set *set, const struct vg_model *model,
			 struct vg_lvs *lvs, const struct opts *opts, struct vg_lvs *members)
{
	bool are_named = true;

	for (struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++) {
		if (strcmp(lv->vg, model->src.vg_name) != 0 ||
		    !snapshot_set_holds(model, set, lv->lv))
			continue;
		are_named &= act_is_named(opts, lv);
		(void)vg_lvs_add(members, lv);
		*lv->lv = '\0';
	}
	return are_named;
}

static int members_merge(const struct snapshot_set *set, const struct vg_lvs *members,
			 const struct opts *opts)
{
	int worst = STOCK_OK;

	if (!forward_is_received())
		(void)fprintf(stderr, "  WARNING: This merges only a part of snapshot set %s.\n",
			      set->id);
	for (size_t i = 0; i < members->count; i++) {
		int code = interrupts_seen() ? STOCK_FAILED : merge_one(&members->lv[i], opts);

		in_use_release_locks();
		worst = stock_worst(worst, code);
	}
	return worst;
}

/* A part of a set is merged only if the command names those snapshots. */
static int merge_with_set(const struct vg_lv *lv, struct vg_lvs *lvs, const struct opts *opts)
{
	bool may_be_member = lv->thin || (lv->is_snapshot && lv->lock == VG_LOCK_DLM);
	const struct vg_model *model = may_be_member ? metadata_model(lv->vg, opts) : NULL;
	VG_LVS_AUTO members = {};
	struct snapshot_set set;

	if (!model && may_be_member)
		return STOCK_FAILED;
	if (!model || !snapshot_set_find(model, lv->lv, &set))
		return merge_one(lv, opts);
	if (members_take(&set, model, lvs, opts, &members) && members.count != set.size)
		return members_merge(&set, &members, opts);
	return snapshot_set_roll_back(&set, &members, opts);
}

static int merge_all(const struct vg_lvs *found, const struct opts *opts)
{
	VG_LVS_AUTO lvs = {};
	int worst = STOCK_OK;

	for (size_t arg = 0; arg < opts->positional_count; arg++)
		for (const struct vg_lv *lv = found[arg].lv; lv < found[arg].lv + found[arg].count;
		     lv++)
			if ((act_is_named(opts, lv) || *lv->origin) &&
			    !vg_lvs_get(&lvs, lv->vg, lv->lv))
				(void)vg_lvs_add(&lvs, lv);
	for (size_t i = 0; i < lvs.count; i++) {
		int code = STOCK_OK;

		if (*lvs.lv[i].lv)
			code = interrupts_seen() ? STOCK_FAILED :
						   merge_with_set(&lvs.lv[i], &lvs, opts);
		in_use_release_locks();
		worst = stock_worst(worst, code);
	}
	return worst;
}

/* Plain LVM would merge the members of a set one by one. */
static bool needs_cmirror(const struct vg_lv *lv, const struct opts *opts)
{
	const struct vg_model *model;
	struct snapshot_set set;
	struct lv_user node;

	if (!lv->is_snapshot)
		return lv_ops_of(lv)->merge || thin_target(lv, opts, &node);
	if (lv->lock != VG_LOCK_DLM || vg_lv_is_ours(lv))
		return vg_lv_is_ours(lv);
	model = metadata_model_quietly(lv->vg, opts);
	return (model && snapshot_set_find(model, lv->lv, &set)) ||
	       snapshot_merge_affects_more(lv, opts);
}

static bool suspect_refuse(const struct vg_lv *lv, const struct opts *opts)
{
	const struct vg_model *model = lv->is_snapshot && !opts_has(opts, "force") ?
				       metadata_model_quietly(lv->vg, opts) : NULL;

	if (!model || !snapshot_is_suspect(&model->src, lv->lv))
		return false;
	(void)fprintf(stderr, "  Cannot merge snapshot %s/%s: it may hold data of a damaged leg. "
		      "To merge it anyway, add --force.\n", lv->vg, lv->lv);
	return true;
}

int snapshot_merge(struct opts *opts)
{
	const char *missing = NULL;
	int code = SNAPSHOT_PASS;
	bool has_plain = false, has_suspect = false;
	struct vg_lvs *found;
	struct lv_path path;

	if (!opts_has_any(opts, "merge mergesnapshot mergethin") || !opts->positional_count)
		return SNAPSHOT_PASS;
	found = cmlvm_alloc(opts->positional_count, sizeof(*found));
	for (size_t arg = 0; arg < opts->positional_count; arg++) {
		if (vg_lvs_find_named(opts, &opts->positional[arg], 1, &found[arg]) != STOCK_OK)
			missing = opts->positional[arg];
		for (size_t i = 0; i < found[arg].count; i++) {
			has_plain |= may_take_over(&found[arg].lv[i], opts);
			has_suspect |= suspect_refuse(&found[arg].lv[i], opts);
			if (needs_cmirror(&found[arg].lv[i], opts))
				code = STOCK_OK;
		}
	}
	if (has_suspect)
		code = STOCK_FAILED;
	if (code == STOCK_OK && missing) {
		(void)fprintf(stderr, "  Failed to find logical volume \"%s\"\n", missing);
		code = STOCK_FAILED;
	}
	for (size_t arg = 0; code == STOCK_OK && arg < opts->positional_count; arg++)
		if (!opts_has(opts, "merge") && !resolve_lv(opts->positional[arg], NULL, &path)) {
			(void)fprintf(stderr, "  --merge%s takes only names of snapshots.\n",
				      opts_has(opts, "mergethin") ? "thin" : "snapshot");
			code = STOCK_INVALID;
		}
	if (code == STOCK_OK)
		code = precheck_command("lvconvert", opts);
	if (code == STOCK_OK)
		code = merge_all(found, opts);
	else if (code == SNAPSHOT_PASS && has_plain)
		code = stock_exec_and_return(opts->argv);
	for (size_t arg = 0; arg < opts->positional_count; arg++) {
		for (size_t i = 0; i < found[arg].count; i++)
			(void)snapshot_merge_take_over(&found[arg].lv[i], opts);
		vg_lvs_free(&found[arg]);
	}
	free(found);
	return code;
}
