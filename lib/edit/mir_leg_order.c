/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_leg_order.c - edits of the order of the legs, which decides the source of a resync. */
#include "lib/edit/mir_edit_int.h"
#include "lib/mirror/mir_legs.h"

static int present_first(struct mir_edit *e, const void *)
{
	struct dm_config_value *first = mir_edit_child(e->count->parent, "mirrors", true)->v;
	struct dm_config_value *name = first;
	uint32_t absent = 0;

	for (const struct mir_sub *leg = e->mir->leg; name; name = name->next->next, leg++) {
		if (!mir_sub_is_complete(leg))
			continue;
		name->v.str = first->v.str;
		first->v.str = leg->lv_name;
		break;
	}
	for (uint32_t nr = 0; nr < e->mir->leg_count; nr++)
		if (!mir_sub_is_complete(&e->mir->leg[nr]))
			absent |= leg_bit(nr);
	/* clvmd adds the other marks, and keeps the PV flagged even if the LV stays inactive. */
	return mir_edit_stale_tags_add(e, absent);
}

int mir_edit_present_first(const char *text, const char *vg_name, const char *lv_name, char **out,
			   struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, present_first, NULL, out, err);
}

/* The list `mirrors` of @lv_name has a name and an extent for each of @count sub-LVs. */
static void images_sort(struct mir_edit *e, const char *lv_name, const struct mir_sub *sub,
			uint32_t count, uint32_t first)
{
	const struct dm_config_node *lv = mir_edit_child(e->lvs, lv_name, false);
	const struct dm_config_node *seg = mir_edit_child(lv, "segment1", false);
	struct dm_config_value *name = mir_edit_child(seg, "mirrors", true)->v;
	const uint32_t group[] = { first, ~first };

	for (size_t i = 0; i < CM_ARRAY_COUNT(group); i++) {
		for_each_leg(nr, group[i] & (leg_bit(count) - 1)) {
			name->v.str = sub[nr].lv_name;
			name = name->next->next;
		}
	}
}

static int legs_first(struct mir_edit *e, const void *mask)
{
	uint32_t first = *(const uint32_t *)mask, copies = 0;
	const struct mir *mir = e->mir;
	struct mir_legs legs;

	mir_legs_get(mir, &legs);
	for_each_leg(nr, first & legs.set.logs)
		copies |= leg_bit(legs.copy[nr]);
	images_sort(e, mir->lv_name, mir->leg, mir_real_leg_count(mir), first);
	if (mir->log_count > 1)
		images_sort(e, mir->log_name, mir->log_copy, mir->log_count, copies);
	return 0;
}

int mir_edit_legs_first(const char *text, const char *vg_name, const char *lv_name, uint32_t legs,
			char **out, struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, legs_first, &legs, out, err);
}
