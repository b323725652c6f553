/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_run.h"

#include <stdio.h>
#include <string.h>

#include "lib/activate/private_devices.h"
#include "lib/daemon/temporary.h"
#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/commands/cmlvm_components.h"
#include "tools/cmlvm/ops/cmlvm_agent.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/ops/cmlvm_users.h"
#include "tools/cmlvm/types/mirror/cmlvm_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_partial.h"
#include "tools/cmlvm/types/mirror/cmlvm_unshared.h"
#include "tools/common/cmlvm_worker.h"

#define LOOK_AGAIN	(-1)
#define LOOK_AGAIN_S	60U

/* Stock lvm has words for an activation given twice, or one that does not exist. */
static bool is_bad_activation(const struct opts *opts)
{
	const char *monitor = opts_value(opts, "monitor");
	enum opt_activation activation;

	if (monitor && strcmp(monitor, "y") && strcmp(monitor, "n"))
		return true;
	return opts_count(opts, "activate") > 1 ||
	       (opts_has(opts, "activate") &&
		opts_activation(opts_value(opts, "activate"), &activation));
}

/* Only its deactivation and removal concern other nodes. */
static void former_mirrors_mark(const char *command, const struct opts *opts, struct vg_lvs *lvs)
{
	enum opt_activation activation;

	if (strcmp(command, "lvremove") != 0 &&
	    (opts_activation(opts_value(opts, "activate"), &activation) ||
	     activation != OPT_ACT_OFF))
		return;
	for (struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++)
		mirror_note_former(lv);
}

/* A repair has just made the LV linear, and plain LVM would silently skip it. */
static void stale_skip_clear(const struct vg_lv *lv)
{
	struct cm_errmsg err;

	if (worker_client_run("marks", lv->vg, NULL, &err))
		fprintf(stderr, "  WARNING: %s/%s may need -K: %s.\n", lv->vg, lv->lv, err.text);
}

static void plain_activations_prepare(const struct vg_lvs *lvs, const struct opts *opts)
{
	enum opt_activation activation;

	if (opts_has(opts, "test") ||
	    opts_activation(opts_value(opts, "activate"), &activation) ||
	    opt_activation_is_off(activation))
		return;
	for (size_t i = 0; i < lvs->count; i++) {
		const struct vg_lv *lv = &lvs->lv[i];
		struct cm_errmsg err;

		if (lv->lock != VG_LOCK_DLM || vg_lv_is_ours(lv))
			continue;
		if (lv->has_stale_skip)
			stale_skip_clear(lv);
		else if (act_is_skipped(lv, activation, opts))
			continue;
		/* clvmd does not see plain LVM activate an LV that another command has joined. */
		temporary_lease_break(lv->dm_uuid);
		if (temporary_mark_set(lv->dm_uuid, TEMPORARY_NO, &err) ||
		    private_device_publish(lv->dm_uuid, &err))
			fprintf(stderr, "  WARNING: %s/%s: %s.\n", lv->vg, lv->lv, err.text);
	}
}

/* Plain LVM would rename the device, which its command then removes under its new user. */
static void private_refreshes_mark(const struct opts *opts, struct vg_lvs *lvs)
{
	if (!opts_has(opts, "refresh") || opts_has_any(opts, "activate " OPTS_LV_PROPERTIES))
		return;
	for (struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++)
		lv->skips_refresh = lv->lock == VG_LOCK_DLM && !vg_lv_is_ours(lv) &&
				    private_devices_exist(lv->dm_uuid);
}

/* Can plain LVM be asked to lock @lv here, while a command of another node has activated it? */
static bool may_meet_temporary(const struct vg_lv *lv, const struct opts *opts)
{
	enum opt_activation activation;

	if (lv->lock != VG_LOCK_DLM || opts_activation(opts_value(opts, "activate"), &activation) ||
	    opt_activation_is_off(activation) || act_is_skipped(lv, activation, opts))
		return false;
	if (vg_lv_has_parent(lv) ? !act_is_named(opts, lv) : !mirror_may_be_plain(lv))
		return false;
	return vg_lv_mode_here(lv) == VG_LV_INACTIVE;
}

static bool any_may_meet_temporary(const struct vg_lvs *lvs, const struct opts *opts)
{
	for (size_t i = 0; i < lvs->count; i++)
		if (may_meet_temporary(&lvs->lv[i], opts))
			return clvmd_is_running();
	return false;
}

/*
 * The probe takes the lock exclusively, so it must not precede a command that may not do that.
 * Nor may one LV hold up the others.
 */
static bool may_probe(const struct vg_lvs *lvs, const struct opts *opts)
{
	const char *mode = opts_value(opts, "activate");

	return lvs->count == 1 && !strpbrk(mode, "as") &&
	       (!vg_lv_has_parent(lvs->lv) || strchr(mode, 'e'));
}

