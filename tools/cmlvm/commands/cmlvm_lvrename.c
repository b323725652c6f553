/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_lvrename.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_degraded.h"
#include "tools/cmlvm/ops/cmlvm_legs.h"
#include "tools/cmlvm/ops/cmlvm_unread.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_ask.h"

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

static int rename_it(const struct vg_lv *lv, const struct opts *opts, bool is_live)
{
	if (change_is_refused(lv, opts) || is_too_long(lv, opts, basename(opts->positional[1])))
		return STOCK_FAILED;
	if (!is_live)
		return degraded_change("lvrename", lv, opts);
	return change_run("lvrename", opts, NULL, lv, (struct clvmd_change){ 0 });
}

/* -1: neither live nor degraded, so stock lvm's. */
static int rename_live(struct opts *opts)
{
	struct args names = ARGS_EMPTY;
	struct opts two = *opts;
	struct vg_lv lv = { 0 };
	bool is_live;
	int code = -1;

	if (names_take(opts, &names)) {
		two.positional = (const char **)names.word;
		two.positional_count = 2;
		is_live = change_find(&two, 0, &lv) && change_is_live(&lv);
		if (!is_live && lv_refuses(&lv, opts, DO_RENAME_PLAIN))
			code = STOCK_FAILED;
		else if (is_live || degraded_is_inactive(&lv, opts))
			code = precheck_command("lvrename", opts);
		two.given = opts->given; /* which may have grown */
		two.given_count = opts->given_count;
		if (code == STOCK_OK)
			code = rename_it(&lv, &two, is_live);
	}
	args_free(&names);
	return code;
}

int cmd_lvrename(int argc, char **argv)
{
	char **copy = cmlvm_alloc((size_t)argc + 1, sizeof(*copy));
	struct opts opts = { 0 };
	int code = -1;

	memcpy(copy, argv, (size_t)argc * sizeof(*copy));
	if (opts_parse(opt_defs_lvrename, argc, copy, &opts)) {
		code = unread_run(opt_defs_lvrename, argc, argv);
	} else if (!opts_has_any(&opts, "help longhelp version") && opts.positional_count >= 2 &&
		   opts.positional_count <= 3) {
		stock_set_verbose(opts_count(&opts, "verbose"));
		ask_set_quiet(opts_count(&opts, "quiet"));
		code = rename_live(&opts);
	}
	if (code < 0)
		code = stock_exec(argv);
	opts_free(&opts);
	free(copy);
	return code;
}
