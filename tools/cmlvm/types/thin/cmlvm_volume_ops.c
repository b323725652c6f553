/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_volume_ops.c - the operations (lv_ops.h) of a thin volume.
 *
 * A change holds the volume's lock exclusively, so no other node has a table that it would outdate.
 * An extension needs no lock, because a table that is too short does no harm until its refresh.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/edit/thin_edit.h"
#include "lib/lvm/lvm_version.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_resize_trial.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/types/mirror/cmlvm_fs_grow.h"
#include "tools/cmlvm/types/mirror/cmlvm_fs_resize.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"
#include "tools/cmlvm/types/mirror/cmlvm_properties.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"
#include "tools/common/cmlvm_ask.h"

/* ---- what both types have ---- */

int thin_probe(struct lv_check *check, enum lv_state state)
{
	const struct vg_lv *lv = check->lv;
	struct vg_lv mirror;
	int holds = 0;

	if (state == LV_POOL_ELSEWHERE)
		return forward_pool_target(lv, check->opts, &check->owner);
	for (int i = 0; !holds && i < 2 && (state == LV_DEGRADED || state == LV_DIFFERS); i++) {
		struct lv_check below = { .lv = &mirror, .opts = check->opts };

		holds = pool_find_mirror(lv, i ? "_tmeta" : "_tdata", check->opts, &mirror) ? -1 :
			mirror_probe(&below, state);
		check->detail = below.detail;
		(void)lv_check_end(&below, NULL);
	}
	return holds;
}

/* clvmd extends a pool whatever this option says. */
int thin_monitor(const struct vg_lv *, const struct opts *)
{
	return STOCK_OK;
}

int thin_run_on_metadata(const struct vg_lv *lv, const struct opts *opts, const char *command,
			 const struct args *arguments)
{
	/* LVM says these only because it does not run the pool. */
	static const char *const noise[] = { "Activation disabled", " lock in lvmlockd" };
	ARGS_AUTO words = args_of(command, "--yes");
	int code = opts_has(opts, "test") ? STOCK_OK : metadata_begin(lv->vg, opts, EXTENTS_UNUSED);

	settings_emit(opts, "global/activation=0", &words);
	opts_emit_only(opts, "autobackup test quiet " OPTS_BUT_CONFIG, &words);
	args_add_list(&words, (const char *const *)arguments->word);
	if (code == STOCK_OK) {
		code = metadata_run(lv->vg, &words, opts);
		stock_messages_print_except(noise, CM_ARRAY_COUNT(noise));
	}
	metadata_end();
	return code;
}

bool thin_change_is_unsupported(const struct opts *opts)
{
	return opts_has_any(opts, "resync readahead " OF_DEVICE " " OF_RAID " writemostly "
				  "raidwritemostly " OPTS_OF_POOL);
}

static struct args properties_of(const struct vg_lv *lv, const struct opts *opts)
{
	struct args words = {};

	opts_emit_only(opts, OPTS_LV_PROPERTIES, &words);
	args_add_all(&words, skip_tag_removal(opts));
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	return words;
}

static int properties_set(struct task *task)
{
	ARGS_AUTO words = properties_of(&task->lv, task->opts);

	return thin_run_on_metadata(&task->lv, task->opts, "lvchange", &words);
}

const struct step step_thin_properties = { "set", STEP_RUNS_HERE, properties_set };

/* ---- activation ---- */

/* Two nodes that each used a volume of their own would take turns at the pool every second. */
static int activate_here(struct open_pool *p, const void *is_exclusive)
{
	const struct vg_lv *lv = p->lv;
	struct lv_user other;
	bool is_used_elsewhere = false;

	if (!lv->is_active_here && !pool_device_exists(lv->pool_dm_uuid))
		is_used_elsewhere = users_find_any(lv->pool_dm_uuid, &other);
	if (is_used_elsewhere && !users_find_any(lv->dm_uuid, &(struct lv_user){})) {
		(void)fprintf(stderr, "  Cannot activate %s/%s here: %s uses its pool, %s/%s. "
			      "Activate it there.\n", lv->vg, lv->lv, other.name, lv->vg, lv->pool);
		return STOCK_FAILED;
	}
	return thin_merge_finish(p) ?:
	       pool_volume_activate(p, lv->dm_uuid, *(const bool *)is_exclusive, is_used_elsewhere);
}

