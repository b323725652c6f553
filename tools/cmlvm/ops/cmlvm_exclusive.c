/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_exclusive.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_plan.h"
#include "tools/cmlvm/ops/cmlvm_states.h"

bool exclusive_prefers_plain(void)
{
	const char *value = getenv("CMIRROR_EXCLUSIVE");

	return value && !strcmp(value, "plain");
}

static bool has_mirrored_log(const struct vg_lv *lv, const struct opts *opts)
{
	struct mirror_states states;
	bool has_it = states_read(lv, opts, &states) == STOCK_OK && states.mir &&
		      states.mir->log_count > 1;

	mir_free(states.mir);
	return has_it;
}

bool exclusive_needs_clvmd(const struct vg_lv *lv, const struct opts *opts)
{
	enum vg_lv_mode mode = vg_lv_mode_here(lv);

	if (!lv->is_mirror || lv->has_snapshots)
		return false;
	if (mode == VG_LV_CLUSTERED && vg_lv_is_open_here(lv))
		return true;
	if (exclusive_prefers_plain() ||
	    (mode == VG_LV_STOCK && (lv->is_moving || !clvmd_is_running())))
		return false;
	return lv->is_moving || has_mirrored_log(lv, opts);
}

int exclusive_take_over(const struct vg_lv *lv)
{
	return clvmd_request("activate", lv->vg, lv->lv, " scope=local own=take-over");
}

int exclusive_hand_over(const struct vg_lv *lv)
{
	return clvmd_request("deactivate", lv->vg, lv->lv, " scope=local own=hand-over");
}

int exclusive_activate(const struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts)
{
	struct shared_activation plan;
	int r;

	if (vg_lv_mode_here(lv) == VG_LV_STOCK) {	/* it is exclusive either way */
		if (exclusive_take_over(lv))
			(void)fprintf(stderr, "  WARNING: Plain LVM still runs %s/%s.\n", lv->vg,
				      lv->lv);
		return 0;
	}
	r = act_shared_plan(lv, CLVMD_EXCLUSIVE, opts, &plan);
	if (r || plan.is_excluded)
		return r;
	if (scope == CLVMD_ALL && !clvmd_is_exclusive(lv->vg, lv->lv))
		r = clvmd_request("deactivate", lv->vg, lv->lv, " scope=all own=keep");
	if (!r)		/* also if it is exclusive already: that cancels a pending rollback */
		r = act_shared_run(lv, &plan, opts);
	return !r && exclusive_prefers_plain() ? exclusive_hand_over(lv) : r;
}

int exclusive_share(const struct vg_lv *lv, const struct shared_activation *plan,
		    const struct opts *opts)
{
	int r = 0;

	if (plan->is_excluded)
		return 0;
	if (plan->scope == CLVMD_ALL)	/* the other nodes cannot lock it before that */
		r = clvmd_activate(lv, CLVMD_LOCAL, plan->access, NULL);
	if (!r)
		r = act_shared_run(lv, plan, opts);
	if (r && !clvmd_activate(lv, CLVMD_EXCLUSIVE, plan->access, NULL))
		(void)fprintf(stderr, "  %s/%s is active on this node only, as before.\n", lv->vg,
			      lv->lv);
	return r;
}

/* ---- commands that only plain LVM can run ---- */

static const struct plain_command {
	const char *name;
	const struct opt_def *defs;
	const char *options;	/* that need plain LVM; NULL: ask plan_needs_plain() */
} plain_commands[] = {
	{ "lvchange", opt_defs_lvchange, "persistent major minor" },
	{ "lvconvert", opt_defs_lvconvert, NULL },
	{ "lvcreate", opt_defs_lvcreate, "snapshot cache type" },
	{ "lvextend", opt_defs_lvextend, "resizefs fs fsmode nosync" },
	{ "lvreduce", opt_defs_lvreduce, "resizefs fs fsmode" },
	{ "lvresize", opt_defs_lvresize, "resizefs fs fsmode nosync" },
};

static bool needs_plain(const struct plain_command *command, const struct opts *opts,
			struct vg_lv *lv)
{
	if (!opts->positional_count || opts_has_any(opts, "help longhelp version") ||
	    !(command->options ? opts_has_any(opts, command->options) : plan_needs_plain(opts)))
		return false;
	return clvmd_is_exclusive(NULL, NULL) && change_find(opts, 0, lv) &&
	       clvmd_is_exclusive(lv->vg, lv->lv);
}

static int plain_run(struct vg_lv *lv, const struct opts *opts, const struct args *words)
{
	int code;

	if (opts_has(opts, "test"))
		return stock_spawn(words);
	if (exclusive_hand_over(lv))
		return STOCK_FAILED;
	code = stock_spawn(words);
	if (change_find(opts, 0, lv) && vg_lv_mode_here(lv) == VG_LV_STOCK &&
	    exclusive_needs_clvmd(lv, opts))
		(void)!exclusive_activate(lv, CLVMD_LOCAL, opts);
	return code;
}

int exclusive_run_plain(int argc, char **argv)
{
	char **copy = cmlvm_alloc((size_t)argc + 1, sizeof(*copy));
	struct opts opts = { 0 };
	struct vg_lv lv;
	int code = -1;

	memcpy(copy, argv, (size_t)argc * sizeof(*copy));
	for (size_t i = 0; i < CM_ARRAY_COUNT(plain_commands); i++) {
		const struct plain_command *command = &plain_commands[i];

		if (!strcmp(argv[0], command->name) &&
		    !opts_parse(command->defs, argc, copy, &opts) &&
		    needs_plain(command, &opts, &lv))
			code = plain_run(&lv, &opts, &(struct args){ argv, (size_t)argc });
	}
	opts_free(&opts);
	free(copy);
	return code;
}
