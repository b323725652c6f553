/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_convert_route.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/paths.h"
#include "lib/mirror/redundancy.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_domains.h"
#include "tools/cmlvm/ops/cmlvm_exclusive.h"
#include "tools/cmlvm/ops/cmlvm_hand_over.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_plan.h"
#include "tools/cmlvm/ops/cmlvm_states.h"
#include "tools/cmlvm/ops/cmlvm_store.h"
#include "tools/cmlvm/ops/cmlvm_unshared.h"
#include "tools/cmlvm/ops/lv_check.h"

/* ---- an active LV ---- */

/* A linear LV that several nodes may write becomes a mirror under them. */
static bool is_live_linear(const struct vg_lv *lv, const struct opts *opts)
{
	const char *type = opts_value(opts, "type");

	return lv->is_linear && lv->lock == VG_LOCK_DLM &&
	       (type ? !strcmp(type, "mirror") : opts_has_any(opts, "mirrors repair")) &&
	       (vg_lv_is_locked_shared(lv, opts) ||
		(opts_has_any(opts, "type repair") && exclusive_keeps_new_mirror(lv, opts)));
}

/* Are the arguments after the first LVs, too? */
static bool takes_lvs(const struct opts *opts)
{
	const char *type = opts_value(opts, "type");

	return opts_has_any(opts, "merge mergemirrors mergesnapshot mergethin snapshot") ||
	       (type && !strcmp(type, "snapshot"));
}

static bool find_live(const struct opts *opts, struct vg_lv *lv)
{
	for (size_t i = 0; i < opts->positional_count; i++)
		if (change_find(opts, i, lv) && change_is_live(lv))
			return true;
	return false;
}

/* Only the legs or the log change, so whoever uses the LV notices nothing. */
static bool keeps_data(const struct opts *opts)
{
	return !takes_lvs(opts) && !opts_has(opts, "splitsnapshot") && !plan_needs_plain(opts);
}

/* A RAID level keeps the data, too. Pools overwrite it, and caches take other LVs. */
static bool may_forward(const struct opts *opts)
{
	const char *type = opts_value(opts, "type") ?: "";
	struct opts rest;
	bool is_safe;

	if (strncmp(type, "raid", strlen("raid")) != 0 && strcmp(type, "striped") != 0)
		return keeps_data(opts);
	opts_without(opts, "type", &rest);
	is_safe = keeps_data(&rest);
	free(rest.given);
	return is_safe;
}

static bool mirrors_plain_snapshot(const struct vg_lv *lv, const struct opts *opts)
{
	return lv->is_snapshot && keeps_data(opts) && !access(MODULE_DIR, F_OK) &&
	       strtol(opts_value(opts, "mirrors") ?: "0", NULL, 10) > 0 &&
	       exclusive_can_take_origin(lv, opts);
}

static bool changes_store(struct vg_lv *lv, const struct opts *opts)
{
	if (!keeps_data(opts))
		return false;
	return opts_has_any(opts, "mirrors repair type") ? store_find(lv, opts, lv) :
	       store_find_mirrored(lv, opts, lv);
}

/*
 * Under a mirror policy, -m means a clustered mirror also for an LV that plain LVM runs or would
 * convert. So does --type mirror for a linear origin.
 */
static bool asks_for_clustered_mirror(const struct vg_lv *lv, const struct opts *opts)
{
	const char *type = opts_value(opts, "type"), *mirrors = opts_value(opts, "mirrors");

	if (!mirrors || strtol(mirrors, NULL, 10) < 1 || (type && strcmp(type, "mirror") != 0) ||
	    opts_has(opts, "test") || lv->is_snapshot || !(lv->is_linear || lv->is_mirror) ||
	    plan_needs_plain(opts))
		return false;
	return lv->policy.mirrors ||
	       (type && lv->lock == VG_LOCK_DLM && lv->is_cow_origin && !lv->is_mirror &&
		join_is_allowed(opts) && clvmd_is_running());
}

/* ROUTE_NONE if clvmd is not to change it while it stays active. */
static enum convert_route live_route(const struct vg_lv *lv, struct opts *opts)
{
	if (change_is_live(lv) || is_live_linear(lv, opts))
		return ROUTE_LIVE;
	if (!asks_for_clustered_mirror(lv, opts))
		return ROUTE_NONE;
	opts_set(opts, "type", "mirror");
	if (!lv->is_mirror && !lv->is_cow_origin)
		return is_live_linear(lv, opts) ? ROUTE_LIVE : ROUTE_NONE;
	return lv->is_active_here && !hand_over_is_requested() ? ROUTE_TAKE_OVER : ROUTE_NONE;
}

/* ---- an LV that clvmd runs on no node ---- */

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

