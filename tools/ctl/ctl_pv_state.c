/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_pv_state.h"

#include <stdio.h>

#include "base/args.h"
#include "lib/daemon/paths.h"
#include "lib/lvm/hung_devices.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/vgtext.h"

#define TIMEOUT_S 60

bool pv_state_is_offline(const struct inventory_pv *pv)
{
	return mir_tags_have(pv->id.pv_tag, VGTEXT_TAG_OFFLINE);
}

static bool unchanged_warn(const char *vg, bool is_offline, const char *reason)
{
	(void)fprintf(stderr, "WARNING: new LVs of %s %s that storage until this command is "
		      "repeated: %s\n", vg, is_offline ? "may use" : "avoid", reason);
	return false;
}

bool pv_state_set(const struct inventory *inventory, bool is_offline)
{
	ARGS_AUTO command = {};
	struct cm_errmsg err;
	bool has_hung = is_offline && hung_devices_review(), is_done = true;

	INVENTORY_EACH(pv, inventory->pvs) {
		bool is_due = pv->is_selected && pv_state_is_offline(pv) != is_offline;

		/* It may be absent because it hangs, and then it may hang a commit. */
		if (is_due && has_hung && inventory_pv_is_absent(pv)) {
			is_done = unchanged_warn(pv->vg, is_offline, "a disk hangs");
		} else if (is_due) {
			if (!command.count)
				args_add_all(&command, "pvstate", pv->vg,
					     is_offline ? "offline" : "online");
			args_add(&command, pv->id.pv_uuid);
		}
		/* Each VG gets one command, after its last PV. */
		if (!command.count || (pv->next && pv->next->vg == pv->vg))
			continue;
		if (lvm_cmd_run_at(CMLVM_PATH, command.word, TIMEOUT_S, NULL, &err))
			is_done = unchanged_warn(pv->vg, is_offline, err.text);
		args_free(&command);
	}
	return is_done;
}
