/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_pool_ops.c - the operations (lv_ops.h) of a thin pool.
 *
 * What concerns its size or its legs is done to its two mirrors, as to any others.
 */
#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"
#include "tools/common/cmlvm_ask.h"

#define DATA		"_tdata"
#define METADATA	"_tmeta"

/* ---- activation ---- */

static int mirrors_start(struct open_pool *p, const void *)
{
	int code = pool_start(p);

	p->keeps_mirrors |= code == STOCK_OK;
	return code;
}

/* As in LVM, a pool stays for as long as a volume needs it. */
static int mirrors_stop(struct open_pool *p, const void *)
{
	p->keeps_mirrors = false;
	return STOCK_OK;
}

/* An active pool has its mirrors on this node. Its device comes with the first volume. */
static int activate(const struct vg_lv *lv, enum opt_activation activation, const struct opts *opts)
{
	if (activation == OPT_ACT_AUTO || act_is_skipped(lv, activation, opts) ||
	    act_is_dry_run(lv, opts))
		return STOCK_OK;
	return pool_work(lv, opts, opt_activation_is_off(activation) ? mirrors_stop : mirrors_start,
			 NULL);
}

/* ---- commands for its mirrors ---- */

/* Runs the user's command for one mirror, with the further arguments as PVs. */
static int mirror_run(const struct task *task, const char *suffix, const char *without,
		      const char *size, bool has_pvs)
{
	ARGS_AUTO words = args_of(task->opts->argv[0]);

	opts_emit_without(task->opts, without, &words);
	if (size)
		args_addf(&words, "--size=%s", size);
	args_addf(&words, "%s/%s%s", task->lv.vg, task->lv.lv, suffix);
	if (has_pvs)
		opts_emit_positional(task->opts, 1, &words);
	return spawn_wait("/proc/self/exe", &words);
}

static int resize_run(struct task *task)
{
	const struct opts *opts = task->opts;
	const char *metadata_size = opts_value(opts, "poolmetadatasize");
	POOL_RECORD_AUTO record = {};
	struct cm_errmsg err;
	int code = STOCK_OK;

	if (metadata_size)
		code = mirror_run(task, METADATA, "size extents poolmetadatasize", metadata_size,
				  true);
	if (code == STOCK_OK && (!metadata_size || opts_has_any(opts, "size extents")))
		code = mirror_run(task, DATA, "poolmetadatasize", NULL, true);
	if (code == STOCK_OK && !pool_record_read(task->lv.dm_uuid, &record) &&
	    pool_settle(task->lv.dm_uuid, &err))
		(void)fprintf(stderr, "  WARNING: %s/%s does not use its new space yet: %s.\n",
			      task->lv.vg, task->lv.lv, err.text);
	return code;
}

/*
 * Only clvmd converts these mirrors, so they have to be active. One of them may have nothing to
 * repair, or no leg on the PV that is to be replaced.
 */
static int convert_run(struct task *task)
{
	const struct vg_lv *lv = &task->lv;
	const struct opts *opts = task->opts;
	bool joins = !lv->is_active_here && !opts_has(opts, "test");
	int code = joins ? pool_work(lv, opts, mirrors_start, NULL) : STOCK_OK;

	if (code != STOCK_OK)
		return code;
	code = mirror_run(task, METADATA, "", NULL, true);
	code = stock_worst(code, mirror_run(task, DATA, "", NULL, true));
	if (opts_has(opts, "repair") && !opts_has_any(opts, "force usepolicies test"))
		code = stock_worst(code, pool_repair(lv, opts));
	return joins ? stock_worst(code, pool_work(lv, opts, mirrors_stop, NULL)) : code;
}

static int refresh_run(struct task *task)
{
	const struct vg_lv *lv = &task->lv;

	for (int i = 0; i < 2; i++) {
		char name[VG_NAME_MAX + sizeof(DATA)];

		(void)snprintf(name, sizeof(name), "%s%s", lv->lv, i ? DATA : METADATA);
		if (clvmd_is_active(lv->vg, name) && clvmd_refresh(lv->vg, name))
			return STOCK_FAILED;
	}
	return STOCK_OK;
}

