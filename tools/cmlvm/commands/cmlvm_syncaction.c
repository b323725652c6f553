/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_syncaction.h"

#include <stdio.h>
#include <string.h>

#include "lib/daemon/scrub_cluster.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

int syncaction_start(const struct vg_lv *lv, const struct opts *opts)
{
	const char *action = opts_value(opts, opts_has(opts, "syncaction") ? "syncaction" :
									     "raidsyncaction");
	bool is_repair = !strcmp(action, "repair");
	struct cm_errmsg err;

	if (!is_repair && strcmp(action, "check") != 0) {
		fprintf(stderr, "  Invalid argument for --syncaction: %s\n", action);
		return STOCK_INVALID;
	}
	if (opts_has(opts, "test") ||
	    !scrub_request(lv->dm_uuid, is_repair ? SCRUB_REPAIR : SCRUB_CHECK, &err))
		return STOCK_OK;
	fprintf(stderr, "  Cannot %s %s/%s: %s.\n", action, lv->vg, lv->lv, err.text);
	return STOCK_FAILED;
}
