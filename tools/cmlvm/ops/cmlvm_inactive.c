/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_inactive.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/mirror/redundancy.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/ops/cmlvm_legs.h"
#include "tools/cmlvm/ops/cmlvm_log_copies.h"
#include "tools/cmlvm/ops/cmlvm_origin.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/lv_check.h"

static bool has_value(const struct opts *opts, const char *name, const char *value)
{
	const char *given = opts_value(opts, name);

	return given && !strcmp(given, value);
}

static bool changes_shape(const struct opts *opts)
{
	if (opts_has(opts, "type"))
		return has_value(opts, "type", "mirror") || has_value(opts, "type", "linear");
	return opts_has_any(opts, "mirrors mirrorlog corelog splitmirrors");
}

/* The way back to a single log or a linear LV needs no cmirror daemon. */
static bool chooses_copies(const struct opts *opts)
{
	if (has_value(opts, "mirrors", "0") || has_value(opts, "type", "linear"))
		return false;
	return opts_has_any(opts, "mirrors splitmirrors") || opts->positional_count > 1;
}

/* Stock LVM adds a leg beside a disk log by stacking a temporary mirror, which only it can run. */
static bool stacks_mirror(const struct vg_lv *lv, const struct opts *opts)
{
	const char *mirrors = opts_value(opts, "mirrors");
	struct legs legs = { 0 };
	bool adds_leg;

	if (!lv->is_mirror || !mirrors || !changes_shape(opts) || opts_has(opts, "corelog"))
		return false;
	if (opts_has(opts, "mirrorlog") ? has_value(opts, "mirrorlog", "core") : lv->is_core_log)
		return false;
	if (strtol(mirrors, NULL, 10) < 1)
		return false;
	adds_leg = *mirrors == '+' || legs_read(lv, opts, &legs) != STOCK_OK ||
		   strtoul(mirrors, NULL, 10) >= legs.leg_count;
	legs_free(&legs);
	return adds_leg;
}

static bool options_allow_activation(const struct opts *opts)
{
	return !opts_has_any(opts, "test nolocking lockopt") && settings_load(opts) == STOCK_OK &&
	       !precheck_dm_disabled_by(opts);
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

/* Without --type, stock LVM makes it a raid1 LV. */
static bool linear_gets_copies(const struct vg_lv *lv, const struct opts *opts)
{
	return has_value(opts, "type", "mirror") && log_copies_asked(opts) == LOG_COPIES_WANTED &&
	       !lv->skips_activation && options_allow_activation(opts) &&
	       log_copies_are_supported();
}

/* Stock LVM knows no failure domains. */
static bool allocates_in_domains(const struct vg_lv *lv, const struct opts *opts)
{
	const char *mirrors = opts_value(opts, "mirrors");
	bool may_add_leg = has_value(opts, "type", "mirror");

	if (lv->is_mirror)
		may_add_leg = (mirrors && changes_shape(opts) && strtol(mirrors, NULL, 10) > 0) ||
			      (opts_has(opts, "repair") && !opts_has(opts, "force"));
	return may_add_leg && (!domains_load(lv->vg, opts) || domains_load(lv->vg, opts)->count);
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
	if (!opts_has(opts, "repair") || !options_allow_activation(opts) || !clvmd_is_running() ||
	    states_read_any(lv, opts, &states) != STOCK_OK || !states.mir)
		return false;
	if (leg_subs_missing(states.mir) || leg_view_down(&states.view))
		has_work = states.view.states.gen && !leg_view_lacks_log(&states.view);
	else
		has_work = redundancy_of(states.mir).legs < redundancy_of(states.mir).legs_wanted;
	mir_free(states.mir);
	return has_work;
}

enum inactive_route inactive_route(const struct vg_lv *lv, const struct opts *opts)
{
	bool needs_copies = log_copies_asked(opts) == LOG_COPIES_NEEDED && changes_shape(opts);
	struct mirror_states states;
	enum inactive_route route;

	if (replaces_legs(lv, opts))
		return INACTIVE_BY_CLVMD;
	if (lv_refuses(lv, opts, DO_CONVERT_PLAIN))
		return INACTIVE_REFUSED;
	if (lv->is_snapshot)
		return INACTIVE_BY_STOCK;
	if (lv->policy.mirrors && !lv->is_active_here && has_value(opts, "type", "mirror") &&
	    (lv->is_cow_origin || (lv->is_linear && !lv->has_snapshots)))
		return INACTIVE_BY_CLVMD;
	if (lv->lock != VG_LOCK_DLM || lv->has_snapshots || !(lv->is_mirror || lv->is_linear))
		return INACTIVE_BY_STOCK;
	if (needs_copies && lv_refuses(lv, opts, DO_MIRROR_LOG))
		return INACTIVE_REFUSED;
	if (lv->is_active_here)
		return INACTIVE_BY_STOCK;
	if (allocates_in_domains(lv, opts))
		return INACTIVE_BY_CLVMD;
	if (needs_copies || (lv->is_linear && linear_gets_copies(lv, opts)))
		return INACTIVE_BY_CLVMD;
	if (stacks_mirror(lv, opts) && options_allow_activation(opts) && clvmd_is_running())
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

	return opts->positional_count && !opts_has_any(opts, "help longhelp version") &&
	       change_find(opts, 0, &lv) && vg_lv_is_ours(&lv) && !lv.is_active_here &&
	       (origin_read(&lv, opts, &origin) != STOCK_OK ||
		origin_refuses(&origin, opts, DO_STACK_PLAIN));
}

int inactive_activate(const struct vg_lv *lv, const struct opts *opts)
{
	/* Without the module, only an exclusive origin can have snapshots. */
	bool is_exclusive = lv->is_cow_origin && access(MODULE_DIR, F_OK);

	if (!lv->is_mirror && !lv->is_cow_origin)
		return act_stock("lvchange", "-Kasy", lv, opts);
	if (clvmd_activate(lv, is_exclusive ? CLVMD_EXCLUSIVE : CLVMD_LOCAL, CLVMD_READ_WRITE,
			   "degraded"))
		return STOCK_FAILED;
	return STOCK_OK;
}

int inactive_deactivate(const struct vg_lv *lv, const struct opts *opts)
{
	if (vg_lv_mode_here(lv) != VG_LV_CLUSTERED)
		return act_stock("lvchange", "-an", lv, opts);
	return clvmd_deactivate(lv->vg, lv->lv, CLVMD_LOCAL) ? STOCK_FAILED : STOCK_OK;
}
