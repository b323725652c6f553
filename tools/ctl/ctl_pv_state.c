/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_pv_state.h"

#include <stdio.h>

#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/vgtext.h"
#include "tools/ctl/ctl_command.h"

#define TIMEOUT_S 60

bool pv_state_is_offline(const struct inventory_pv *pv)
{
	return mir_tags_have(pv->id.pv_tag, VGTEXT_TAG_OFFLINE);
}

bool pv_state_set(const struct inventory *inventory, bool is_offline)
{
	struct words command = { 3, { "pvstate", NULL, is_offline ? "offline" : "online" } };
	struct cm_errmsg err;
	bool is_done = true;

	INVENTORY_EACH(pv, inventory->pvs) {
		/* One that LVM does not see gets no extents anyway, and may hang a commit. */
		if (pv->is_selected && pv_state_is_offline(pv) != is_offline &&
		    !(is_offline && inventory_pv_is_absent(pv)))
			word_add(&command, pv->id.pv_uuid);
		if (command.count == 3 ||
		    (pv->next && pv->next->vg == pv->vg && command.count < WORDS_MAX))
			continue;
		command.word[1] = pv->vg;
		command.word[command.count] = NULL;
		command.count = 3;
		if (!lvm_cmd_run_at(CMLVM_PATH, (char *const *)command.word, TIMEOUT_S, NULL, &err))
			continue;
		(void)fprintf(stderr, "WARNING: new LVs of %s %s that storage until this command "
			      "is repeated: %s\n", pv->vg, is_offline ? "may use" : "avoid",
			      err.text);
		is_done = false;
	}
	return is_done;
}
