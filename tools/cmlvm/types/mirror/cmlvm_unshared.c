/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_unshared.h"

#include <stdio.h>
#include <string.h>

#include "lib/mirror/stale_mark.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"

/* A stale first log copy can show a stale leg as in sync. */
static bool misleads_lvm(const struct mir *mir)
{
	return mir && !mir->is_plain &&
	       (stale_leg_is_marked(mir, mir->leg) ||
		(mir->has_log && stale_leg_is_marked(mir, &mir->log) &&
		 (stale_legs_marked(mir) & mir_real_legs(mir))));
}

static bool has_stale_source(const struct vg_lv *lv, const struct opts *opts)
{
	MIR_AUTO *mir = vg_model_mir(metadata_model_quietly(lv->vg, opts), vg_lv_top(lv));

	for (uint32_t i = 0; mir && i < mir->snapshot_count; i++)
		if (misleads_lvm(mir->snapshot[i].mirror))
			return true;
	return misleads_lvm(mir);
}

bool unshared_refuses(const struct vg_lv *lv, const struct opts *opts)
{
	bool activates = strchr(opts_value(opts, "activate") ?: "", 'y');
	bool skips = lv->skips_activation || lv->has_stale_skip;
	/* Without the skip flag, the next boot activates it. Named PVs may be the stale ones. */
	bool is_harmful = opts_is(opts, "setactivationskip", "n") || opts_has(opts, "resync") ||
		(opts_has_any(opts, "mirrors splitmirrors type") && opts->positional_count == 1) ||
		(activates && (!skips || opts_has(opts, "ignoreactivationskip")));
	/* vgchange reaches a snapshot only through its origin. */
	bool is_suspect = lv->is_snapshot ? strcmp(opts->argv[0], "vgchange") != 0 : lv->is_marked;

	if (lv->lock == VG_LOCK_DLM || lv->is_active_here || !is_suspect ||
	    !(is_harmful || activates) || !has_stale_source(lv, opts))
		return false;
	(void)fprintf(stderr, "  %s %s/%s: its VG is no longer shared, and plain LVM would use a "
		      "stale leg. To keep the current one: cmirrorctl rescue convert %s\n",
		      is_harmful ? "Cannot change" : "WARNING: Skipping", lv->vg, lv->lv, lv->vg);
	return is_harmful;
}
