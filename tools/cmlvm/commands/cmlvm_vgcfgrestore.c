/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_commands.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/types/mirror/cmlvm_restore.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_worker.h"

/* Stock lvm asks for no lock of an LV, and sees what is active on this node only. */
static bool holds_live(const struct vg_lvs *lvs, const struct opts *opts)
{
	for (size_t i = 0; i < lvs->count; i++) {
		const struct vg_lv *lv = &lvs->lv[i];

		/* Nobody else here knows of other nodes. */
		if (vg_lv_is_ours(lv) && lv->lock == VG_LOCK_DLM && clvmd_ping())
			return true;
		if (lv_refuses(lv, opts, DO_VGCFGRESTORE))
			return true;
	}
	return false;
}

/* LVM takes no VG lock for this command, and it has to work when the metadata is unreadable. */
static bool would_fork(const char *vg)
{
	struct cm_errmsg err;
	int r = worker_client_run("commit-verdict", vg, NULL, &err);

	if (r != -EUCLEAN && r != -EXDEV && r != -ESTALE && r != -EHOSTDOWN && r != -ENOTUNIQ)
		return false;
	fprintf(stderr, "  Cannot change %s: %s.\n", vg, err.text);
	return true;
}

int cmd_vgcfgrestore(struct opts *opts)
{
	VG_LVS_AUTO lvs = {};
	const char *vg;

	if (opts_has(opts, "list") || opts->positional_count != 1)
		return stock_exec(opts->argv);
	vg = basename(opts->positional[0]);
	(void)vg_lvs_of_vgs_find(opts, &lvs);
	if (!opts_has(opts, "test") && commit_is_unlocked(opts->argv))
		commit_check_unlocked_rollback(vg, opts);
	if (holds_live(&lvs, opts) || would_fork(vg))
		return STOCK_FAILED;
	return restore_run(vg, &lvs, opts);
}
