/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_properties.h"

#include <stdio.h>

#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_resync.h"
#include "tools/cmlvm/types/mirror/cmlvm_writemostly.h"
#include "tools/common/cmlvm_ask.h"

const char *skip_tag_removal(const struct opts *opts)
{
	const char *skip = opts_value(opts, "setactivationskip");

	return skip && *skip == 'y' ? "--deltag=" STALE_TAG_SKIP : NULL;
}

static int metadata_change(struct task *task)
{
	const struct opts *opts = task->opts;
	const struct vg_lv *lv = &task->lv;
	ARGS_AUTO words = args_of("lvchange");
	int code;

	opts_emit_only(opts, OPTS_LV_PROPERTIES " autobackup yes force test " OPTS_EVERYWHERE,
		       &words);
	if (skip_tag_removal(opts))
		args_add(&words, skip_tag_removal(opts));
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	code = act_run(lv, &words, opts);
	stock_messages_print(STOCK_SHOW_ALL);
	if (code == STOCK_OK && opts_has(opts, "minor"))
		fprintf(stderr, "  WARNING: --minor: %s/%s gets that device number only when it is "
			"activated exclusively (-aey).\n", lv->vg, lv->lv);
	return code;
}

/* As in LVM, a device gets a new number by being activated again. */
static int number_change(struct task *task)
{
	const struct opts *opts = task->opts;
	const struct vg_lv *lv = &task->lv;
	int code;

	if (!opts_has_any(opts, "yes force") &&
	    !ask_yes("Logical volume %s/%s will be deactivated temporarily. Continue", lv->vg,
		     lv->lv)) {
		fprintf(stderr, "  %s/%s device number not changed.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	interrupts_defer();
	if (clvmd_deactivate(lv->vg, lv->lv, CLVMD_LOCAL))
		return STOCK_FAILED;
	code = metadata_change(task);
	return act_shared(lv, CLVMD_EXCLUSIVE, opts) ? STOCK_FAILED : code;
}

static int live_change(struct task *task)
{
	const struct change_edit edit = {
		.without = "activate refresh resync monitor poll ignoremonitoring select",
		.word = skip_tag_removal(task->opts),
	};
	struct opts one = *task->opts;

	one.positional_count = 0;	/* The other arguments are LVs, and not PVs. */
	if (change_is_refused(&task->lv, &one))
		return STOCK_FAILED;
	return change_run("lvchange", &one, &edit, &task->lv, (struct lv_change){});
}

static int writemostly(struct task *task)
{
	return writemostly_change(&task->lv, task->opts);
}

static int scrub(struct task *task)
{
	return syncaction_start(&task->lv, task->opts);
}

static const struct step step_set_in_metadata = { "set", STEP_RUNS_HERE, metadata_change };
static const struct step step_set_number = { "set-number", STEP_RUNS_HERE, number_change };
static const struct step step_set_live = { "set-live", STEP_RUNS_HERE, live_change };
static const struct step step_writemostly = { "writemostly", STEP_RUNS_HERE, writemostly };
static const struct step step_scrub = { "scrub", STEP_RUNS_HERE, scrub };

static const struct step *properties_step(struct planning *p)
{
	const struct opts *opts = p->opts;

	if (!opts_has_any(opts, OPTS_LV_PROPERTIES))
		return &step_nothing;
	if (opts_has(opts, "minor") && !opts_has(opts, "test") && lv_is(p, LV_LIVE))
		return &step_set_number;
	if (opts_has_any(opts, OPTS_LIVE) && lv_is(p, LV_LIVE))
		return &step_set_live;
	return &step_set_in_metadata;
}

struct route mirror_change_plan(struct planning *p)
{
	const struct opts *opts = p->opts;

	if (opts_has_any(opts, "resync " OF_RAID " " WRITEMOSTLY_OPTS))
		rules_apply(p, DO_MIRROR_OPTION);
	if (opts_has_any(opts, REBUILD))
		rules_apply(p, DO_RAID_OPTION);
	if (opts_has_any(opts, OF_DEVICE))
		rules_apply(p, DO_SET_NUMBER);
	if (opts_has(opts, "permission"))
		rules_apply(p, DO_SET_PERMISSION);
	if (opts_has_any(opts, SYNCACTION_OPTS))
		return ROUTE(&step_scrub);
	return ROUTE(opts_has_any(opts, WRITEMOSTLY_OPTS) ? &step_writemostly : NULL,
		     properties_step(p), opts_has(opts, "resync") ? &step_resync : NULL);
}
