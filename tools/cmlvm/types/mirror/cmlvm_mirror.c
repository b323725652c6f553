/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"

#include "lib/activate/former_mirror.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_act.h"

static int join(struct task *task)
{
	return join_try(&task->lv, task->opts) ? STOCK_OK : STEP_DECLINED;
}

const struct step step_join = { "join", STEP_PREPARES, join };

/* A core log without stale marks has nothing to keep, and would start a full copy. */
bool mirror_may_join(struct planning *p)
{
	const struct vg_lv *lv = p->lv;

	return lv->is_mirror && !lv->is_store && !lv->is_active_here &&
	       (!lv->is_core_log || lv->is_marked) && step_is_untried(p, &step_join) &&
	       lv_is(p, LV_OURS) && lv_is(p, LV_MAY_JOIN) && clvmd_is_owner(p);
}

bool mirror_may_be_plain(const struct vg_lv *lv)
{
	return lv->is_linear || (lv->is_mirror && hand_over_is_requested());
}

void mirror_note_former(struct vg_lv *lv)
{
	lv->is_former_mirror = !lv->is_mirror && !lv->has_snapshots && !vg_lv_is_ours(lv) &&
			       former_mirror_is_noted(FORMER_MIRROR_DIR, lv->dm_uuid);
}

static enum join_mode join_mode(const struct vg_lv *lv)
{
	return lv->is_mirror ? JOIN_TEMPORARY : JOIN_SHARED;
}

const struct lv_ops mirror_ops = {
	.change = mirror_change_plan,
	.refresh = mirror_refresh_plan,
	.convert = mirror_convert_plan,
	.resize = mirror_resize_plan,
	.rename = mirror_rename_plan,
	.remove = mirror_remove_plan,
	.probe = mirror_probe,
	.activate = act_change,
	.monitor = act_monitor,
	.drop_lost = mirror_drop_lost,
	.join_mode = join_mode,
	.is_known_to_lvm = true,
};
