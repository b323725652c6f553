/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_vgcfgrestore.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_restore.h"
#include "tools/cmlvm/ops/cmlvm_run.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_worker.h"

static bool is_stock(const struct opts *opts)
{
	return opts_has(opts, "list") || opts->positional_count != 1;
}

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
	struct worker_client check;
	struct cm_errmsg err;
	int r = worker_client_start(&check, "commit-check", vg, "test=1", &err);

	worker_client_end(&check);
	if (r != -EUCLEAN && r != -EXDEV && r != -ESTALE && r != -EHOSTDOWN && r != -ENOTUNIQ)
		return false;
	fprintf(stderr, "  Cannot change %s: %s.\n", vg, err.text);
	return true;
}

static bool is_refused(const struct vg_lvs *lvs, const struct opts *opts)
{
	commit_check_rollback(basename(opts->positional[0]), opts);
	return holds_live(lvs, opts) || would_fork(basename(opts->positional[0]));
}

/* The mirrors that matter are those of the backup. Without @lvs there is nothing to compare. */
static bool takes_over(const struct vg_lvs *lvs, const struct opts *opts, int *code)
{
	return lvs->count && lvs->lv->lock == VG_LOCK_DLM && restore_run(lvs->lv->vg, opts, code);
}

int cmd_vgcfgrestore(int argc, char **argv)
{
	static const struct run_command command = {
		.defs = opt_defs_vgcfgrestore, .takes_vgs = true, .is_stock = is_stock,
		.is_refused = is_refused, .takes_over = takes_over,
	};

	return run_command(&command, argc, argv);
}
