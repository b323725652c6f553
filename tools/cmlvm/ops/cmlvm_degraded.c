/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_degraded.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/mir.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"

bool degraded_is_inactive(const struct vg_lv *lv, const struct opts *opts)
{
	bool is_degraded;
	char *text;

	if (!(lv->is_mirror || lv->is_snapshot) || !vg_lv_is_ours(lv) || lv->is_active_here ||
	    opts_has_any(opts, "test nolocking lockopt resizefs") ||
	    metadata_read(lv->vg, opts, &text) != STOCK_OK)
		return false;
	is_degraded = strstr(text, "\"MISSING\"") || strstr(text, "\"" STALE_TAG_LEG);
	free(text);
	return is_degraded && clvmd_is_running();
}

int degraded_change(const char *command, const struct vg_lv *lv, const struct opts *opts)
{
	static const char *const noise[] = { " lock in lvmlockd" };
	struct args words = ARGS_EMPTY;
	int code;

	if (in_use_check(lv, opts, true)) {
		(void)fprintf(stderr, "  %s/%s is active on another node. Run the command there.\n",
			      lv->vg, vg_lv_top(lv));
		return STOCK_FAILED;
	}
	args_add(&words, command);
	args_add(&words, "--lockopt=skiplv"); /* this process holds that lock now */
	opts_emit_without(opts, "verbose debug", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	for (size_t i = 1; i < opts->positional_count; i++) {
		if (!strcmp(command, "lvrename"))
			args_add(&words, opts->positional[i]);
		else
			resolve_pv_forward(opts->positional[i], &words);
	}
	code = metadata_run(&words, opts, NULL, NULL);
	stock_messages_print_except(noise, CM_ARRAY_COUNT(noise));
	args_free(&words);
	return code;
}
