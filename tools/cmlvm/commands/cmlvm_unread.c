/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_unread.h"

#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/lv_ops.h"

/* Plain LVM may have an inactive LV only while it knows all about it. */
static bool is_at_risk(const struct vg_lv *lv, const struct opts *opts)
{
	if (lv->is_mirrored_log)
		return lv->lock == VG_LOCK_DLM;
	return change_is_live(lv) || (vg_lv_is_ours(lv) && !lv->is_active_here &&
				      (!lv_ops_of(lv)->is_known_to_lvm ||
				       opts_has(opts, "activate") || vg_is_degraded(lv->vg, opts)));
}

/* Of those that the words of @opts mean, VGs among them. */
static bool any_is_at_risk(const struct opts *opts, struct vg_lv *found)
{
	VG_LVS_AUTO lvs = {};
	bool is_found = false;

	(void)vg_lvs_find(opts, &lvs); /* those that it found will do */
	for (size_t i = 0; i < lvs.count && !is_found; i++) {
		is_found = is_at_risk(&lvs.lv[i], opts);
		*found = lvs.lv[i];
	}
	return is_found;
}

/* Each word by itself: among them are PVs, and values of the option that nobody knows. */
static bool names_risk(const struct opts *opts, struct vg_lv *found)
{
	struct opts one = *opts;

	if (!opts->positional_count)
		return any_is_at_risk(opts, found);
	one.positional_count = 1;
	for (size_t i = 0; i < opts->positional_count; i++) {
		one.positional = &opts->positional[i];
		if ((change_find(opts, i, found) && is_at_risk(found, opts)) ||
		    any_is_at_risk(&one, found))
			return true;
	}
	return false;
}

/* vgchange leaves devices alone without these, and new options of it are about the VG. */
static bool touches_lvs(const char *command, const struct opts *opts)
{
	return strcmp(command, "vgchange") != 0 || opts_has_any(opts, "activate refresh");
}

int unread_run(const struct opts *opts)
{
	struct vg_lv lv;

	if (!*opts->unknown || !touches_lvs(opts->argv[0], opts) || !names_risk(opts, &lv))
		return stock_exec(opts->argv);
	fprintf(stderr, "  %s: not known to cmirror, and %s/%s is a clustered LV; leave the option "
		"out.\n", opts->unknown, lv.vg, vg_brackets_drop(lv.lv));
	return STOCK_INVALID;
}
