/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_vgreduce.h"

#include <stdio.h>

#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_lvconvert.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_run.h"
#include "tools/cmlvm/ops/cmlvm_states.h"

/* Without --force stock lvm changes no LV. */
static bool is_stock(const struct opts *opts)
{
	return !opts_has(opts, "removemissing") || !opts_has(opts, "force") ||
	       opts->positional_count != 1;
}

/* Stock LVM would neither reload a live mirror nor notice that it keeps a stale leg. */
static int repair_need_find(const struct vg_lv *lv, const struct opts *opts, bool *is_needed)
{
	struct mirror_states states;
	bool is_live = change_is_live(lv);
	int code = is_live ? states_read_any(lv, opts, &states) : states_read(lv, opts, &states);

	if (is_live)
		*is_needed = states.mir && leg_subs_missing(states.mir);
	else
		*is_needed = !lv->is_active_here && !states_allow_stock_repair(&states);
	/* A repair keeps such a leg, and stock LVM would then remove it. */
	if (*is_needed &&
	    leg_subs_missing(states.mir) != leg_subs_unusable(states.mir, &states.view)) {
		fprintf(stderr, "  A leg of %s/%s is working again, but its PV is still marked as "
			"missing: wait until all mirrors are in sync.\n", lv->vg, lv->lv);
		code = STOCK_FAILED;
	}
	mir_free(states.mir);
	return code;
}

static int lost_parts_remove(const struct vg_lv *lv, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	bool is_needed = false;
	int code = repair_need_find(lv, opts, &is_needed);

	if (code == STOCK_OK && is_needed) {
		args_add(&words, "lvconvert");
		args_add(&words, "--repair");
		args_add(&words, "--force");	/* and replace nothing */
		opts_emit_only(opts, "test autobackup " OPTS_EVERYWHERE, &words);
		args_addf(&words, "%s/%s", lv->vg, lv->lv);
		code = cmd_lvconvert((int)words.count, words.word);
	}
	args_free(&words);
	return code;
}

static int reduce(const struct vg_lvs *lvs, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code = STOCK_OK;

	for (size_t i = 0; i < lvs->count && code == STOCK_OK && !interrupts_seen(); i++)
		if (lvs->lv[i].is_mirror && vg_lv_is_ours(&lvs->lv[i]))
			code = lost_parts_remove(&lvs->lv[i], opts);
	if (code != STOCK_OK)
		return code;
	if (interrupts_seen()) {
		fprintf(stderr, "  Interrupted: %s is not reduced.\n", opts->positional[0]);
		return STOCK_FAILED;
	}
	args_add(&words, "vgreduce");
	opts_emit_without(opts, "", &words);
	args_add(&words, opts->positional[0]);
	code = stock_spawn(&words);
	args_free(&words);
	return code;
}

int cmd_vgreduce(int argc, char **argv)
{
	static const struct run_command command = {
		.defs = opt_defs_vgreduce, .takes_vgs = true, .is_stock = is_stock, .run = reduce,
	};

	return run_command(&command, argc, argv);
}
