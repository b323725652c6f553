/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_convert_route.h"

#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/types/mirror/cmlvm_convert_steps.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_plan.h"

/* ---- what the command asks for ---- */

bool convert_takes_lvs(const struct opts *opts)
{
	return opts_has_any(opts, "merge mergemirrors mergesnapshot mergethin snapshot") ||
	       opts_is(opts, "type", "snapshot");
}

bool convert_asks_for_legs(const struct opts *opts)
{
	return strtol(opts_value(opts, "mirrors") ?: "0", NULL, 10) > 0;
}

static bool asks_for_mirror(const struct opts *opts)
{
	return opts_is(opts, "type", "mirror");
}

bool convert_asks_for_redundancy(const struct opts *opts)
{
	return asks_for_mirror(opts) || convert_asks_for_legs(opts);
}

bool convert_keeps_data(const struct opts *opts)
{
	return !convert_takes_lvs(opts) && !plan_needs_plain(opts);
}

/* A RAID level keeps the data too. Pools overwrite it, and caches take other LVs. */
bool convert_may_run_elsewhere(const struct opts *opts)
{
	const char *type = opts_value(opts, "type") ?: "";
	struct opts rest;
	bool is_safe;

	if (strncmp(type, "raid", strlen("raid")) != 0 && strcmp(type, "striped") != 0)
		return convert_keeps_data(opts);
	opts_without(opts, "type", &rest);
	is_safe = convert_keeps_data(&rest);
	free(rest.given);
	return is_safe;
}

static bool changes_shape(const struct opts *opts)
{
	if (opts_has(opts, "type"))
		return opts_is(opts, "type", "mirror linear");
	return opts_has_any(opts, "mirrors mirrorlog corelog splitmirrors");
}

static bool needs_log_copies(const struct opts *opts)
{
	return changes_shape(opts) && opts_is(opts, "mirrorlog", "mirrored");
}

/* The way back to a single log or a linear LV does not, so it works without clvmd. */
static bool chooses_log_copies(const struct opts *opts)
{
	if (opts_is(opts, "mirrors", "0") || opts_is(opts, "type", "linear"))
		return false;
	return opts_has_any(opts, "mirrors splitmirrors") || opts->positional_count > 1;
}

static bool may_remove_legs(const struct opts *opts)
{
	return opts_has_any(opts, "repair splitmirrors") ||
	       (opts_has(opts, "type") && !asks_for_mirror(opts)) ||
	       (opts_has(opts, "mirrors") && !convert_asks_for_legs(opts));
}

/* With --force, a repair only removes what is lost. */
static bool repairs_fully(const struct opts *opts)
{
	return opts_has(opts, "repair") && !opts_has(opts, "force");
}

/* ---- what the LV is ---- */

/* Tells whether it is a mirror in a shared VG, or could become one. A snapshot is not. */
static bool has_legs(const struct vg_lv *lv)
{
	return lv->lock == VG_LOCK_DLM && !lv->is_snapshot && (lv->is_mirror || lv->is_linear);
}

void convert_type_complete(const struct vg_lv *lv, const char *default_type, struct opts *opts)
{
	if (has_legs(lv) && convert_asks_for_legs(opts) && !opts_has(opts, "type") &&
	    convert_keeps_data(opts) &&
	    (lv->policy.mirrors || (lv->is_linear && !strcmp(default_type, "mirror"))))
		opts_set(opts, "type", "mirror");
}

/* ---- an LV that is active ---- */

/* Tells whether a linear LV that plain LVM has activated becomes a mirror under its users. */
static bool mirrors_active_linear(struct planning *p)
{
	const struct vg_lv *lv = p->lv;
	const struct opts *opts = p->opts;

	if (!lv->is_linear || lv->lock != VG_LOCK_DLM || convert_takes_lvs(opts))
		return false;
	if (opts_has(opts, "type") && !asks_for_mirror(opts))
		return false;
	if (opts_has_any(opts, "type mirrors repair") && lv_is(p, LV_LOCKED_SHARED))
		return true;
	return opts_has_any(opts, "type repair") && lv->is_active_here && !lv->has_snapshots &&
	       clvmd_is_owner(p);
}

/* A mirror that was handed to plain LVM stays there, unless a policy wants its new legs placed. */
static bool needs_take_over(struct planning *p)
{
	const struct vg_lv *lv = p->lv;

	if (!has_legs(lv) || !lv->is_active_here || !(lv->is_mirror || lv->is_cow_origin))
		return false;
	if (!asks_for_mirror(p->opts) || !convert_asks_for_legs(p->opts) ||
	    !convert_keeps_data(p->opts) || opts_has(p->opts, "test") ||
	    !step_is_untried(p, &step_take_mirror) || lv_is(p, LV_PLAIN_REQUESTED))
		return false;
	return lv->policy.mirrors || (lv->is_linear && can_use_clvmd(p));
}

/* ---- an LV that is inactive ---- */

/* Plain LVM knows neither failure domains nor arrays. */
static bool places_legs(struct planning *p)
{
	const struct opts *opts = p->opts;
	bool may_add_leg = asks_for_mirror(opts);

	if (p->lv->is_mirror)
		may_add_leg = (convert_asks_for_legs(opts) && changes_shape(opts)) ||
			      repairs_fully(opts);
	return may_add_leg &&
	       (lv_is(p, LV_VG_DOMAINS) || (lv_is(p, LV_VG_ARRAYS) && can_use_clvmd(p)));
}

