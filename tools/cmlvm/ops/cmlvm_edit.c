/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_edit.h"

#include <stdio.h>

#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_discard.h"

/* The last backup may name a leg that is stale from now on. */
static void backup_renew(const struct vg_lv *lv, const struct opts *opts)
{
	const char *wanted = opts_value(opts, "autobackup");
	struct args words = ARGS_EMPTY;

	if (wanted ? *wanted == 'n' : !settings_bool("backup/backup", true))
		return;
	args_add(&words, "vgcfgbackup");
	opts_emit_only(opts, OPTS_EVERYWHERE, &words);
	args_add(&words, lv->vg);
	/* With PVs missing, the commit has written the backup (shadow_vg.h). */
	if (stock_run(&words, NULL, NULL) != STOCK_OK && !stock_messages_hold("with missing PVs"))
		(void)fprintf(stderr, "  WARNING: This change is not backed up: vgcfgbackup %s\n",
			      lv->vg);
	args_free(&words);
}

int edit_commit(const struct vg_lv *lv, const struct opts *opts, struct clvmd_change change)
{
	const char *autobackup = opts_value(opts, "autobackup");
	struct args config = ARGS_EMPTY, ranges = ARGS_EMPTY;
	int r;

	change.config = opts_value(opts, "config");
	if (autobackup) { /* clvmd archives, under the VG lock */
		args_addf(&config, "%s backup/archive=%d", change.config ? change.config : "",
			  *autobackup == 'y');
		change.config = config.word[0];
	}
	discard_prepare(lv, opts, &ranges);
	r = clvmd_change(&change);
	if (!r && !change.is_test) {
		discard_freed(lv, opts, &ranges);
		backup_renew(lv, opts);
	}
	args_free(&ranges);
	args_free(&config);
	return r;
}
