/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_areas.h - the segments of an LV's section, and the areas in which they have their extents.
 *
 * This needs no graph, so it also serves a tree that is being edited. Malformed areas are left out.
 */
#ifndef CM_LV_AREAS_H
#define CM_LV_AREAS_H

#include <libdevmapper.h>

/* The first section among @node and its later siblings, or NULL. */
static inline const struct dm_config_node *section_from(const struct dm_config_node *node)
{
	while (node && !node->child)
		node = node->sib;
	return node;
}

#define for_each_section(at, parent) \
	for (const struct dm_config_node *(at) = section_from((parent)->child); (at); \
	     (at) = section_from((at)->sib))
#define for_each_segment(at, lv) for_each_section(at, lv)

/* A stripe, or a leg of a mirror. The mirror of a plain pvmove lies directly on PVs. */
struct lv_area {
	const char *below;	/* the key of a PV, or the name of a sub-LV */
	int64_t start, count;	/* extents of that */
	/* The position of the iteration. */
	const struct dm_config_node *segment;
	const struct dm_config_value *next;
};

/* Begin with a zeroed @area. @lv may be NULL. */
bool lv_area_next(const struct dm_config_node *lv, struct lv_area *area);
#define for_each_area(area, lv) for (struct lv_area area = {}; lv_area_next(lv, &(area));)

/* The store of the snapshot that @lv ties to its origin, or NULL if it is another kind of LV. */
const char *lv_section_store(const struct dm_config_node *lv);

#endif
