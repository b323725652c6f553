/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_inactive.h"

#include "lib/lvm/lvm_plain.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/lv_check.h"

bool inactive_origin_refuses(const struct opts *opts)
{
	struct vg_lv lv, top;

	return opts->positional_count && change_find(opts, 0, &lv) && vg_lv_is_ours(&lv) &&
	       !lv.is_active_here &&
	       (change_find_top(&lv, opts, &top) || lv_refuses(&top, opts, DO_STACK_PLAIN));
}

int inactive_change(const struct vg_lv *lv, const struct opts *opts)
{
	struct lv_check check = { .lv = lv, .opts = opts, .keeps_lock = true };
	ARGS_AUTO words = args_of(opts->argv[0]);
	int code;

	if (lv_check_refuses(&check, DO_CHANGE_INACTIVE))
		return STOCK_FAILED;
	opts_emit_without(opts, "verbose debug", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	opts_emit_positional(opts, 1, &words);
	code = metadata_begin(lv->vg, opts, lvm_plain_extent_use(opts->argv[0]));
	if (code == STOCK_OK) {
		code = metadata_run(lv->vg, &words, opts);
		stock_messages_print(STOCK_SHOW_ALL);
	}
	metadata_end();
	return code;
}
