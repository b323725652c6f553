/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_exclusive.h"

#include <stdio.h>
#include <unistd.h>

#include "lib/activate/log_init.h"
#include "lib/daemon/paths.h"
#include "lib/lvm/autoextend.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_users.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"

#define COMMAND_WAIT_S 60U

/* Not one that plain LVM is converting or has extended beyond its log. */
static bool can_run(const struct vg_lv *lv, const struct opts *opts, bool *has_mirrored_log)
{
	struct cm_errmsg ignored;
	MIR_AUTO *mir = NULL;
	const struct vg_model *model = metadata_model(lv->vg, opts);
	bool is_possible = !model ||
			   (!mir_from_text(model->text, lv->vg, lv->lv, &mir, &ignored) &&
			    !log_check_room(mir, &ignored));

	*has_mirrored_log = mir && mir->log_count > 1;
	return is_possible;
}

bool exclusive_protects_snapshots(const struct vg_lv *lv, const struct opts *opts)
{
	struct autoextend_policy policy;

	if (!(lv->is_linear || lv->is_mirror) || access(MODULE_DIR, F_OK) ||
	    (!settings_tree() && settings_load(opts) != STOCK_OK))
		return false;
	policy = autoextend_policy_of(settings_tree());
	return autoextend_is_on(&policy);
}

bool exclusive_needs_clvmd(const struct vg_lv *lv, const struct opts *opts)
{
	enum vg_lv_mode mode = vg_lv_mode_here(lv);
	bool has_mirrored_log;

	if (hand_over_is_requested())
		return false;
	if (mode == VG_LV_CLUSTERED || lv->is_moving)
		return mode != VG_LV_STOCK;
	if (!lv->is_mirror)
		return mode == VG_LV_INACTIVE &&
		       ((lv->is_cow_origin && exclusive_protects_snapshots(lv, opts)) ||
			stores_are_mirrored(lv, opts, NULL)) && clvmd_is_running();
	if (!can_run(lv, opts, &has_mirrored_log)) {
		(void)fprintf(stderr, "  WARNING: Only plain LVM can run %s/%s; lvchange -asy "
			      "tells why.\n", lv->vg, lv->lv);
		return false;
	}
	/* The other cases have always worked without the daemons. */
	if (clvmd_is_running() || (has_mirrored_log && !lv->has_snapshots && mode != VG_LV_STOCK))
		return true;
	(void)fprintf(stderr, "  WARNING: clvmd is not running, so plain LVM runs %s/%s.\n", lv->vg,
		      lv->lv);
	return false;
}

int exclusive_take_over(const struct vg_lv *lv)
{
	return clvmd_request("activate", lv->vg, lv->lv, " scope=local own=take-over");
}

int exclusive_activate(const struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts)
{
	struct shared_activation plan;
	int r;

	if (vg_lv_mode_here(lv) == VG_LV_STOCK) {	/* it is exclusive either way */
		if (exclusive_take_over(lv))
			(void)fprintf(stderr, "  WARNING: Plain LVM still runs %s/%s.\n", lv->vg,
				      lv->lv);
		return 0;
	}
	r = act_shared_plan(lv, scope == CLVMD_LOCAL_AUTO ? scope : CLVMD_EXCLUSIVE, opts, &plan);
	if (r || plan.is_excluded)
		return r;
	if (scope == CLVMD_LOCAL_AUTO)
		plan.scope = CLVMD_EXCLUSIVE_AUTO;
	/* The deactivation would fail that node's command. A move goes on here, however. */
	if (scope == CLVMD_ALL && !lv->is_active_here && !lv->is_moving &&
	    clvmd_is_active(lv->vg, lv->lv))
		(void)users_await_temporary(lv, COMMAND_WAIT_S, true);
	if (scope == CLVMD_ALL && !clvmd_is_exclusive(lv->vg, lv->lv))
		r = clvmd_request("deactivate", lv->vg, lv->lv, " scope=all own=keep");
	/* Also if it is exclusive already: that cancels a pending rollback. */
	return r ? r : act_shared_run(lv, &plan, opts);
}

int exclusive_share(const struct vg_lv *lv, const struct shared_activation *plan,
		    const struct opts *opts)
{
	int r = 0;

	if (plan->is_excluded)
		return 0;
	if (plan->scope == CLVMD_ALL)	/* the other nodes cannot lock it before that */
		r = clvmd_activate(lv, CLVMD_LOCAL, plan->access, NULL);
	if (!r)
		r = act_shared_run(lv, plan, opts);
	if (r && !clvmd_activate(lv, CLVMD_EXCLUSIVE, plan->access, NULL))
		(void)fprintf(stderr, "  %s/%s is active on this node only, as before.\n", lv->vg,
			      lv->lv);
	return r;
}
