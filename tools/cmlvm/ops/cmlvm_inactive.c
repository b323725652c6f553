/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_inactive.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_plain.h"
#include "lib/mirror/redundancy.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_log_copies.h"
#include "tools/cmlvm/ops/cmlvm_origin.h"
#include "tools/cmlvm/ops/cmlvm_plan.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/lv_check.h"

static bool changes_shape(const struct opts *opts)
{
	if (opts_has(opts, "type"))
		return opts_is(opts, "type", "mirror") || opts_is(opts, "type", "linear");
	return opts_has_any(opts, "mirrors mirrorlog corelog splitmirrors");
}

/* The way back to a single log or a linear LV needs no cmirror daemon. */
static bool chooses_copies(const struct opts *opts)
{
	if (opts_is(opts, "mirrors", "0") || opts_is(opts, "type", "linear"))
		return false;
	return opts_has_any(opts, "mirrors splitmirrors") || opts->positional_count > 1;
}

static enum inactive_route mirror_route(const struct vg_lv *lv, const struct mirror_states *states,
					const struct opts *opts)
{
	struct lv_check check = { .lv = lv, .opts = opts, .states = states };
	const struct leg_view *view = &states->view;
	struct cm_errmsg err;

	if (!states->mir)
		return INACTIVE_BY_STOCK;
	if (opts_has(opts, "repair")) /* clvmd cannot activate it without a log */
		return (!leg_view_down(view) || leg_view_lacks_log(view)) &&
		       states_allow_stock_repair(states) ? INACTIVE_BY_STOCK : INACTIVE_BY_CLVMD;
	if (changes_shape(opts) && states->mir->log_count > 1 && chooses_copies(opts))
		return INACTIVE_BY_CLVMD;
	if (changes_shape(opts) && !states_allow_stock(states, &err))
		return INACTIVE_BY_CLVMD;
	return lv_check_refuses(&check, DO_CHANGE_TYPE_PLAIN) ? INACTIVE_REFUSED :
								INACTIVE_BY_STOCK;
}

/* Stock LVM knows no failure domains. */
static bool allocates_in_domains(const struct vg_lv *lv, const struct opts *opts)
{
	const char *mirrors = opts_value(opts, "mirrors");
	bool may_add_leg = opts_is(opts, "type", "mirror");

	if (lv->is_mirror)
		may_add_leg = (mirrors && changes_shape(opts) && strtol(mirrors, NULL, 10) > 0) ||
			      (opts_has(opts, "repair") && !opts_has(opts, "force"));
	return may_add_leg && (!domains_load(lv->vg, opts) || domains_load(lv->vg, opts)->count ||
			       (domains_arrays() && clvmd_is_running() && join_is_allowed(opts)));
}

/* Stock LVM has no --replace for mirrors, and its repair gives no mirrored log. */
static bool replaces_legs(const struct vg_lv *lv, const struct opts *opts)
{
	struct mirror_states states;
	bool has_work;

	if (lv->lock != VG_LOCK_DLM || lv->is_active_here || lv->is_snapshot ||
	    !(lv->is_mirror || lv->is_linear))
		return false;
	if (opts_has(opts, "replace"))
		return lv->is_mirror;
	if (!opts_has(opts, "repair") || !join_is_allowed(opts) || !clvmd_is_running() ||
	    states_read_any(lv, opts, &states) != STOCK_OK || !states.mir)
		return false;
	if (leg_subs_missing(states.mir) || leg_view_down(&states.view))
		has_work = states.view.states.gen && !leg_view_lacks_log(&states.view);
	else
		has_work = redundancy_of(states.mir).legs < redundancy_of(states.mir).legs_wanted;
	mir_free(states.mir);
	return has_work;
}

static bool repairs_lost_log(const struct vg_lv *lv, const struct opts *opts)
{
	struct mirror_states states = { 0 };
	bool is_lost = opts_has(opts, "repair") && !opts_has(opts, "test") &&
		       states_read(lv, opts, &states) == STOCK_OK && states.mir &&
		       leg_subs_missing(states.mir) &&
		       (!states.mir->has_log || leg_view_lacks_log(&states.view)) &&
		       states_allow_stock_repair(&states);

	mir_free(states.mir);
	return is_lost;
}

static int self_run(const struct vg_lv *lv, const struct opts *opts, struct args *words)
{
	int code;

	args_addf(words, "%s/%s", lv->vg, lv->lv);
	opts_emit_positional(opts, 1, words);
	code = spawn_wait(CMLVM_PATH, words);
	args_free(words);
	return code;
}

