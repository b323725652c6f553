/* SPDX-License-Identifier: GPL-2.0-only */
#include <string.h>

#include "lib/metadata/pool_layer.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/commands/cmlvm_run.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/ops/lv_ops.h"
#include "tools/cmlvm/types/mirror/cmlvm_properties.h"
#include "tools/cmlvm/types/mirror/cmlvm_syncaction.h"
#include "tools/cmlvm/types/mirror/cmlvm_writemostly.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"

/* Here ours is needed; other options touch metadata only, and stock lvm does that. */
#define CONCERNING \
	"activate refresh resync monitor poll " OF_RAID " " RELOADING " " WRITEMOSTLY_OPTS

struct route lvchange_plan(struct planning *p)
{
	return lv_ops_of(p->lv)->change(p);
}

static int change_one(const struct vg_lv *lv, const struct opts *opts)
{
	struct opts own = *opts;
	struct task task = { .lv = *lv, .opts = &own };
	int code = join_end(opts, task_run(&task, lvchange_plan));

	if (code != STOCK_OK || opts_has_any(opts, SYNCACTION_OPTS))
		return code;
	if (opts_has(opts, "refresh") ||
	    (opts_has_any(opts, WRITEMOSTLY_OPTS) && change_is_live(&task.lv)))
		code = run_refresh(&task.lv, opts);
	return code ?: run_activate(&task.lv, opts) ?: lv_ops_of(&task.lv)->monitor(&task.lv, opts);
}

static int change_all(const struct vg_lvs *lvs, const struct opts *opts)
{
	int code = STOCK_OK;

	for (size_t i = 0; i < lvs->count; i++)
		if (vg_lv_is_ours(&lvs->lv[i]))
			code = stock_worst(code, change_one(&lvs->lv[i], opts));
	return stock_worst(code, act_stock_rest("lvchange", opts, "select", lvs));
}

/* Plain LVM would reload a pool with its own tables, and does not tag a pool's metadata. */
static bool may_change_pool(const struct opts *opts)
{
	for (size_t i = 0; i < opts->positional_count; i++)
		if (pool_layer_may_cover(basename(opts->positional[i])))
			return true;
	return opts_has_any(opts, OPTS_OF_POOL);
}

static bool is_stock(const struct opts *opts)
{
	return (!opts_has_any(opts, CONCERNING " setactivationskip") && !may_change_pool(opts)) ||
	       (!opts->positional_count && !opts_has(opts, "select"));
}

static bool any_is_refused(const struct vg_lvs *lvs, const struct opts *opts)
{
	const char *activate = opts_value(opts, "activate");

	for (size_t i = 0; opts_has(opts, "resync") && i < lvs->count; i++)
		if (lv_refuses(&lvs->lv[i], opts, DO_RESYNC))
			return true;
	for (size_t i = 0; activate && *activate == 's' && i < lvs->count; i++)
		if (lv_refuses(&lvs->lv[i], opts, DO_ACTIVATE_SHARED))
			return true;
	return false;
}

/* Stock lvm monitors and polls what is active by itself; clustered mirrors are clvmd's. */
static bool is_monitoring_of_stock(const struct vg_lvs *lvs, const struct opts *opts)
{
	if (!opts_has_any(opts, "monitor poll") ||
	    opts_has_any(opts, "activate refresh resync " OF_RAID " " RELOADING))
		return false;
	for (size_t i = 0; i < lvs->count; i++)
		if (vg_lv_is_ours(&lvs->lv[i]) && vg_lv_mode_here(&lvs->lv[i]) != VG_LV_STOCK)
			return false;
	return true;
}

static bool is_left_to_stock(const struct vg_lvs *lvs, const struct opts *opts)
{
	for (size_t i = 0; i < lvs->count && may_change_pool(opts); i++)
		if (lvs->lv[i].thin || lvs->lv[i].is_pool_mirror)
			return false;
	return (!opts_has_any(opts, CONCERNING) && !skip_tag_removal(opts)) ||
	       is_monitoring_of_stock(lvs, opts);
}

int cmd_lvchange(struct opts *opts)
{
	static const struct run_command command = {
		.is_stock = is_stock, .is_refused = any_is_refused,
		.leaves = is_left_to_stock, .run = change_all,
	};

	return run_command(&command, opts);
}

/* Plain LVM cannot refresh what clvmd runs. */
static int nodes_make(const struct vg_lvs *lvs, const struct opts *opts)
{
	ARGS_AUTO words = args_of("vgmknodes");
	int code = change_all(lvs, opts);

	opts_emit_without(opts, "refresh", &words);
	opts_emit_positional(opts, 0, &words);
	return stock_spawn(&words) ?: code;
}

static bool lacks_refresh(const struct opts *opts)
{
	return !opts_has(opts, "refresh");
}

int cmd_vgmknodes(struct opts *opts)
{
	static const struct run_command command = { .is_stock = lacks_refresh, .run = nodes_make };

	return run_command(&command, opts);
}
