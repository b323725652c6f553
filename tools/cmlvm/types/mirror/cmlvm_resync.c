/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_resync.h"

#include <stdio.h>

#include "lib/daemon/scrub_cluster.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_source.h"
#include "tools/common/cmlvm_ask.h"

static int tag_half_made(const struct vg_lv *lv, bool is_on, const struct opts *opts)
{
	return act_stock("lvchange", is_on ? "--addtag=" MIR_TAG_NEW : "--deltag=" MIR_TAG_NEW, lv,
			 opts);
}

static bool is_confirmed(const struct task *task, const char *before, const char *after)
{
	const struct vg_lv *lv = &task->lv;

	if (opts_has(task->opts, "yes") ||
	    ask_yes("Do you really want to %s %s/%s %s", before, lv->vg, lv->lv, after))
		return true;
	(void)fprintf(stderr, "  Logical volume %s/%s not resynced.\n", lv->vg, lv->lv);
	return false;
}

/* This is a change like others, so the mirror runs on whoever dies in it. */
static int resync_commit(struct task *task)
{
	const struct lv_change change = { .is_empty = true, .has_new_legs = true };

	return edit_commit(&task->lv, task->opts, change) ? STOCK_FAILED : STOCK_OK;
}

/* In every release, a node that lacked the mirror has it active afterwards. */
static int resync_live(struct task *task)
{
	const struct vg_lv *lv = &task->lv;

	if (!is_confirmed(task, "resynchronize all of", "from its first leg") ||
	    resync_commit(task))
		return STOCK_FAILED;
	if (lv->is_active_here || lv->is_store || lv->policy.is_local ||
	    !act_shared(lv, CLVMD_ALL, task->opts))
		return STOCK_OK;
	/* The resync has begun, so another node that cannot join is no reason for a failure. */
	(void)fprintf(stderr, "  WARNING: %s/%s is being resynchronized, but is not active on all "
		      "nodes.\n", lv->vg, lv->lv);
	return act_shared(lv, CLVMD_LOCAL, task->opts) ? STOCK_FAILED : STOCK_OK;
}

/* Writes a fresh log while no node has the mirror. A core log starts that way by itself. */
static int resync_stopped(struct task *task)
{
	const struct opts *opts = task->opts;
	const struct vg_lv *lv = &task->lv;
	enum clvmd_scope shared = lv->policy.is_local ? CLVMD_LOCAL : CLVMD_ALL;
	enum clvmd_scope scope = clvmd_is_exclusive(lv->vg, lv->lv) ? CLVMD_EXCLUSIVE : shared;
	bool was_active = clvmd_is_active(lv->vg, lv->lv), is_done = false;

	if (was_active &&
	    !is_confirmed(task, "deactivate logical volume", "on all nodes to resync it"))
		return STOCK_FAILED;
	interrupts_defer();
	/* The tag keeps every node from activating the mirror, even if this command dies. */
	if (!lv->is_core_log && tag_half_made(lv, true, opts))
		return STOCK_FAILED;
	if (clvmd_deactivate(lv->vg, vg_lv_top(lv), CLVMD_ALL))
		was_active = false;	/* It is as it was, so there is nothing to bring back. */
	else	/* Only now are the leg states final. */
		is_done = lv->is_core_log ||
			  (!source_prepare_reset(lv, opts) && !clvmd_initlog(lv));
	if ((!lv->is_core_log && tag_half_made(lv, false, opts)) ||
	    (was_active && act_shared(lv, scope, opts)))
		return STOCK_FAILED;
	return is_done ? STOCK_OK : STOCK_FAILED;
}

static int resync_plain(struct task *task)
{
	return act_stock("lvchange", "--resync", &task->lv, task->opts);
}

static int source_prepare(struct task *task)
{
	return source_prepare_reset(&task->lv, task->opts);
}

static const struct step step_plain = { "pass", STEP_PASSES, resync_plain };
static const struct step step_live = { "resync-live", STEP_RUNS_HERE, resync_live };
static const struct step step_source = { "choose-source", STEP_PREPARES, source_prepare };
static const struct step step_commit = { "resync-joined", STEP_RUNS_HERE, resync_commit };
static const struct step step_stopped = { "resync-stopped", STEP_RUNS_HERE, resync_stopped };

struct route mirror_resync_plan(struct planning *p)
{
	const struct vg_lv *lv = p->lv;

	if (lv_is(p, LV_PLAIN_HERE))
		return ROUTE(&step_plain);
	/* cmirrord remembers a core log for as long as it has a table of that shape. */
	if (!lv->is_half_made && !lv->is_core_log && lv_is(p, LV_LIVE))
		return ROUTE(&step_live);
	if (!lv->is_half_made && mirror_may_join(p))
		return ROUTE(&step_source, &step_join, &step_commit);
	return ROUTE(&step_source, &step_stopped);
}

/* The route is planned only now, because earlier steps of the command can change the mirror. */
static int resync(struct task *task)
{
	const struct opts *opts = task->opts;
	const struct vg_lv *lv = &task->lv;
	int code;

	if (precheck_dm_is_refused(lv, opts) ||
	    precheck_devices_are_refused(lv, opts, DEVICES_OF_VG))
		return STOCK_FAILED;
	if (opts_has(opts, "test"))
		return STOCK_OK;
	/* Whoever asks for this wants the data, so clvmd must not remove the LV. */
	if (lv->is_half_made && act_stock("lvchange", "--deltag=" MIR_TAG_CREATING, lv, opts))
		return STOCK_FAILED;
	code = task_run(task, mirror_resync_plan);
	if (code == STOCK_OK)
		scrub_note_repair(lv->vg, lv->dm_uuid);
	return code;
}

const struct step step_resync = { "resync", STEP_RUNS_HERE, resync };