static enum convert_route mirror_route(const struct vg_lv *lv, const struct mirror_states *states,
				       const struct opts *opts)
{
	struct lv_check check = { .lv = lv, .opts = opts, .states = states };
	const struct leg_view *view = &states->view;
	struct cm_errmsg err;

	if (!states->mir)
		return ROUTE_PLAIN;
	if (opts_has(opts, "repair")) /* clvmd cannot activate it without a log */
		return (!leg_view_down(view) || leg_view_lacks_log(view)) &&
		       states_allow_stock_repair(states) ? ROUTE_PLAIN : ROUTE_INACTIVE;
	if (changes_shape(opts) && states->mir->log_count > 1 && chooses_copies(opts))
		return ROUTE_INACTIVE;
	if (changes_shape(opts) && !states_allow_stock(states, &err))
		return ROUTE_INACTIVE;
	return lv_check_refuses(&check, DO_CHANGE_TYPE_PLAIN) ? ROUTE_REFUSED : ROUTE_PLAIN;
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

static bool may_unmirror(const struct opts *opts)
{
	return opts_has_any(opts, "repair splitmirrors") ||
	       strcmp(opts_value(opts, "type") ?: "mirror", "mirror") != 0 ||
	       strtol(opts_value(opts, "mirrors") ?: "1", NULL, 10) <= 0;
}

static enum convert_route inactive_route(const struct vg_lv *lv, const struct opts *opts)
{
	bool needs_copies = log_copies_asked(opts) == LOG_COPIES_NEEDED && changes_shape(opts);
	struct mirror_states states;
	enum convert_route route;

	if (lv_refuses(lv, opts, DO_CONVERT_PLAIN))
		return ROUTE_REFUSED;
	if (lv->is_snapshot)
		return ROUTE_PLAIN;
	if (lv->policy.mirrors && !lv->is_active_here && opts_is(opts, "type", "mirror") &&
	    (lv->is_cow_origin || (lv->is_linear && !lv->has_snapshots)))
		return ROUTE_INACTIVE;
	if (lv->is_cow_origin && !lv->is_mirror && vg_lv_is_ours(lv) && !lv->is_active_here &&
	    opts_is(opts, "type", "mirror") && join_is_allowed(opts) && clvmd_is_running())
		return ROUTE_INACTIVE;
	if (lv->lock != VG_LOCK_DLM || lv->has_snapshots || !(lv->is_mirror || lv->is_linear))
		return ROUTE_PLAIN;
	if (needs_copies && lv_refuses(lv, opts, DO_MIRROR_LOG))
		return ROUTE_REFUSED;
	if (lv->is_active_here)
		return ROUTE_PLAIN;
	if (allocates_in_domains(lv, opts))
		return repairs_lost_log(lv, opts) ? ROUTE_REPAIR_IN_STEPS : ROUTE_INACTIVE;
	/* Without --type, LVM makes it a raid1 LV. A new disk log needs room for all nodes. */
	if (needs_copies || ((lv->is_linear ? opts_is(opts, "type", "mirror") :
			      lv->is_core_log && opts_is(opts, "mirrorlog", "disk")) &&
			     join_is_allowed(opts) && clvmd_is_running()))
		return ROUTE_INACTIVE;
	if (states_read(lv, opts, &states) != STOCK_OK)
		return ROUTE_REFUSED;
	route = mirror_route(lv, &states, opts);
	mir_free(states.mir);
	return route;
}

/* ---- the decision ---- */

static enum convert_route not_live_route(const struct vg_lv *lv, const struct opts *opts,
					 enum convert_route failed)
{
	enum convert_route route;

	if (failed < ROUTE_JOIN) {
		if (lv_refuses(lv, opts, DO_CONVERT) || unshared_refuses(lv, opts) ||
		    (takes_lvs(opts) && inactive_origin_refuses(opts)))
			return ROUTE_REFUSED;
		if (!*lv->lv)
			return ROUTE_PLAIN;
		if (replaces_legs(lv, opts))
			return ROUTE_INACTIVE;
		if (changes_shape(opts) != opts_has(opts, "regionsize") && !plan_needs_plain(opts))
			return ROUTE_JOIN;
	}
	route = inactive_route(lv, opts);
	if (route == ROUTE_PLAIN && vg_lv_is_ours(lv) && may_unmirror(opts) &&
	    lv_refuses(lv, opts, DO_UNMIRROR_PLAIN))
		return ROUTE_REFUSED;
	return route;
}

enum convert_route convert_route(struct vg_lv *lv, struct opts *opts, enum convert_route failed)
{
	enum convert_route route = ROUTE_NONE;

	if (failed < ROUTE_OTHER_NODE) {
		if (hand_over_is_needed(opts, lv))
			return ROUTE_HAND_OVER;
		if (takes_lvs(opts) && find_live(opts, lv))
			return lv_refuses(lv, opts, DO_CONVERT_LIVE) ? ROUTE_REFUSED : ROUTE_LIVE;
		if (!takes_lvs(opts) && opts->positional_count && change_find(opts, 0, lv) &&
		    may_forward(opts))
			return ROUTE_OTHER_NODE;
	}
	if (failed < ROUTE_TAKE_ORIGIN && mirrors_plain_snapshot(lv, opts))
		return ROUTE_TAKE_ORIGIN;
	if (failed < ROUTE_TAKE_OVER && *lv->lv) {
		if (changes_store(lv, opts))
			return ROUTE_STORE;
		route = takes_lvs(opts) ? ROUTE_NONE : live_route(lv, opts);
	}
	if (route == ROUTE_LIVE && lv_refuses(lv, opts, DO_CONVERT_LIVE))
		return ROUTE_REFUSED;
	return route ?: not_live_route(lv, opts, failed);
}
