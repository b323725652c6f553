/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_unread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/lv_check.h"

/* Is one live of those that the words of @opts mean, VGs among them? */
static bool any_is_live(const struct opts *opts, struct vg_lv *live)
{
	struct vg_lvs lvs = { NULL, 0 };
	bool is_found = false;

	(void)vg_lvs_find(opts, &lvs); /* those that it found will do */
	for (size_t i = 0; i < lvs.count && !is_found; i++) {
		is_found = change_is_live(&lvs.lv[i]);
		*live = lvs.lv[i];
	}
	vg_lvs_free(&lvs);
	return is_found;
}

/* Each word by itself: among them are PVs, and values of the option that nobody knows. */
static bool names_live(const struct opts *opts, struct vg_lv *live)
{
	struct opts one = *opts;

	if (!opts->positional_count)
		return any_is_live(opts, live);
	one.positional_count = 1;
	for (size_t i = 0; i < opts->positional_count; i++) {
		one.positional = &opts->positional[i];
		if ((change_find(opts, i, live) && change_is_live(live)) ||
		    any_is_live(&one, live))
			return true;
	}
	return false;
}

/* vgchange leaves devices alone without these, and new options of it are about the VG. */
static bool touches_lvs(const char *command, const struct opts *opts)
{
	return strcmp(command, "vgchange") != 0 || opts_has_any(opts, "activate refresh");
}

int unread_run(const struct opt_def *defs, int argc, char **argv)
{
	char **copy = cmlvm_alloc((size_t)argc + 1, sizeof(*copy)), unknown[64];
	struct opts opts;
	struct vg_lv live;
	bool is_refused, is_log;

	memcpy(copy, argv, (size_t)argc * sizeof(*copy));
	opts_parse_known(defs, argc, copy, &opts, unknown, sizeof(unknown));
	is_refused = *unknown && !opts_has_any(&opts, "help longhelp version") &&
		     touches_lvs(argv[0], &opts) && names_live(&opts, &live);
	is_log = !is_refused && defs == opt_defs_lvconvert && opts.positional_count &&
		 change_find(&opts, 0, &live) && lv_refuses(&live, &opts, DO_CONVERT);
	opts_free(&opts);
	free(copy);
	if (is_log)
		return STOCK_INVALID;
	if (!is_refused)
		return stock_exec(argv);
	fprintf(stderr,
		"  %s: not known to cmirror, and %s/%s is active on several nodes; leave the "
		"option out, or deactivate it first (lvchange -an %s/%s).\n",
		unknown, live.vg, live.lv, live.vg, live.lv);
	return STOCK_INVALID;
}