static int drop_lost(const struct vg_lv *lv, const struct opts *opts, bool is_trial)
{
	struct vg_lv data, metadata;

	return pool_find_mirror(lv, DATA, opts, &data) ?:
	       pool_find_mirror(lv, METADATA, opts, &metadata) ?:
	       mirror_drop_lost(&metadata, opts, is_trial) ?:
	       mirror_drop_lost(&data, opts, is_trial);
}

void pools_replace_by_mirrors(struct vg_lvs *lvs, const struct opts *opts)
{
	for (size_t i = 0, count = lvs->count; i < count; i++) {
		struct vg_lv data, metadata;

		if (lvs->lv[i].thin != VG_THIN_POOL ||
		    pool_find_mirror(&lvs->lv[i], DATA, opts, &data) ||
		    pool_find_mirror(&lvs->lv[i], METADATA, opts, &metadata))
			continue;
		lvs->lv[i] = data;
		(void)vg_lvs_add(lvs, &metadata);
	}
}

/* ---- changes of a pool that no node uses ---- */

/* Nodes may still run its mirrors, to heal them or after the pool's own activation. */
static int stop_everywhere(const struct vg_lv *lv, const struct opts *opts)
{
	struct lv_user user;

	if (users_find_any(lv->dm_uuid, &user)) {
		(void)fprintf(stderr, "  %s/%s has active volumes on %s.\n", lv->vg, lv->lv,
			      user.name);
		return STOCK_FAILED;
	}
	for (int i = 0; i < 2; i++) {
		char name[VG_NAME_MAX + sizeof(DATA)];

		(void)snprintf(name, sizeof(name), "%s%s", lv->lv, i ? DATA : METADATA);
		if (clvmd_is_active(lv->vg, name) && clvmd_deactivate(lv->vg, name, CLVMD_ALL))
			return STOCK_FAILED;
	}
	if (!in_use_check(lv, opts, true))
		return STOCK_OK;
	(void)fprintf(stderr, "  LV locked by other host: %s/%s\n", lv->vg, lv->lv);
	return STOCK_FAILED;
}

