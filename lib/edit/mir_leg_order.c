/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_leg_order.c - a mirror that is created with a PV missing starts with a present leg. */
#include <errno.h>

#include "lib/edit/mir_edit_int.h"

/* clvmd adds the other stale marks, and keeps the PV flagged even if the LV stays inactive. */
static int absent_legs_tag(struct mir_edit *e)
{
	struct dm_config_node *lv = mir_edit_child(e->lvs, e->mir->lv_name, false);
	int r = 0;

	for (uint32_t i = 0; !r && i < e->mir->leg_count; i++) {
		const char *tag = mir_src_join(&e->src, STALE_TAG_LEG, e->mir->leg[i].uuid);

		if (!mir_sub_is_complete(&e->mir->leg[i]))
			r = tag ? mir_edit_tag_add(e, lv, tag) : -ENOMEM;
	}
	return r;
}

static int present_first(struct mir_edit *e, const void *unused)
{
	struct dm_config_value *first = mir_edit_child(e->count->parent, "mirrors", true)->v;
	struct dm_config_value *name = first;

	(void)unused;
	for (const struct mir_sub *leg = e->mir->leg; name; name = name->next->next, leg++) {
		if (!mir_sub_is_complete(leg))
			continue;
		name->v.str = first->v.str;
		first->v.str = leg->lv_name;
		break;
	}
	return absent_legs_tag(e);
}

int mir_edit_present_first(const char *text, const char *vg_name, const char *lv_name, char **out,
			   struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, present_first, NULL, out, err);
}
