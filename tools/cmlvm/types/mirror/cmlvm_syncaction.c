/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_syncaction.h"

#include <stdio.h>
#include <string.h>

#include "lib/daemon/scrub_cluster.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_states.h"

/* The repair may have to wait, and must then not copy from another leg. */
static int source_find(const struct vg_lv *lv, const struct opts *opts, uint32_t *source_id)
{
	struct mirror_states states;
	int code = states_read_any(lv, opts, &states);

	if (code == STOCK_OK && states.mir)
		*source_id = scrub_source_id(states.mir->leg->uuid);
	mir_free(states.mir);
	return code;
}

int syncaction_start(const struct vg_lv *lv, const struct opts *opts)
{
	const char *action = opts_value(opts, opts_has(opts, "syncaction") ? "syncaction" :
									     "raidsyncaction");
	bool is_repair = !strcmp(action, "repair");
	uint32_t source_id = 0;
	struct cm_errmsg err;

	if (!is_repair && strcmp(action, "check") != 0) {
		fprintf(stderr, "  Invalid argument for --syncaction: %s\n", action);
		return STOCK_INVALID;
	}
	if (is_repair && source_find(lv, opts, &source_id) != STOCK_OK)
		return STOCK_FAILED;
	if (opts_has(opts, "test"))
		return STOCK_OK;
	if (scrub_request(lv->dm_uuid, is_repair ? SCRUB_REPAIR : SCRUB_CHECK, source_id, &err)) {
		fprintf(stderr, "  Cannot %s %s/%s: %s.\n", action, lv->vg, lv->lv, err.text);
		return STOCK_FAILED;
	}
	/* lvs is plain LVM's, and fills its raid fields only for raid segments. */
	printf("  Queued a %s of %s/%s. For its progress and result, run "
	       "\"cmirrorctl scrub status %s/%s\"; lvs does not show them.\n",
	       action, lv->vg, lv->lv, lv->vg, lv->lv);
	return STOCK_OK;
}
