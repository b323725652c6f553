/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_activate.c - lvchange -a of an origin or snapshot.
 *
 * The option means what it would without snapshots. For a linear or striped origin it therefore
 * concerns this node only, and only -asy is shared.
 */
#include <stdio.h>
#include <unistd.h>

#include "lib/activate/private_devices.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/types/mirror/cmlvm_act.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"
#include "tools/common/cmlvm_ask.h"

static int plain_change(const struct origin *origin, const struct opts *opts)
{
	char option[16];

	(void)snprintf(option, sizeof(option), "-a%s", opts_value(opts, "activate"));
	return act_stock("lvchange", option, &origin->lv, opts);
}

static bool wants_shared(const struct origin *origin, enum opt_activation activation)
{
	if (origin->lv.is_asked_shared)
		return true;
	if (!origin->lv.is_mirror || origin->lv.is_moving_plain ||
	    activation == OPT_ACT_EXCLUSIVE ||
	    (origin->is_merging && activation == OPT_ACT_AUTO))	/* the boot must not wait */
		return false;
	return !clvmd_is_exclusive(origin->lv.vg, origin->lv.lv) &&
	       (!access(MODULE_DIR, F_OK) || change_is_live(&origin->lv));
}

static bool is_active_for_user(const struct vg_lv *lv)
{
	return lv->is_active_here && !private_devices_exist(lv->dm_uuid);
}

/* Only an explicit -aey of a mirror takes it from the other nodes. */
static int activate_exclusive(const struct vg_lv *lv, enum opt_activation activation,
			      const struct opts *opts)
{
	if (activation == OPT_ACT_AUTO)
		return is_active_for_user(lv) ? STOCK_OK :
						act_exclusive(lv, CLVMD_LOCAL_AUTO, opts);
	if (activation == OPT_ACT_EXCLUSIVE && lv->is_mirror)
		return act_change(lv, activation, opts);
	return act_exclusive(lv, CLVMD_LOCAL, opts);
}

static int origin_change(struct origin *origin, enum opt_activation activation,
			 const struct opts *opts)
{
	const struct vg_lv *lv = &origin->lv;

	/* The next activation starts the merge at once. A shutdown must not fail for it. */
	if (opt_activation_is_off(activation) && lv->lock == VG_LOCK_DLM)
		(void)snapshot_merge_renew_room(origin, opts);
	if (!vg_lv_is_ours(lv))
		return plain_change(origin, opts);
	if (opt_activation_is_off(activation) && !change_is_live(lv))
		return plain_change(origin, opts);
	if (opt_activation_is_off(activation))
		return act_change(lv, lv->is_mirror ? activation : OPT_ACT_OFF_LOCAL, opts);
	if (!wants_shared(origin, activation))
		return activate_exclusive(lv, activation, opts);
	if (lv_refuses(lv, opts, DO_ACTIVATE_ORIGIN_LIVE))
		return STOCK_FAILED;
	if (origin->is_merging && snapshot_merge_finish(origin, opts) != STOCK_OK)
		return STOCK_FAILED;
	if (!lv->is_mirror && !lv->is_cow_origin)	/* that was its last snapshot */
		return plain_change(origin, opts);
	return act_change(lv, lv->is_mirror ? activation : OPT_ACT_LOCAL, opts);
}

static bool is_confirmed(const struct vg_lv *lv, const struct opts *opts)
{
	if (opts_has(opts, "yes") ||
	    ask_yes("Change of snapshot %s/%s will also change its origin %s/%s. Proceed", lv->vg,
		    lv->lv, lv->vg, lv->origin))
		return true;
	(void)fprintf(stderr, "  Logical volume %s/%s not changed.\n", lv->vg, lv->lv);
	return false;
}

int origin_activate(const struct vg_lv *lv, enum opt_activation activation,
		    const struct opts *opts)
{
	struct origin origin;
	int code = origin_read(lv, opts, &origin);

	if (code != STOCK_OK || act_is_skipped(&origin.lv, activation, opts) ||
	    opts_has(opts, "test") || precheck_dm_disabled_by(opts))
		return code;
	return origin_change(&origin, activation, opts);
}

int snapshot_activate(const struct vg_lv *lv, enum opt_activation activation,
		      const struct opts *opts)
{
	if (!act_is_named(opts, lv) ||
	    (!opt_activation_is_off(activation) && activation != OPT_ACT_EXCLUSIVE &&
	     is_active_for_user(lv) && vg_lv_mode_here(lv) == VG_LV_CLUSTERED))
		return STOCK_OK;
	return is_confirmed(lv, opts) ? origin_activate(lv, activation, opts) : STOCK_FAILED;
}