/* Returns whether it has waited. Asking all nodes is slow, so before a failure it needs a cause. */
static bool temporaries_await(const struct vg_lvs *lvs, const struct opts *opts, bool has_failed)
{
	enum users_wait wait = USERS_NONE;

	if (!join_is_allowed(opts))
		return false;
	for (size_t i = 0; wait != USERS_UNKNOWN && i < lvs->count; i++) {
		const struct vg_lv *lv = &lvs->lv[i];
		struct vg_lv top;

		if (!may_meet_temporary(lv, opts) ||
		    (!has_failed && !(may_probe(lvs, opts) && in_use_check(lv, opts, false))) ||
		    change_find_top(lv, opts, &top))
			continue;
		wait = users_await_temporary(&top, LOOK_AGAIN_S, true);
		if (wait == USERS_LEFT || wait == USERS_LATE)
			return true;
	}
	return false;
}

static bool is_refused(const struct run_command *command, const struct vg_lvs *lvs,
		       const struct opts *opts)
{
	for (size_t i = 0; i < lvs->count; i++)
		if (unshared_refuses(&lvs->lv[i], opts))
			return true;
	return command->is_refused && command->is_refused(lvs, opts);
}

/* Plain LVM asks before it changes the origin along with a snapshot, however that is named. */
static void questions_expect(const struct vg_lvs *lvs)
{
	for (size_t i = 0; i < lvs->count; i++)
		if (vg_lv_has_parent(&lvs->lv[i]))
			commit_check_expect_question();
}

/* After a wait, the other command may have made the LV an origin or a mirror. */
static int run_found(const struct run_command *command, struct opts *opts, char **argv)
{
	VG_LVS_AUTO lvs = {};
	int missing = command->takes_vgs ? vg_lvs_of_vgs_find(opts, &lvs) :
					   vg_lvs_find(opts, &lvs);
	bool may_wait = any_may_meet_temporary(&lvs, opts);
	int code;

	/* The messages of a failed lookup are still needed. */
	if (may_wait && missing == STOCK_OK && temporaries_await(&lvs, opts, false))
		return LOOK_AGAIN;
	former_mirrors_mark(argv[0], opts, &lvs);
	private_refreshes_mark(opts, &lvs);
	partial_pvs_restore(&lvs, opts);
	plain_activations_prepare(&lvs, opts);
	if (!command->takes_vgs)
		questions_expect(&lvs);
	if (is_refused(command, &lvs, opts)) {
		code = STOCK_FAILED;
	} else if (!vg_lvs_hold_ours(&lvs) ||
		   (command->leaves && command->leaves(&lvs, opts))) {
		code = may_wait ? stock_exec_and_return(argv) : stock_exec(argv);
	} else {
		if (missing != STOCK_OK)
			stock_messages_print(STOCK_SHOW_ERRORS);
		code = precheck_command(argv[0], opts) ?: command->run(&lvs, opts);
		code = stock_worst(code, missing);
	}
	if (may_wait && code == STOCK_FAILED && temporaries_await(&lvs, opts, true))
		code = LOOK_AGAIN;
	return code;
}

int run_command(const struct run_command *command, struct opts *opts)
{
	int code = LOOK_AGAIN;

	if (is_bad_activation(opts) || command->is_stock(opts))
		return stock_exec(opts->argv);
	while (code == LOOK_AGAIN)
		code = run_found(command, opts, opts->argv);
	return code;
}

int act_stock_rest(const char *command, const struct opts *opts, const char *without,
		   const struct vg_lvs *lvs)
{
	ARGS_AUTO words = args_of(command);
	bool is_off_or_on = opts_has(opts, "activate");
	size_t rest_count = 0;
	int code = STOCK_OK;

	opts_emit_without(opts, without, &words);
	for (size_t i = 0; i < lvs->count; i++) {
		if (vg_lv_is_ours(&lvs->lv[i]))
			continue;
		/* It goes with its origin. Named alone, lvm would ask about that. */
		if (is_off_or_on && vg_lv_has_parent(&lvs->lv[i]) &&
		    !act_is_named(opts, &lvs->lv[i]))
			continue;
		args_addf(&words, "%s/%s", lvs->lv[i].vg, lvs->lv[i].lv);
		rest_count++;
	}
	if (rest_count)
		code = stock_spawn(&words);
	if (opts_deactivate(opts))
		code = components_deactivate(lvs, opts) ?: code;
	return code;
}

struct route refresh_plan(struct planning *p)
{
	return lv_ops_of(p->lv)->refresh(p);
}

int run_refresh(const struct vg_lv *lv, const struct opts *opts)
{
	struct opts own = *opts;

	if (lv->skips_refresh || act_is_dry_run(lv, opts))
		return STOCK_OK;
	return task_run(&(struct task){ .lv = *lv, .opts = &own }, refresh_plan);
}

int run_activate(const struct vg_lv *lv, const struct opts *opts)
{
	enum opt_activation activation;

	if (!opts_has(opts, "activate"))
		return STOCK_OK;
	if (opts_activation(opts_value(opts, "activate"), &activation))
		return STOCK_INVALID;
	agent_clvmd_await();
	return lv_ops_of(lv)->activate(lv, activation, opts);
}
