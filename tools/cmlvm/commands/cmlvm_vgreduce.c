/* SPDX-License-Identifier: GPL-2.0-only */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/locking/pv_hold.h"
#include "lib/mirror/vg_policy.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/commands/cmlvm_run.h"
#include "tools/cmlvm/ops/lv_ops.h"

/* Without --force stock lvm changes no LV. */
static bool is_stock(const struct opts *opts)
{
	return !opts_has(opts, "removemissing") || !opts_has(opts, "force") ||
	       opts->positional_count != 1;
}

/* The lock proxy would refuse the last step, after the repairs. */
static int holds_check(const char *vg, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(vg, opts);
	struct cm_errmsg err;

	if (!model || !strstr(model->tags, POLICY_TAG_DEADLINE))
		return STOCK_OK;
	for_each_pv(pv, model) {
		if (pv_hold_check(vg, pv->uuid, &err) != -EBUSY)
			continue;
		fprintf(stderr, "  Cannot reduce %s: %s.\n", vg, err.text);
		return STOCK_FAILED;
	}
	return STOCK_OK;
}

static int reduce(const struct vg_lvs *lvs, const struct opts *opts)
{
	ARGS_AUTO words = args_of("vgreduce");
	int code = lvs->count ? holds_check(lvs->lv->vg, opts) : STOCK_OK;

	interrupts_defer();
	/* A refusal comes before any change. */
	for (size_t i = 0; i < lvs->count && !code; i++)
		code = lv_ops_of(&lvs->lv[i])->drop_lost(&lvs->lv[i], opts, true);
	for (size_t i = 0; i < lvs->count && !code && !interrupts_seen(); i++)
		code = lv_ops_of(&lvs->lv[i])->drop_lost(&lvs->lv[i], opts, false);
	if (code != STOCK_OK)
		return code;
	if (interrupts_seen()) {
		fprintf(stderr, "  Interrupted: %s is not reduced.\n", opts->positional[0]);
		return STOCK_FAILED;
	}
	opts_emit_without(opts, "", &words);
	args_add(&words, opts->positional[0]);
	return stock_spawn(&words);
}

int cmd_vgreduce(struct opts *opts)
{
	static const struct run_command command = {
		.takes_vgs = true, .is_stock = is_stock, .run = reduce,
	};

	return run_command(&command, opts);
}