static int rename_run(struct task *task)
{
	const struct vg_lv *lv = &task->lv;
	POOL_RECORD_AUTO record = {};
	ARGS_AUTO words = {};
	int code = precheck_command("lvrename", task->opts);

	if (code == STOCK_OK && !pool_record_read(lv->dm_uuid, &record) && record.volume_count) {
		(void)fprintf(stderr, "  Deactivate the volumes of %s/%s before you rename it.\n",
			      lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	if (code == STOCK_OK && !opts_has(task->opts, "test"))
		code = stop_everywhere(lv, task->opts);
	opts_emit_positional(task->opts, 0, &words);
	return code ?: thin_run_on_metadata(lv, task->opts, "lvrename", &words);
}

/* Sets the number of volumes that the user has agreed to lose. */
static int volumes_stop(struct open_pool *p, const void *ctx)
{
	size_t *const *confirmed = ctx;
	const struct vg_lv *lv = p->lv;
	struct pool_record *record = &p->task.record;
	int code = STOCK_OK;

	if (p->pool->volume_count && !opts_has_any(p->opts, "yes force") &&
	    !ask_yes("Removing pool %s/%s will remove %zu dependent volume(s). Proceed", lv->vg,
		     lv->lv, p->pool->volume_count)) {
		(void)fprintf(stderr, "  Logical volume %s/%s not removed.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	**confirmed = p->pool->volume_count;
	while (code == STOCK_OK && record->volume_count)
		code = pool_volume_release(p, strdupa(record->volume->dm_uuid));
	return code;
}

/* Another node may add a volume until this one has the pool's lock. */
static int stopped_remove(const struct vg_lv *lv, const struct opts *opts, size_t confirmed)
{
	const struct vg_model *model = metadata_model(lv->vg, opts);
	ARGS_AUTO words = args_of("--force");
	THIN_POOL_AUTO *pool = NULL;
	struct cm_errmsg err;

	if (!model)
		return STOCK_FAILED;
	if (thin_pool_from_tree(model->tree, lv->vg, lv->lv, &pool, &err) ||
	    pool->volume_count > confirmed) {
		(void)fprintf(stderr, "  %s/%s has changed meanwhile, and stays.\n", lv->vg,
			      lv->lv);
		return STOCK_FAILED;
	}
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	return thin_run_on_metadata(lv, opts, "lvremove", &words);
}

static int others_stop(const struct vg_lv *pool, const struct opts *opts)
{
	VG_LVS_AUTO lvs = {};
	int code;

	if (!users_find_any(pool->dm_uuid, &(struct lv_user){}))
		return STOCK_OK;
	code = vg_lvs_find_named(opts, &(const char *){ pool->vg }, 1, &lvs);
	for (const struct vg_lv *lv = lvs.lv; lv < lvs.lv + lvs.count; lv++)
		if (lv->thin == VG_THIN_VOLUME && !strcmp(lv->pool_dm_uuid, pool->dm_uuid))
			code = code ?: volume_others_stop(lv);
	return code;
}

static int remove_run(struct task *task)
{
	const struct vg_lv *lv = &task->lv;
	const struct vg_model *model = metadata_model(lv->vg, task->opts);
	size_t confirmed = SIZE_MAX;

	/* The same command may have removed it with its last volume. */
	if (model && !vg_model_lv(model, lv->lv))
		return STOCK_OK;
	if (!opts_has(task->opts, "test") &&
	    (pool_work(lv, task->opts, volumes_stop, &(size_t *){ &confirmed }) ||
	     others_stop(lv, task->opts) || stop_everywhere(lv, task->opts)))
		return STOCK_FAILED;
	return stopped_remove(lv, task->opts, confirmed);
}

void pool_remove_if_empty(const struct vg_lv *lv, const struct opts *opts)
{
	struct vg_lv pool;

	if (!pool_find(lv, opts, &pool) && !stop_everywhere(&pool, opts))
		(void)stopped_remove(&pool, opts, 0);
}

/* ---- the plans ---- */

static const struct step step_resize = { "resize", STEP_RUNS_HERE, resize_run };
static const struct step step_convert = { "convert", STEP_RUNS_HERE, convert_run };
static const struct step step_renew = { "refresh", STEP_RUNS_HERE, refresh_run };
static const struct step step_rename = { "rename", STEP_RUNS_HERE, rename_run };
static const struct step step_remove = { "remove", STEP_RUNS_HERE, remove_run };

static struct route change_plan(struct planning *p)
{
	if (thin_change_is_unsupported(p->opts) || opts_has(p->opts, "permission"))
		return REFUSAL("This option of lvchange does not apply to the thin pool {lv}. Its "
			       "mirrors are {lv}" DATA " and {lv}" METADATA ".");
	return ROUTE(opts_has_any(p->opts, OPTS_LV_PROPERTIES) ? &step_thin_properties :
								 &step_nothing);
}

static struct route pool_refresh_plan(struct planning *)
{
	return ROUTE(&step_renew);
}

static struct route convert_plan(struct planning *p)
{
	if (opts_has(p->opts, "splitmirrors") ||
	    (opts_has(p->opts, "type") && !opts_is(p->opts, "type", "mirror")) ||
	    !opts_has_any(p->opts, "mirrors mirrorlog regionsize repair replace"))
		return REFUSAL("{lv} is a thin pool: only its legs and logs can be converted.");
	return ROUTE(&step_convert);
}

static struct route resize_plan(struct planning *p)
{
	if (resize_is_reduction(p->opts))
		return REFUSAL("Thin pool {lv} cannot be reduced in size.");
	if (opts_has(p->opts, "usepolicies"))
		return REFUSAL("clvmd extends thin pool {lv} by itself. Give a size to extend it "
			       "now.");
	return ROUTE(&step_resize);
}

static struct route rename_plan(struct planning *)
{
	return ROUTE(&step_rename);
}

static struct route remove_plan(struct planning *p)
{
	return ROUTE(lv_is(p, LV_POOL_ELSEWHERE) ? &step_forward : &step_remove);
}

static enum join_mode join_mode(const struct vg_lv *)
{
	return JOIN_SHARED;
}

const struct lv_ops pool_ops = {
	.change = change_plan,
	.refresh = pool_refresh_plan,
	.convert = convert_plan,
	.resize = resize_plan,
	.rename = rename_plan,
	.remove = remove_plan,
	.probe = thin_probe,
	.activate = activate,
	.monitor = thin_monitor,
	.drop_lost = drop_lost,
	.join_mode = join_mode,
};
