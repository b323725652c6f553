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

/* What follows @prefix in a tag of @lv, or NULL. */
static const char *tag_value(const struct dm_config_node *lv, const char *prefix)
{
	const struct dm_config_node *tags = lv ? dm_config_find_node(lv->child, "tags") : NULL;

	for (const struct dm_config_value *tag = tags ? tags->v : NULL; tag; tag = tag->next)
		if (tag->type == DM_CFG_STRING && !strncmp(tag->v.str, prefix, strlen(prefix)))
			return tag->v.str + strlen(prefix);
	return NULL;
}

/* A snapshot that was split off its origin keeps its tags. */
static bool is_member(const struct vg_model *model, const struct dm_config_node *lv, const char *id)
{
	const char *own = tag_value(lv, SNAPSHOT_SET_TAG);

	return own && !strcmp(own, id) && vg_model_origin(model, lv->key);
}

bool snapshot_set_holds(const struct vg_model *model, const struct snapshot_set *set,
			const char *lv)
{
	return is_member(model, vg_model_lv(model, lv).node, set->id);
}

bool snapshot_set_exists(const struct vg_model *model, const char *name)
{
	struct snapshot_set_tags tags = snapshot_set_tags(model->src.vg_name, name, 0);

	for_each_lv(lv, model)
		if (mir_src_has_word(lv, "tags", tags.name))
			return true;
	return false;
}

bool snapshot_set_find(const struct vg_model *model, const char *lv, struct snapshot_set *set)
{
	const struct dm_config_node *node = vg_model_lv(model, lv).node;
	const char *id = tag_value(node, SNAPSHOT_SET_TAG);

	if (!id || strlen(id) >= sizeof(set->id) || !is_member(model, node, id))
		return false;
	*set = (struct snapshot_set){
		.size = (uint32_t)strtoul(tag_value(node, SNAPSHOT_SET_SIZE_TAG) ?: "", NULL, 10),
	};
	(void)snprintf(set->id, sizeof(set->id), "%s", id);
	for_each_lv(other, model)
		set->count += is_member(model, other, id);
	return true;
}
