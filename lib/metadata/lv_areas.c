/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/lv_areas.h"

#include "lib/metadata/mir_sub.h"

static bool segment_next(const struct dm_config_node *lv, struct lv_area *area)
{
	const struct dm_config_node *segment =
		section_from(area->segment ? area->segment->sib : lv->child);
	int64_t stripes;

	if (!segment)
		return false;
	stripes = dm_config_find_int64(segment->child, "stripe_count", 1);
	area->segment = segment;
	area->count = dm_config_find_int64(segment->child, "extent_count", 0);
	area->next = mir_src_list(segment, "stripes");
	if (!area->next)
		area->next = mir_src_list(segment, "mirrors");
	else if (stripes > 1)
		area->count /= stripes;
	return true;
}

bool lv_area_next(const struct dm_config_node *lv, struct lv_area *area)
{
	while (lv && (area->next || segment_next(lv, area))) {
		const struct dm_config_value *below = area->next;
		const struct dm_config_value *start = below ? below->next : NULL;

		area->next = start ? start->next : NULL;
		if (!start || below->type != DM_CFG_STRING || start->type != DM_CFG_INT ||
		    start->v.i < 0)
			continue;
		area->below = below->v.str;
		area->start = start->v.i;
		return true;
	}
	return false;
}

const char *lv_section_store(const struct dm_config_node *lv)
{
	const struct dm_config_node *segment = mir_src_child(lv, "segment1");

	for (const struct lv_link *link = lv_type_snapshot.links; segment && link->key; link++) {
		const struct dm_config_value *name = mir_src_list(segment, link->key);

		if (link->role == LV_ROLE_STORE && name && name->type == DM_CFG_STRING)
			return name->v.str;
	}
	return NULL;
}
