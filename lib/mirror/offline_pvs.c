/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/offline_pvs.h"

#include <string.h>

#include "lib/mirror/leg_view.h"

const char *offline_pvs_read(const struct vg_model *model, const char *lv)
{
	struct mir_src src = model->src;
	const char *offline = "";
	struct leg_view view;
	struct mir *mir;

	for_each_pv(pv, model)
		if (pv->is_offline)
			offline = mir_src_join(&src, offline, pv->uuid) ?: offline;
	for_each_lv(node, model->graph) {
		if (!node->has_visible_flag ||
		    (lv && strcmp(lv, node->name) != 0 && !lv_tag_suffix(node, STALE_TAG_LEG)))
			continue;
		mir = vg_model_mir(model, node->name);
		if (!mir)
			continue;
		leg_view_read(mir, &view);
		for_each_leg(nr, view.states.offline & ~view.states.diverged)
			for_each_pv(pv, model)
				if (mir_sub_uses_pv(mir_legs_sub(mir, &view.legs, nr), pv->uuid) &&
				    !strstr(offline, pv->uuid))
					offline = mir_src_join(&src, offline, pv->uuid) ?: offline;
		mir_free(mir);
	}
	return offline;
}

bool offline_pvs_hold(const char *offline, const struct mir_sub *sub)
{
	for_each_sub_area(area, sub)
		if (strstr(offline, area->pv_uuid))
			return true;
	return false;
}