int inactive_repair(const struct vg_lv *lv, const struct opts *opts)
{
	const struct vg_model *model = metadata_model(lv->vg, opts);
	struct args words = ARGS_EMPTY;
	struct cm_errmsg ignored;
	struct mir *mir = NULL;
	char tag[64];
	int code;

	if (!model || resolve_unknown_pv(model, opts) ||
	    mir_from_text(model->text, lv->vg, lv->lv, &mir, &ignored))
		return stock_exec(opts->argv);	/* which refuses it */
	/* The second step learns from this how many legs there were, even after a crash. */
	(void)snprintf(tag, sizeof(tag), "--addtag=" REDUNDANCY_TAG "%u", mir->leg_count);
	mir_free(mir);
	code = act_stock("lvchange", tag, lv, opts) ?:
	       act_self(lv->vg, lv->lv, opts, "lvconvert", "--repair", "--force");
	if (code != STOCK_OK)
		return code;
	args_add(&words, "lvconvert");
	opts_emit_without(opts, "", &words);
	if (self_run(lv, opts, &words) != STOCK_OK)
		(void)fprintf(stderr, "  WARNING: %s/%s is usable, but has lost a leg.\n", lv->vg,
			      lv->lv);
	return STOCK_OK;
}

enum inactive_route inactive_route(const struct vg_lv *lv, const struct opts *opts)
{
	bool needs_copies = log_copies_asked(opts) == LOG_COPIES_NEEDED && changes_shape(opts);
	struct mirror_states states;
	enum inactive_route route;

	if (replaces_legs(lv, opts) || (changes_shape(opts) != opts_has(opts, "regionsize") &&
					!plan_needs_plain(opts) && join_try(lv, opts)))
		return INACTIVE_BY_CLVMD;
	if (lv_refuses(lv, opts, DO_CONVERT_PLAIN))
		return INACTIVE_REFUSED;
	if (lv->is_snapshot)
		return INACTIVE_BY_STOCK;
	if (lv->policy.mirrors && !lv->is_active_here && opts_is(opts, "type", "mirror") &&
	    (lv->is_cow_origin || (lv->is_linear && !lv->has_snapshots)))
		return INACTIVE_BY_CLVMD;
	if (lv->is_cow_origin && !lv->is_mirror && vg_lv_is_ours(lv) && !lv->is_active_here &&
	    opts_is(opts, "type", "mirror") && join_is_allowed(opts) && log_copies_are_supported())
		return INACTIVE_BY_CLVMD;
	if (lv->lock != VG_LOCK_DLM || lv->has_snapshots || !(lv->is_mirror || lv->is_linear))
		return INACTIVE_BY_STOCK;
	if (needs_copies && lv_refuses(lv, opts, DO_MIRROR_LOG))
		return INACTIVE_REFUSED;
	if (lv->is_active_here)
		return INACTIVE_BY_STOCK;
	if (allocates_in_domains(lv, opts))
		return repairs_lost_log(lv, opts) ? INACTIVE_IN_TWO_STEPS : INACTIVE_BY_CLVMD;
	/* Without --type, LVM makes it a raid1 LV. A new disk log needs room for all nodes. */
	if (needs_copies || ((lv->is_linear ? opts_is(opts, "type", "mirror") :
			      lv->is_core_log && opts_is(opts, "mirrorlog", "disk")) &&
			     join_is_allowed(opts) && log_copies_are_supported()))
		return INACTIVE_BY_CLVMD;
	if (states_read(lv, opts, &states) != STOCK_OK)
		return INACTIVE_REFUSED;
	route = mirror_route(lv, &states, opts);
	mir_free(states.mir);
	return route;
}

bool inactive_origin_refuses(const struct opts *opts)
{
	struct origin origin;
	struct vg_lv lv;

	return opts->positional_count && change_find(opts, 0, &lv) && vg_lv_is_ours(&lv) &&
	       !lv.is_active_here &&
	       (origin_read(&lv, opts, &origin) != STOCK_OK ||
		origin_refuses(&origin, opts, DO_STACK_PLAIN));
}

bool inactive_is_ours(const struct vg_lv *lv, const struct opts *opts)
{
	return vg_lv_is_ours(lv) && !lv->is_active_here &&
	       !opts_has_any(opts, "test nolocking lockopt resizefs");
}

int inactive_change(const struct vg_lv *lv, const struct opts *opts)
{
	struct lv_check check = { .lv = lv, .opts = opts, .keeps_lock = true };
	struct args words = ARGS_EMPTY;
	int code;

	if (lv_check_refuses(&check, DO_CHANGE_INACTIVE))
		return STOCK_FAILED;
	args_add(&words, opts->argv[0]);
	opts_emit_without(opts, "verbose debug", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	opts_emit_positional(opts, 1, &words);
	code = metadata_begin(lv->vg, opts, lvm_plain_extent_use(opts->argv[0]));
	if (code == STOCK_OK) {
		code = metadata_run(lv->vg, &words, opts);
		stock_messages_print(STOCK_SHOW_ALL);
	}
	metadata_end();
	args_free(&words);
	return code;
}
