/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/vg_model.h"

#include <string.h>

#include "lib/metadata/free_extents.h"
#include "lib/metadata/metadata_parse.h"

static const char *string_of(const struct dm_config_node *node, const char *key, const char *unset)
{
	return node ? dm_config_find_str(node->child, key, unset) : unset;
}

static const char *tags_join(const struct vg_model *model, const struct dm_config_node *node)
{
	const struct dm_config_value *tag = node ? mir_src_list(node, "tags") : NULL;
	bool has_room = dm_pool_begin_object(model->src.mem, 64);

	for (; has_room && tag && tag->type == DM_CFG_STRING; tag = tag->next)
		has_room = dm_pool_grow_object(model->src.mem, tag->v.str, 0) &&
			   (!tag->next || dm_pool_grow_object(model->src.mem, ",", 1));
	has_room = has_room && dm_pool_grow_object(model->src.mem, "", 1);
	CM_ASSERT(has_room);
	return dm_pool_end_object(model->src.mem);
}

struct vg_model *vg_model_parse(const char *text, const char *vg, struct cm_errmsg *err)
{
	struct dm_config_tree *tree = metadata_parse(text);
	struct vg_model *model = tree ? dm_pool_zalloc(tree->mem, sizeof(*model)) : NULL;
	const struct dm_config_node *node = model ? mir_src_vg(tree, vg) : NULL;

	cm_err_set(err, "the metadata of volume group %s cannot be parsed", vg);
	if (node) {
		model->text = dm_pool_strdup(tree->mem, text);
		model->graph = vg_graph_of(tree, vg);
	}
	if (!node || !model->text || !model->graph ||
	    vgtext_pvs_from_text(text, vg, &model->pvs, err)) {
		if (tree)
			dm_config_destroy(tree);
		return NULL;
	}
	model->tree = tree;
	model->src = (struct mir_src){
		.vg_name = node->key, .mem = tree->mem, .extent_sect = model->pvs->extent_sect,
		.vg = node, .lvs = mir_src_child(node, "logical_volumes"),
		.pvs = model->graph->pvs, .graph = model->graph,
	};
	model->lock_type = string_of(node, "lock_type", "");
	model->lock_args = string_of(node, "lock_args", "");
	model->alloc = string_of(node, "allocation_policy", "normal");
	model->tags = tags_join(model, node);
	for_each_pv(pv, model) {
		model->is_partial |= vgtext_pv_is_absent(pv);
		model->has_offline_pv |= pv->is_offline;
	}
	return model;
}

void vg_model_free(struct vg_model *model)
{
	if (!model)
		return;
	vgtext_pvs_free(model->pvs);
	dm_config_destroy(model->tree);
}

const struct lv_node *vg_model_lv(const struct vg_model *model, const char *name)
{
	return model ? vg_graph_find(model->graph, name) : NULL;
}

struct mir *vg_model_mir(const struct vg_model *model, const char *name)
{
	struct cm_errmsg ignored;
	struct mir *mir;

	if (!model || mir_any_from_tree(model->tree, model->src.vg_name, name, &mir, &ignored))
		return NULL;
	return mir;
}

const char *vg_model_lv_tags(const struct vg_model *model, const struct lv_node *lv)
{
	return tags_join(model, lv ? lv->section : NULL);
}

uint64_t vg_model_lv_bytes(const struct vg_model *model, const struct lv_node *lv)
{
	return lv_extent_count(lv) * model->src.extent_sect * 512;
}

const char *vg_model_pv_tags(const struct vg_model *model, const struct vgtext_pv *pv)
{
	return tags_join(model, mir_src_pv(&model->src, pv->uuid));
}

uint64_t vg_model_pv_free(const struct vg_model *model, const struct vgtext_pv *pv)
{
	const struct dm_config_node *node = mir_src_pv(&model->src, pv->uuid);
	struct bits map;
	uint64_t count;

	if (!node || !pv->is_allocatable || !vgtext_pv_is_in_service(pv) ||
	    free_extents_map(&model->src, node, &map))
		return 0;
	count = bits_weight(&map);
	bits_free(&map);
	return count;
}

void vg_model_areas(const struct vg_model *model, const char *name,
		    void (*fn)(void *ctx, const char *below), void *ctx)
{
	const struct lv_node *lv = vg_model_lv(model, name);

	if (!lv)
		return;
	for_each_area(area, lv->section)
		fn(ctx, string_of(mir_src_child(model->src.pvs, area.below), "device", area.below));
}

bool vg_model_has_stale_leg(const struct vg_model *model)
{
	for_each_lv(lv, model->graph)
		if (lv_tag_suffix(lv, STALE_TAG_LEG))
			return true;
	return false;
}
