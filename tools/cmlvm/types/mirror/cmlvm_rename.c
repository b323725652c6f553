/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_rename.c - lvrename, whose second argument is the new name. */
#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_legs.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"

/* The copies of a mirrored log have the longest names. */
static bool is_too_long(const struct vg_lv *lv, const struct opts *opts, const char *name)
{
	struct vg_lv renamed = *lv;
	struct legs legs;
	bool is_refused;

	if (vg_name_is_too_long(lv, name))
		return true;
	snprintf(renamed.lv, sizeof(renamed.lv), "%s", name);
	vg_dm_name(&renamed);
	if (strlen(renamed.dm_name) + strlen(MIR_LOG_COPY_SUFFIX) < MIR_DM_NAME_BYTES)
		return false;
	is_refused = legs_read(lv, opts, &legs) == STOCK_OK && legs.log_copy.count;
	if (is_refused)
		fprintf(stderr, "  New logical volume name \"%s\" is too long for the devices of a "
			"mirrored log.\n", name);
	legs_free(&legs);
	return is_refused;
}

static int name_check(struct task *task, bool is_live)
{
	struct opts *opts = task->opts;
	struct vg_lv data = task->lv;
	int code = precheck_command("lvrename", opts);

	if (code == STOCK_OK &&
	    (store_find_mirrored(&task->lv, opts, &data) || data.is_mirror || is_live) &&
	    is_too_long(&data, opts, basename(opts->positional[1])))
		return STOCK_FAILED;
	return code;
}

static int rename_live(struct task *task)
{
	int code = name_check(task, true);

	if (code != STOCK_OK)
		return code;
	if (change_is_refused(&task->lv, task->opts))
		return STOCK_FAILED;
	return change_run("lvrename", task->opts, NULL, &task->lv, (struct lv_change){});
}

static int rename_inactive(struct task *task)
{
	return name_check(task, false) ?: inactive_change(&task->lv, task->opts);
}

static const struct step step_live = { "rename", STEP_RUNS_HERE, rename_live };
static const struct step step_inactive = { "change-inactive", STEP_RUNS_HERE, rename_inactive };

struct route mirror_rename_plan(struct planning *p)
{
	if (lv_is(p, LV_LIVE))
		return ROUTE(&step_live);
	rules_apply(p, DO_RENAME_PLAIN);
	return ROUTE(may_change_inactive(p) ? &step_inactive : &step_pass);
}
