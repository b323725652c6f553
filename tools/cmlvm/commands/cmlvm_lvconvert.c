/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_lvconvert.c - lvconvert: finds the LV that decides the route. */
#include <stdio.h>

#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_convert_route.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"

/* Of several LVs, one that clvmd runs decides the route, and otherwise the last. */
static bool lv_find(const struct opts *opts, struct vg_lv *lv)
{
	bool is_found = false;

	if (!convert_takes_lvs(opts))
		return opts->positional_count && change_find(opts, 0, lv);
	for (size_t i = 0; i < opts->positional_count && !(is_found && change_is_live(lv)); i++)
		is_found |= change_find(opts, i, lv);
	return is_found;
}

struct route lvconvert_plan(struct planning *p)
{
	if (convert_may_run_elsewhere(p->opts) && lv_is(p, LV_OWNED_ELSEWHERE))
		return ROUTE(&step_forward);
	return lv_ops_of(p->lv)->convert(p);
}

/* Plain LVM would activate the pool with its own tables, whichever node runs it. */
static bool fills_our_pool(const struct vg_lv *lv, const struct opts *opts)
{
	const char *name = opts_value(opts, "thinpool");
	struct lv_path path;
	struct vg_lv pool;

	if (!name || !resolve_lv(name, lv->vg, &path) ||
	    !change_find_in(opts, path.vg, path.lv, &pool) || !pool.thin)
		return false;
	(void)fprintf(stderr, "  lvconvert cannot add to %s/%s. Make %s read-only, and clone it: "
		      "lvcreate -s %s/%s --thinpool %s\n", pool.vg, pool.lv, lv->lv, lv->vg, lv->lv,
		      pool.lv);
	return true;
}

int cmd_lvconvert(struct opts *opts)
{
	struct task task = { .opts = opts };
	int code = snapshot_merge(opts);

	if (code != SNAPSHOT_PASS)
		return code;
	if (!lv_find(opts, &task.lv))
		return stock_exec(opts->argv);
	if (fills_our_pool(&task.lv, opts))
		return STOCK_FAILED;
	if (task.lv.lock == VG_LOCK_DLM && opts_has(opts, "mirrors") && settings_load(opts))
		return STOCK_FAILED;
	convert_type_complete(&task.lv, settings_string("global/mirror_segtype_default", ""), opts);
	return task_run(&task, lvconvert_plan);
}
