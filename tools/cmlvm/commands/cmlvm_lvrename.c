/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_commands.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_legs.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/cmlvm_store.h"
#include "tools/cmlvm/ops/lv_check.h"

/* lvrename takes the VG from a path, and its last component for the LV, even under /dev/mapper. */
static bool names_take(const struct opts *opts, struct args *names)
{
	const char **word = opts->positional + opts->positional_count - 2;
	bool has_vg = opts->positional_count == 3;
	char vg[VG_NAME_MAX];
	struct lv_path old;

	if (has_vg ? !resolve_vg(opts->positional[0], vg) : !resolve_lv(word[0], NULL, &old))
		return false;
	if (has_vg && strchr(word[0], '/') && resolve_lv(word[0], NULL, &old) &&
	    strcmp(old.vg, vg) != 0)
		return false;
	args_addf(names, "%s/%s", has_vg ? vg : old.vg, basename(word[0]));
	args_add(names, word[1]);
	return true;
}

/* The copies of a mirrored log have the longest names. */
static bool is_too_long(const struct vg_lv *lv, const struct opts *opts, const char *name)
{
	struct vg_lv renamed = *lv;
	struct legs legs;
	bool is_refused;

	if (vg_name_is_too_long(lv, name))
		return true;
	snprintf(renamed.lv, sizeof(renamed.lv), "%s", name);
	vg_dm_name(&renamed);
	if (strlen(renamed.dm_name) + strlen(MIR_LOG_COPY_SUFFIX) < MIR_DM_NAME_BYTES)
		return false;
	is_refused = legs_read(lv, opts, &legs) == STOCK_OK && legs.log_copy.count;
	if (is_refused)
		fprintf(stderr, "  New logical volume name \"%s\" is too long for the devices of a "
			"mirrored log.\n", name);
	legs_free(&legs);
	return is_refused;
}

static int rename_found(struct vg_lv *lv, struct opts *opts)
{
	int code = precheck_command("lvrename", opts);
	struct vg_lv data = *lv;

	if (code != STOCK_OK)
		return code;
	if ((store_find_mirrored(lv, opts, &data) || lv->is_mirror || change_is_live(lv)) &&
	    is_too_long(&data, opts, basename(opts->positional[1])))
		return STOCK_FAILED;
	if (!change_is_live(lv))
		return inactive_change(lv, opts);
	if (change_is_refused(lv, opts))
		return STOCK_FAILED;
	return change_run("lvrename", opts, NULL, lv, (struct lv_change){ 0 });
}

int cmd_lvrename(struct opts *opts)
{
	struct args *names = &opts->plain;
	struct vg_lv lv;

	if (opts->positional_count < 2 || opts->positional_count > 3 || !names_take(opts, names))
		return stock_exec(opts->argv);
	opts->positional[0] = names->word[names->count - 2];
	opts->positional[1] = names->word[names->count - 1];
	opts->positional_count = 2;
	if (!change_find(opts, 0, &lv))
		return stock_exec(opts->argv);
	if (lv.is_cow_origin && snapshot_merge_await(&lv, opts) != STOCK_OK)
		return STOCK_FAILED;
	if (change_is_live(&lv))
		return rename_found(&lv, opts);
	if (lv_refuses(&lv, opts, DO_RENAME_PLAIN))
		return STOCK_FAILED;
	return inactive_is_ours(&lv, opts) ? rename_found(&lv, opts) : stock_exec(opts->argv);
}
