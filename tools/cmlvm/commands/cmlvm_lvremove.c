/* SPDX-License-Identifier: GPL-2.0-only */
#include <stdio.h>
#include <string.h>

#include "lib/metadata/move.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/commands/cmlvm_run.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"

struct route lvremove_plan(struct planning *p)
{
	return lv_ops_of(p->lv)->remove(p);
}

static int remove_all(const struct vg_lvs *lvs, const struct opts *opts)
{
	struct opts own = *opts;
	int one, code = STOCK_OK;

	own.positional_count = 0;	/* The steps would take the other LVs for PVs. */
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++) {
		bool has_parent = vg_lv_has_parent(lv);

		/* An LV goes with its parent. */
		if (!vg_lv_is_ours(lv) || (has_parent && vg_lvs_get(lvs, lv->vg, vg_lv_top(lv))))
			continue;
		one = task_run(&(struct task){ .lv = *lv, .opts = &own, .keeps_lock = has_parent },
			       lvremove_plan);
		in_use_release_locks();
		code = stock_worst(code, one);
	}
	return stock_worst(code, act_stock_rest("lvremove", opts, "select", lvs));
}

static bool is_stock(const struct opts *opts)
{
	return !opts->positional_count && !opts_has(opts, "select");
}

/* A mirror may get the extents of plain LVM's LVs. */
static bool plain_discards_fail(const struct vg_lvs *lvs, const struct opts *opts)
{
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++)
		if (lv->lock == VG_LOCK_DLM && !vg_lv_is_ours(lv) && vg_is_degraded(lv->vg, opts) &&
		    (settings_load(opts) || mirror_defer_discards(lv, opts))) {
			stock_messages_print(STOCK_SHOW_ERRORS);
			return true;
		}
	return false;
}

int cmd_lvremove(struct opts *opts)
{
	static const struct run_command command = {
		.is_stock = is_stock, .is_refused = plain_discards_fail, .run = remove_all,
	};

	/* It has no lock, and nodes may be writing to it. */
	for (size_t i = 0; i < opts->positional_count; i++) {
		if (!strstr(opts->positional[i], MOVE_SUFFIX))
			continue;
		fprintf(stderr, "  Cannot remove %s: use pvmove --abort.\n", opts->positional[i]);
		return STOCK_FAILED;
	}
	return run_command(&command, opts);
}
