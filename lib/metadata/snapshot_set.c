/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/snapshot_set.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct snapshot_set_tags snapshot_set_tags(const char *vg, const char *name, uint32_t size)
{
	struct snapshot_set_tags tags;

	(void)snprintf(tags.name, sizeof(tags.name), SNAPSHOT_SET_TAG "%s/%s", vg, name);
	(void)snprintf(tags.size, sizeof(tags.size), SNAPSHOT_SET_SIZE_TAG "%u", size);
	return tags;
}

/* A snapshot that was split off its origin keeps its tags. */
static bool is_member(const struct vg_model *model, const struct lv_node *lv, const char *id)
{
	const char *own = lv_tag_suffix(lv, SNAPSHOT_SET_TAG);

	return own && !strcmp(own, id) && lv_any_origin(model->graph, lv);
}

bool snapshot_set_holds(const struct vg_model *model, const struct snapshot_set *set,
			const char *lv)
{
	return is_member(model, vg_model_lv(model, lv), set->id);
}

bool snapshot_set_exists(const struct vg_model *model, const char *name)
{
	struct snapshot_set_tags tags = snapshot_set_tags(model->src.vg_name, name, 0);

	for_each_lv(lv, model->graph)
		if (lv_has_tag(lv, tags.name))
			return true;
	return false;
}

bool snapshot_set_find(const struct vg_model *model, const char *lv, struct snapshot_set *set)
{
	const struct lv_node *node = vg_model_lv(model, lv);
	const char *id = lv_tag_suffix(node, SNAPSHOT_SET_TAG);
	const char *size = lv_tag_suffix(node, SNAPSHOT_SET_SIZE_TAG);

	if (!id || strlen(id) >= sizeof(set->id) || !is_member(model, node, id))
		return false;
	*set = (struct snapshot_set){ .size = size ? (uint32_t)strtoul(size, NULL, 10) : 0 };
	(void)snprintf(set->id, sizeof(set->id), "%s", id);
	for_each_lv(other, model->graph)
		set->count += is_member(model, other, id);
	return true;
}
