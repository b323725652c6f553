/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm_vgreduce.h"

#include <stdio.h>

#include "tools/cmlvm_change.h"
#include "tools/cmlvm_interrupt.h"
#include "tools/cmlvm_legs.h"
#include "tools/cmlvm_lvconvert.h"
#include "tools/cmlvm_run.h"
#include "tools/cmlvm_stock.h"

/* Without --force stock lvm changes no LV. */
static bool is_stock(const struct opts *opts)
{
	return !opts_has(opts, "removemissing") || !opts_has(opts, "force") ||
	       opts->positional_count != 1;
}

static int lost_parts_remove(const struct vg_lv *lv, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	struct legs legs;
	int code = legs_read(lv, opts, &legs);

	if (code == STOCK_OK && (legs.lost_count || legs.lacks_log)) {
		args_add(&words, "lvconvert");
		args_add(&words, "--repair");
		args_add(&words, "--force");	/* and replace nothing */
		opts_emit_only(opts, "test autobackup " OPTS_EVERYWHERE, &words);
		args_addf(&words, "%s/%s", lv->vg, lv->lv);
		code = cmd_lvconvert((int)words.count, words.word);
	}
	args_free(&words);
	legs_free(&legs);
	return code;
}

static int reduce(const struct vg_lvs *lvs, const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	int code = STOCK_OK;

	for (size_t i = 0; i < lvs->count && code == STOCK_OK && !interrupts_seen(); i++)
		if (change_is_live(&lvs->lv[i]))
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
