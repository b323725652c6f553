/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/pool_layer.h"

#include <string.h>

#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/store_layer.h"

bool pool_layer_may_cover(const char *lv_name)
{
	return strcmp(mir_stem_of(lv_name).text, lv_name) != 0;
}

static const struct lv_node *pool_find(const struct vg_graph *graph, const char *part)
{
	return graph ? lv_clustered_pool(graph, lv_pool_above(vg_graph_find(graph, part))) : NULL;
}

static struct dm_config_node *lvs_of(const struct dm_config_tree *tree, const char *vg_name)
{
	const struct dm_config_node *vg = mir_src_vg(tree, vg_name);

	return vg ? *config_link((struct dm_config_node *)vg, "logical_volumes") : NULL;
}

bool pool_part_show(struct dm_config_tree *tree, struct dm_config_node *lv, bool is_visible)
{
	struct dm_config_node **lock = config_link(lv, "lock_args");

	if (*lock)
		*lock = (*lock)->sib;
	if (is_visible) {
		struct dm_config_node *node = dm_config_create_node(tree, "lock_args");

		if (!node || !(node->v = dm_config_create_value(tree)))
			return false;
		*node->v = (struct dm_config_value){ .type = DM_CFG_STRING, .v.str = "dlm" };
		node->parent = lv;
		node->sib = lv->child;
		lv->child = node;
	}
	return lv_section_show(tree, lv, is_visible);
}

char *pool_layer_remove(const char *text, const char *vg_name, const char *part)
{
	CONFIG_AUTO *tree = metadata_parse(text);
	const struct vg_graph *graph = tree ? vg_graph_of(tree, vg_name) : NULL;
	const struct lv_node *pool = pool_find(graph, part);
	struct dm_config_node *lvs = pool ? lvs_of(tree, vg_name) : NULL;

	if (!pool)
		return tree ? strdup(text) : NULL;
	for_each_lv_child(mirror, pool, LV_ROLE_PART)
		if (!pool_part_show(tree, *config_link(lvs, mirror->name), true))
			return NULL;
	for (struct dm_config_node **at = &lvs->child; *at;) {
		if (lv_clustered_pool(graph, vg_graph_find(graph, (*at)->key)) == pool)
			*at = (*at)->sib;
		else
			at = &(*at)->sib;
	}
	return metadata_print(tree, true);
}

/* A pool is as long as its data. */
static void size_follow(struct dm_config_node *lvs, const struct lv_node *pool)
{
	const char *data = dm_config_find_str(pool->segment->child, "pool", "");
	struct dm_config_node *segment = *config_link(*config_link(lvs, pool->name), "segment1");

	(*config_link(segment, "extent_count"))->v->v.i =
		dm_config_find_int64((*config_link(lvs, data))->child, "segment1/extent_count", 0);
}

char *pool_layer_restore(const char *text, const char *original, const char *vg_name,
			 const char *part)
{
	CONFIG_AUTO *before = metadata_parse(original);
	CONFIG_AUTO *tree = metadata_parse(text);
	const struct vg_graph *graph = before ? vg_graph_of(before, vg_name) : NULL;
	const struct lv_node *pool = pool_find(graph, part);
	struct dm_config_node *lvs = tree ? lvs_of(tree, vg_name) : NULL, **end;

	if (!before || !lvs || !pool)
		return before && lvs ? strdup(text) : NULL;
	for_each_lv_child(mirror, pool, LV_ROLE_PART)
		if (!*config_link(lvs, mirror->name) ||
		    !pool_part_show(tree, *config_link(lvs, mirror->name), false))
			return NULL;
	end = config_link(lvs, "");
	for_each_lv(lv, graph) {
		if (lv_clustered_pool(graph, lv) != pool)
			continue;
		*end = dm_config_clone_node(tree, lv->section, 0);
		if (!*end)
			return NULL;
		(*end)->parent = lvs;
		end = &(*end)->sib;
	}
	size_follow(lvs, pool);
	return metadata_print(tree, true);
}