/* clvmd cannot activate a mirror without its log, and plain LVM cannot place the new parts. */
static bool needs_drop(struct planning *p)
{
	const struct vg_lv *lv = p->lv;
	bool is_repair = repairs_fully(p->opts);

	if (!lv->is_mirror || lv->has_snapshots || opts_has(p->opts, "test") ||
	    !(is_repair || opts_has(p->opts, "replace")))
		return false;
	if (!lv_is(p, LV_PART_MISSING) || !lv_is(p, LV_PLAIN_CAN_REPAIR))
		return false;
	if (lv_is(p, LV_LOG_LOST))
		return can_use_clvmd(p) || places_legs(p);
	/* A core log without leg states does not start either. */
	return is_repair && lv->is_core_log && !(lv_is(p, LV_HAS_LEG_STATES) && can_use_clvmd(p)) &&
	       places_legs(p);
}

/* Plain LVM has no --replace for mirrors, and its repair gives no mirrored log. */
static bool replaces_legs(struct planning *p)
{
	if (opts_has(p->opts, "replace"))
		return p->lv->is_mirror;
	if (!opts_has(p->opts, "repair") || !can_use_clvmd(p))
		return false;
	if (lv_is(p, LV_PART_MISSING) || lv_is(p, LV_LEG_DOWN))
		return lv_is(p, LV_HAS_LEG_STATES) && !lv_is(p, LV_LOG_LOST);
	return lv_is(p, LV_LACKS_LEGS);
}

/* Only an activation consults the other nodes' witnesses, and recovers the log after a crash. */
static bool prefers_join(struct planning *p)
{
	return changes_shape(p->opts) != opts_has(p->opts, "regionsize") &&
	       !plan_needs_plain(p->opts) && mirror_may_join(p);
}

/* Plain LVM would give it a single log, which is too small for a cluster. */
static bool gets_new_log(struct planning *p)
{
	const struct vg_lv *lv = p->lv;
	bool is_bare = !lv->has_snapshots;

	if (asks_for_mirror(p->opts) && (lv->is_cow_origin || (is_bare && lv->is_linear)))
		return lv->policy.mirrors || (lv->is_linear && can_use_clvmd(p));
	return is_bare && lv->is_mirror && lv->is_core_log &&
	       opts_is(p->opts, "mirrorlog", "disk") && can_use_clvmd(p);
}

/* Plain LVM would trust a stale leg, or free a log copy that must stay. */
static bool has_state_unknown_to_lvm(struct planning *p)
{
	if (opts_has(p->opts, "repair"))
		return (lv_is(p, LV_LEG_DOWN) && !lv_is(p, LV_LOG_LOST)) ||
		       !lv_is(p, LV_PLAIN_CAN_REPAIR);
	return changes_shape(p->opts) &&
	       ((chooses_log_copies(p->opts) && lv_is(p, LV_LOG_COPIES)) || lv_is(p, LV_DEGRADED));
}

static bool needs_clvmd(struct planning *p)
{
	if (gets_new_log(p))
		return true;
	if (p->lv->has_snapshots)
		return false;
	return places_legs(p) || needs_log_copies(p->opts) ||
	       (p->lv->is_mirror && has_state_unknown_to_lvm(p));
}

/* ---- the decision ---- */

/* Only plain LVM can make a mirror of an LV of another type. */
static bool yields_mirror(struct planning *p)
{
	return asks_for_mirror(p->opts) && !has_legs(p->lv) && !opts_has(p->opts, "test") &&
	       clvmd_is_owner(p);
}

static struct route plain_route(struct planning *p)
{
	const struct vg_lv *lv = p->lv;

	rules_apply(p, DO_CONVERT_BY_LVM);
	if (has_legs(lv) && !lv->has_snapshots) {
		if (needs_log_copies(p->opts))
			rules_apply(p, DO_MIRROR_LOG);
		if (!lv->is_active_here && !opts_has(p->opts, "repair"))
			rules_apply(p, DO_CHANGE_TYPE_PLAIN);
	}
	if (may_remove_legs(p->opts) && lv_is(p, LV_OURS))
		rules_apply(p, DO_UNMIRROR_PLAIN);
	return ROUTE(yields_mirror(p) ? &step_convert_and_take : &step_convert_plain);
}

/* Plans for an LV that clvmd runs on no node, and that is not to be taken over. */
static struct route idle_route(struct planning *p)
{
	bool is_inactive = has_legs(p->lv) && !p->lv->is_active_here;

	rules_apply(p, DO_CONVERT);
	if (is_inactive && needs_drop(p))
		return ROUTE(&step_drop_and_convert);
	if (is_inactive && replaces_legs(p))
		return ROUTE(&step_convert_inactive);
	if (is_inactive && prefers_join(p))
		return ROUTE(&step_join, &step_convert_inactive);
	if (p->lv->has_snapshots)
		rules_apply(p, DO_CONVERT_PLAIN);
	if (is_inactive && needs_clvmd(p))
		return ROUTE(&step_convert_inactive);
	return plain_route(p);
}

struct route mirror_convert_plan(struct planning *p)
{
	if (plan_needs_plain(p->opts))
		rules_apply(p, DO_CONVERT_BY_LVM);
	if (opts_has(p->opts, "splitmirrors"))
		rules_apply(p, DO_SPLIT);
	if (opts_has(p->opts, "corelog") || opts_is(p->opts, "mirrorlog", "core disk"))
		rules_apply(p, DO_DROP_LOG_COPY);
	if (plan_needs_plain(p->opts) && !opts_has_any(p->opts, "merge mergesnapshot") &&
	    lv_is(p, LV_EXCLUSIVE_HERE))
		return ROUTE(&step_convert_handed_over);
	if (lv_is(p, LV_LIVE) || mirrors_active_linear(p))
		return ROUTE(&step_convert);
	if (needs_take_over(p))
		return ROUTE(&step_take_mirror, &step_convert);
	return idle_route(p);
}