static int deactivate_here(struct open_pool *p, const void *)
{
	p->keeps_mirrors &= !pool_record_volume(&p->task.record, p->lv->dm_uuid);
	return pool_volume_release(p, p->lv->dm_uuid);
}

static int deactivate(const struct vg_lv *lv, bool is_everywhere, const struct opts *opts)
{
	POOL_RECORD_AUTO record = {};
	int code = is_everywhere ? volume_others_stop(lv) : STOCK_OK;

	return pool_record_read(lv->pool_dm_uuid, &record) ? code :
	       stock_worst(code, pool_work(lv, opts, deactivate_here, NULL));
}

static int activate(const struct vg_lv *lv, enum opt_activation activation, const struct opts *opts)
{
	const char *word = opts_value(opts, "activate") ?: "y";
	const bool is_exclusive = volume_is_asked_exclusive(lv->policy, word);
	struct shared_activation plan;

	if (activation == OPT_ACT_AUTO || act_is_skipped(lv, activation, opts) ||
	    act_is_dry_run(lv, opts))
		return STOCK_OK;
	if (opt_activation_is_off(activation))
		return deactivate(lv, activation == OPT_ACT_OFF && !lv->policy.is_local, opts);
	if (act_lists_apply(lv, opts, &plan))
		return STOCK_FAILED;
	if (plan.is_excluded)
		return STOCK_OK;
	if (plan.is_read_only) {
		(void)fprintf(stderr, "  activation/read_only_volume_list does not apply to the "
			      "thin volume %s/%s: use lvchange -pr.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	/* As for a mirror, -aey ends a shared activation. It takes no volume from its only user. */
	if (strchr(word, 'e') && lv->is_active_here && !lv->policy.is_local &&
	    volume_others_stop(lv))
		return STOCK_FAILED;
	return pool_work(lv, opts, activate_here, &is_exclusive) ?: volume_share(lv, word);
}

/* ---- changes that LVM makes in the metadata ---- */

struct command {
	const char *name;
	const struct args *arguments;
};

/* An active volume gets its new table under the pin, so that no move meets half of the change. */
static int command_run(struct open_pool *p, const void *ctx)
{
	const struct command *command = ctx;
	const char *dm_uuid = p->lv->dm_uuid;
	const struct pool_volume before = pool_volume_state(p, dm_uuid);
	int code = pool_volume_lock(p, dm_uuid, true);

	if (code == STOCK_OK && *before.dm_uuid)
		code = pool_claim(p);
	code = code ?: thin_run_on_metadata(p->lv, p->opts, command->name, command->arguments);
	return stock_worst(code, pool_volume_restore(p, dm_uuid, &before));
}

static int change_by(struct task *task, const char *name, const struct args *arguments)
{
	if (opts_has(task->opts, "test"))
		return thin_run_on_metadata(&task->lv, task->opts, name, arguments);
	return pool_work(&task->lv, task->opts, command_run, &(struct command){ name, arguments });
}

static int permission_set(struct task *task)
{
	ARGS_AUTO words = properties_of(&task->lv, task->opts);

	return change_by(task, "lvchange", &words);
}

static int rename_run(struct task *task)
{
	ARGS_AUTO words = {};

	opts_emit_positional(task->opts, 0, &words);
	return precheck_command("lvrename", task->opts) ?: change_by(task, "lvrename", &words);
}

static bool reduction_is_confirmed(const struct vg_lv *lv, const struct opts *opts)
{
	if (opts_has_any(opts, "yes force test"))
		return true;
	(void)fputs("  THIS MAY DESTROY YOUR DATA (filesystem etc.)\n", stderr);
	if (ask_yes("Do you really want to reduce %s/%s", lv->vg, lv->lv))
		return true;
	(void)fprintf(stderr, "  Logical volume %s/%s NOT reduced.\n", lv->vg, lv->lv);
	return false;
}

/* Returns the extents that the options ask for, or 0 for a negative or invalid size. */
static uint64_t extents_wanted(const struct vg_model *model, const struct vg_lv *lv,
			       const struct opts *opts, uint64_t *present)
{
	const char *word = opts_value(opts, "size") ?: opts_value(opts, "extents") ?: "-";
	const char *unit = strchr(word, '%');
	THIN_POOL_AUTO *pool = NULL;
	const struct thin_volume *volume;
	struct cm_errmsg ignored;
	uint64_t count;

	if (*word == '-' || thin_pool_from_tree(model->tree, lv->vg, lv->pool, &pool, &ignored))
		return 0;
	volume = thin_volume_find_uuid(pool, lv->dm_uuid);
	*present = volume ? volume->len_sect / model->src.extent_sect : 0;
	if (unit && !strcasecmp(unit, "%LV"))
		count = howmany(*present * strtoull(word, NULL, 10), 100);
	else
		count = policy_extents_asked(lv->vg, opts);
	return count && *word == '+' ? *present + count : count;
}

/* Without the pool's device, LVM would not extend a clone beyond its template. */
static int extension_edit(const void *ctx, const char *text, char **edited, struct cm_errmsg *err)
{
	const struct open_pool *p = ctx;
	const struct vg_model *model = metadata_model_quietly(p->lv->vg, p->opts);
	char name[VG_NAME_MAX];
	uint64_t extents = model ? extents_wanted(model, p->lv, p->opts, &(uint64_t){}) : 0;

	return pool_volume_name(p, p->lv->dm_uuid, text, name, err) ?:
	       thin_edit_extend_volume(text, p->lv->vg, name, extents, edited, err);
}

static int extend_here(struct open_pool *p, const void *)
{
	int code = metadata_edit(p->lv->vg, p->opts, extension_edit, p);

	return code == STOCK_OK && p->task.record.volume_count ? pool_reread(p) : code;
}

static int extend(const struct vg_lv *lv, const struct opts *opts)
{
	int code = opts_has(opts, "test") ? STOCK_OK :
		   pool_work(lv, opts, extend_here, NULL) ?:
		   volume_others_change(lv, false, "--refresh");

	if (code == STOCK_OK)
		(void)printf("  Logical volume %s/%s successfully resized.\n", lv->vg, lv->lv);
	return code;
}

static int resize_run(struct task *task)
{
	struct opts *opts = task->opts;
	const char *command = opts->argv[0];
	const struct vg_model *model;
	uint64_t wanted, present = 0;
	ARGS_AUTO words = {};
	int code = precheck_command(command, opts);

	if (code != STOCK_OK)
		return code;
	if (fs_resize_is_asked(opts))
		return fs_resize_run(command, opts, &task->lv);
	model = metadata_model(task->lv.vg, opts);
	if (!model)
		return STOCK_FAILED;
	wanted = extents_wanted(model, &task->lv, opts, &present);
	if (wanted > present && strcmp(command, "lvreduce") != 0)
		return extend(&task->lv, opts);
	/* LVM makes a reduction, and explains whatever else this is. */
	if (strcmp(command, "lvextend") != 0) {
		if (resize_outcome(opts) == RESIZE_SHRINKS &&
		    !reduction_is_confirmed(&task->lv, opts))
			return STOCK_FAILED;
		args_add_all(&words, lvm_has(LVM_FS_CHECK) ? "--fs=ignore" : NULL);
	}
	opts_emit_only(opts, "size extents", &words);
	args_addf(&words, "%s/%s", task->lv.vg, task->lv.lv);
	return change_by(task, command, &words);
}

/* ---- removal ---- */

static int removal_edit(struct open_pool *p, const void *, const char *text, char **edited,
			struct cm_errmsg *err)
{
	char name[VG_NAME_MAX];

	return pool_volume_name(p, p->lv->dm_uuid, text, name, err) ?:
	       thin_edit_remove_volume(text, p->lv->vg, name, edited, err);
}

static int volume_remove(struct open_pool *p, const void *ctx)
{
	bool *const *frees_pool = ctx;
	const char *dm_uuid = p->lv->dm_uuid;
	const struct pool_volume before = pool_volume_state(p, dm_uuid);
	int code = pool_volume_stop(p, dm_uuid) ?: pool_change(p, removal_edit, NULL);

	p->keeps_mirrors &= !*before.dm_uuid;
	**frees_pool = !p->pool->volume_count && mir_tags_have(p->pool->data.tag, POLICY_TAG_POOL);
	return stock_worst(code, pool_volume_restore(p, dm_uuid, &before));
}

static int remove_run(struct task *task)
{
	const struct vg_lv *lv = &task->lv;
	bool frees_pool = false;
	int code = STOCK_OK;

	if (!opts_has(task->opts, "test")) {
		if (lv->is_active_here && !removal_is_confirmed(lv, task->opts, "", ""))
			return STOCK_FAILED;
		code = volume_others_stop(lv) ?:
		       pool_work(lv, task->opts, volume_remove, &(bool *){ &frees_pool });
	}
	if (code == STOCK_OK && frees_pool)
		pool_remove_if_empty(lv, task->opts);
	if (code == STOCK_OK)
		(void)printf("  Logical volume \"%s\" successfully removed.\n", lv->lv);
	return code;
}

/* ---- the plans ---- */

static int merge_run(struct task *task)
{
	return thin_roll_back(&(struct vg_lvs){ &task->lv, 1 }, task->opts);
}

static int tables_renew(struct open_pool *p, const void *)
{
	return pool_reread(p);
}

static int refresh_run(struct task *task)
{
	return pool_work(&task->lv, task->opts, tables_renew, NULL);
}

static const struct step step_permission = { "set-live", STEP_RUNS_HERE, permission_set };
static const struct step step_rename = { "rename", STEP_RUNS_HERE, rename_run };
static const struct step step_resize = { "resize", STEP_RUNS_HERE, resize_run };
static const struct step step_remove = { "remove", STEP_RUNS_HERE, remove_run };
static const struct step step_merge = { "merge", STEP_RUNS_HERE, merge_run };
static const struct step step_renew = { "refresh", STEP_RUNS_HERE, refresh_run };

/* The node that runs the pool makes the change, so that its writers do not wait for this node. */
static struct route on_owner(struct planning *p, const struct step *step)
{
	return ROUTE(!p->lv->is_active_here && lv_is(p, LV_POOL_ELSEWHERE) ? &step_forward : step);
}

static struct route change_plan(struct planning *p)
{
	if (thin_change_is_unsupported(p->opts))
		return REFUSAL("This option of lvchange does not apply to the thin volume {lv}.");
	if (!opts_has_any(p->opts, OPTS_LV_PROPERTIES))
		return ROUTE(&step_nothing);
	return ROUTE(opts_has(p->opts, "permission") ? &step_permission : &step_thin_properties);
}

static struct route volume_refresh_plan(struct planning *p)
{
	return ROUTE(p->lv->is_active_here ? &step_renew : &step_nothing);
}

static struct route convert_plan(struct planning *)
{
	return REFUSAL("{lv} is a thin volume, which can only be merged. To change its legs, "
		       "name its pool.");
}

static struct route merge_plan(struct planning *)
{
	return ROUTE(&step_merge);
}

static struct route resize_plan(struct planning *p)
{
	if (fs_resize_is_asked(p->opts) && !p->lv->is_active_here && !lv_is(p, LV_POOL_ELSEWHERE))
		return REFUSAL("Activate {lv} before you resize its file system.");
	return resize_is_reduction(p->opts) ? ROUTE(&step_resize) : on_owner(p, &step_resize);
}

static struct route rename_plan(struct planning *)
{
	return ROUTE(&step_rename);
}

static struct route remove_plan(struct planning *p)
{
	return on_owner(p, &step_remove);
}

static int drop_lost(const struct vg_lv *, const struct opts *, bool)
{
	return STOCK_OK;
}

static enum join_mode join_mode(const struct vg_lv *)
{
	return JOIN_EXCLUSIVE;
}

const struct lv_ops volume_ops = {
	.change = change_plan,
	.refresh = volume_refresh_plan,
	.convert = convert_plan,
	.resize = resize_plan,
	.rename = rename_plan,
	.remove = remove_plan,
	.merge = merge_plan,
	.merge_set = thin_roll_back,
	.probe = thin_probe,
	.activate = activate,
	.monitor = thin_monitor,
	.drop_lost = drop_lost,
	.join_mode = join_mode,
};
